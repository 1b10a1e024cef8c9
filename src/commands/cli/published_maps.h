/*
 * published_maps.h - stores and fetches the ConfigMaps of inspect/published.h, and tells the user
 * which answers a command has used.
 *
 * Only those in kube-system count, since a tenant can create such ConfigMaps in its own namespace.
 */
#ifndef MST_PUBLISHED_MAPS_H
#define MST_PUBLISHED_MAPS_H

#include "cli/live.h"
#include "inspect/published.h"

#define MST_FIRST_ANSWERS_NAME "muster-answers-0"

struct mst_map_writes {
    uint32_t written;
    bool failed; /* An installation that lacks the ConfigMaps or their rights is no failure. */
};
/* What goes wrong is printed. */
struct mst_map_writes mst_published_store(struct mst_live *live, const struct mst_publication *all);

/* Whether the flags ask about a cluster as it is, with the settings of its scheduler. */
bool mst_published_may_answer(const struct mst_args *args);
/* After mst_live_connect. A failure shows in out->state. Returns why a login failed, or "". */
struct mst_str mst_published_fetch(struct mst_live *live, const struct mst_args *args,
                                   struct mst_str ns, struct mst_published *out);
/* The same for the rows of all namespaces. */
struct mst_str mst_published_fetch_all(struct mst_live *live, const struct mst_args *args,
                                       struct mst_published *out);
/* Returns the scheduler's namespace from answers of any age, or an absent span. */
struct mst_str mst_published_scheduler_ns(const struct mst_value *config_map,
                                          struct mst_arena *arena);
/* For mst_live.needs: the kinds that give the jobs of a namespace their rows and states. */
bool mst_published_needs(const struct mst_kind_info *info);

/* Each prints one line to standard error. The second says why a slow answer was necessary. */
void mst_published_tell_age(const struct mst_job_list *list, const struct mst_published *published);
void mst_published_tell_lack(const struct mst_published *published);

#endif
