/*
 * top_users.h - the GPUs of a list of jobs, added up for each user.
 *
 * The users with the most GPUs in use come first.
 */
#ifndef MST_TOP_USERS_H
#define MST_TOP_USERS_H

#include "inspect/job_list.h"

/* Appends a table, whose last row is the total unless `only_rows`. Nothing for an empty list. */
void mst_top_users_print(const struct mst_job_list *list, bool only_rows, bool colours,
                         struct mst_buf *out);
/* Appends one JSON object. */
void mst_top_users_json(const struct mst_job_list *list, struct mst_buf *out);

#endif
