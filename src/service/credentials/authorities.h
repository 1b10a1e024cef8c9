/*
 * authorities.h - the certificate authorities of the system, found as kubectl finds them.
 *
 * libcurl alone knows only the paths of the distribution that built it, and reads no variable.
 */
#ifndef MST_AUTHORITIES_H
#define MST_AUTHORITIES_H

#include <curl/curl.h>

#include "base/mem.h"

/* Starts as zero, and must outlive the handles that trust it. */
struct mst_authorities {
    struct mst_buf pem;
    bool loaded;
};

/*
 * The certificates of $SSL_CERT_FILE, or else of the distribution's bundle, and of all files in the
 * directories of $SSL_CERT_DIR (separated by colons), or else in the distribution's. Unreadable
 * files, damaged certificates and duplicates are left out. Only the first call reads files.
 */
struct mst_str mst_authorities_pem(struct mst_authorities *system);
/* Gives a handle these authorities, as the `ca_blob` of the server or of a proxy. */
void mst_authorities_lend(struct mst_authorities *system, CURL *curl, CURLoption option);
void mst_authorities_done(struct mst_authorities *system);

#endif
