/*
 * jobs_map_fetch.c - see jobs_map_fetch.h.
 */
#include "cli/jobs_map_fetch.h"

#include "api/names.h"
#include "cli/explain_target.h"
#include "cli/live_get.h"
#include "cli/published_maps.h"
#include "view/output.h"

static void tell_lack(mst_published_state state)
{
    const char *why = "is damaged, or is not the one that the pod muster-forecast writes";
    if (state == MST_PUBLISHED_OLD)
        why = "is out of date, since the pod muster-forecast has stopped or cannot write it; if it "
              "was edited, delete it to get a new one";
    else if (state == MST_PUBLISHED_OTHER_VERSION)
        why = "is from a newer release of muster; kubectl describe shows it";
    mst_print_error("muster: the ConfigMap " MST_JOBS_MAP_NAME " %s\n", why);
}

bool mst_jobs_map_fetch(struct mst_live *live, struct mst_str ns, struct mst_stored_jobs_map *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    out->answers.state = MST_PUBLISHED_MISSING;
    if (!ns.n || !mst_name_ok(MST_NAME_LABEL, ns))
        return false;
    const struct mst_got got = mst_live_get_config_map(live, ns, MST_JOBS_MAP_NAME, &arena);
    if (got.status == 403 || got.status == 404)
        return false;
    if (!got.object) {
        mst_print_error("muster: cannot get the ConfigMap " MST_JOBS_MAP_NAME ": %.*s\n",
                        MST_ARG(got.problem));
        return false;
    }
    mst_jobs_map_read(got.object, ns, mst_client_server_time(live->client), out);
    if (out->answers.state != MST_PUBLISHED_USABLE)
        tell_lack(out->answers.state);
    return out->answers.state == MST_PUBLISHED_USABLE;
}

bool mst_jobs_map_fetch_if_confined(struct mst_live *live, const struct mst_args *args,
                                    struct mst_stored_jobs_map *out)
{
    struct mst_explain_target target = { 0 };
    const bool was_refused = live->confined && !live->needs;
    if (!was_refused || mst_args_has(args, "all-namespaces") || !mst_published_may_answer(args))
        return false;
    return mst_explain_target_read(args, live->connection.namespace_, &target) &&
           mst_jobs_map_fetch(live, target.ns, out);
}

struct mst_str mst_jobs_map_namespace(const struct mst_live *live, const struct mst_args *args)
{
    const char *ns = mst_args_text(args, "namespace", NULL);
    return ns ? mst_str_of(ns) : live->connection.namespace_;
}

void mst_jobs_map_tell_age(struct mst_live *live, const char *subject,
                           const struct mst_published *answers)
{
    MST_AUTO(mst_buf) age = { 0 };
    mst_output_age(mst_client_server_time(live->client) - answers->at_s, &age);
    mst_print_error("muster: %s from the ConfigMap " MST_JOBS_MAP_NAME ", written %.*s ago\n",
                    subject, MST_ARG(age));
}
