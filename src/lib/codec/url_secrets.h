/*
 * url_secrets.h - URLs without the parts that can be credentials: the user info and the query.
 */
#ifndef MST_URL_SECRETS_H
#define MST_URL_SECRETS_H

#include "base/mem.h"

#define MST_OMITTED "[...]" /* This stands for the parts of a message that may be secret. */

/*
 * Returns a configured URL as a message may show it, in `arena`. As in Go, "***" replaces the
 * password. A user name without a password may be a token, so "***" replaces that and the query
 * too. The URL need not be valid.
 */
struct mst_str mst_url_masked(struct mst_str url, struct mst_arena *arena);

/*
 * Returns the text in `arena`, with `mark` for the user info and the query of each URL in it. A URL
 * may lack its scheme, as an image does.
 */
struct mst_str mst_urls_stripped(struct mst_str text, const char *mark, struct mst_arena *arena);

#endif
