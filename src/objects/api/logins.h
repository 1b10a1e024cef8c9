/*
 * logins.h - the user that stands for a login.
 *
 * Source: the variables of the policy in deploy/templates/users.yaml, which spell it for a label.
 */
#ifndef MST_LOGINS_H
#define MST_LOGINS_H

#include "base/base.h"

struct mst_user_name {
    char text[64]; /* a label's value */
};

/*
 * Returns "alice_at_example.com" for "alice@example.com", as a span of `out`. A login without such
 * a spelling ends in a hash. Returns an absent span for an empty login, or one of over 253 bytes.
 */
struct mst_str mst_login_user(struct mst_str login, struct mst_user_name *out);

#endif
