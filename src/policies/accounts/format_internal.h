/*
 * format_internal.h - what the reader and the writer of accounts_format.h share.
 */
#ifndef MST_ACCOUNTS_FORMAT_INTERNAL_H
#define MST_ACCOUNTS_FORMAT_INTERNAL_H

#include "accounts/accounts_format.h"

#define HEAD_KEY "accounts.json"
#define PARENTS_KEY "parents.json"
#define OLD_PREFIX "old."
#define DETAILS_SUFFIX ".details"
#define USERS_SUFFIX ".users"
#define NUMBER_MAX INT64_C(10000000000000) /* keeps all sums exact, and in range */
enum { VERSION = 1, MONTH_NAME_BYTES = sizeof("2026-03") - 1 };

static inline struct mst_month_account *find_month(const struct mst_accounts *a, int64_t from_s)
{
    MST_EACH_ITEM (month, a->months)
        if ((*month)->from_s == from_s)
            return *month;
    return NULL;
}

struct month_key {
    int64_t from_s;
    bool is_old;
};

#endif
