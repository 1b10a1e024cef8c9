/*
 * gang_evidence.c - see gang_evidence.h.
 *
 * Invariants: what is in doubt is no evidence, because a false gang may never start. A tenant who
 *             forges a verdict gets only what the gang annotation or minAvailable would give.
 */
#include "adapters/gang_evidence.h"

#include "api/device_names.h"
#include "base/map.h"

#define VERDICT "snapshot.muster/gang-evidence"
#define EXCLUSIVE "alpha.jobset.sigs.k8s.io/exclusive-topology"
#define NNODES "--nnodes"

enum { PEER_HOST, COORDINATOR, NODE_COUNT, TPU_SLICE, EXCLUSIVE_TOPOLOGY, ROWS };

/* The manual prints this table, and recordings store its names. The first row that holds counts. */
static const struct {
    const char *name, *text;
} table[ROWS] = {
    [PEER_HOST] = { "peer-host", "it names one of its own pods as a host" },
    [COORDINATOR] = { "coordinator", "it has a coordinator" },
    [NODE_COUNT] = { "node-count", "its command sets --nnodes" },
    [TPU_SLICE] = { "tpu-slice", "it selects a TPU slice of several hosts" },
    [EXCLUSIVE_TOPOLOGY] = { "exclusive-topology", "it has exclusive topology" },
};

/* Each look-up of a variable reads a container's whole environment. */
enum { LOOKUPS_MAX = 16 };

struct search {
    bool holds[ROWS];
    bool in_waves;
    int64_t pods;  /* So many have accelerators. */
    int64_t nodes; /* This is the lowest --nnodes, or 0. */
    struct mst_str name, subdomain;
    const struct mst_map *roles; /* These replicated jobs have accelerators. A Job has NULL. */
    const struct mst_value *env; /* It is that of the present container, as is `lookups`. */
    uint32_t lookups;
};

static const struct mst_value *list_in(const struct mst_value *v, const char *key,
                                       mst_value_type type)
{
    static const struct mst_value empty[] = { { .span = 1 }, { .span = 1 } };
    v = mst_value_get(v, key);
    return v && v->type == type ? v : empty;
}

static int64_t count_in(const struct mst_value *v, const char *key, int64_t absent)
{
    int64_t n;
    v = mst_value_get(v, key);
    return v && mst_value_int(v, &n) && n >= 0 && n <= INT32_MAX ? n : absent;
}

static struct mst_str text_of(const struct mst_value *v)
{
    return v && v->type == MST_STRING ? mst_value_str(v) : MST_STR_NONE;
}

static struct mst_str text_in(const struct mst_value *v, const char *map, const char *key)
{
    return text_of(mst_value_get(mst_value_get(v, map), key));
}

/* ---- text ---- */

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

static bool is_in_label(char c)
{
    return is_digit(c) || (c >= 'a' && c <= 'z') || c == '-';
}

static bool is_in_variable(char c)
{
    return is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
}

static bool is_filler(char c)
{
    return c && strchr("= \t\r\n\\\"'", c);
}

static struct mst_str after(struct mst_str text, const char *at)
{
    return (struct mst_str){ at, text.n - (size_t)(at - text.p) };
}

static struct mst_str take_while(struct mst_str *rest, bool (*belongs)(char))
{
    struct mst_str taken = { rest->p, 0 };
    for (; rest->n && belongs(*rest->p); rest->p++, rest->n--)
        taken.n++;
    return taken;
}

static bool take(struct mst_str *rest, struct mst_str prefix)
{
    if (!prefix.n || rest->n < prefix.n || memcmp(rest->p, prefix.p, prefix.n) != 0)
        return false;
    *rest = after(*rest, rest->p + prefix.n);
    return true;
}

/* Returns 0 unless the text begins with a count. */
static int64_t take_count(struct mst_str *rest)
{
    const struct mst_str digits = take_while(rest, is_digit);
    int64_t n;
    return digits.n && mst_str_int64(digits, &n) && n <= INT32_MAX ? n : 0;
}

/* ---- host names ---- */

/* Removes a suffix such as "-0". */
static bool drop_index(struct mst_str *label)
{
    size_t n = label->n;
    while (n && is_digit(label->p[n - 1]))
        n--;
    if (!n || n == label->n || label->p[n - 1] != '-')
        return false;
    label->n = n - 1;
    return true;
}

/* A pod is JOB-INDEX.SUBDOMAIN, and a JobSet's Job is JOBSET-ROLE-INDEX. */
static bool is_peer(const struct search *s, struct mst_str host, struct mst_str domain)
{
    if (!drop_index(&host))
        return false;
    const bool variable = s->roles && take(&domain, MST_STR("$"));
    if (!variable && !mst_str_eq(take_while(&domain, is_in_label), s->subdomain))
        return false;
    if (!s->roles)
        return mst_str_eq(host, s->name);
    /* Where a variable stands for the JobSet's name, the label begins with the hyphen. */
    (void)take(&host, s->name);
    return take(&host, MST_STR("-")) && drop_index(&host) && host.n && mst_map_has(s->roles, host);
}

static void read_hosts(struct search *s, struct mst_str text)
{
    if (text.n < 3)
        return;
    const char *last = text.p + text.n - 1;
    for (const char *dot = text.p; (dot = memchr(dot + 1, '.', (size_t)(last - dot - 1)));) {
        if ((dot[1] != *s->subdomain.p && dot[1] != '$') || !is_digit(dot[-1]))
            continue;
        const char *begin = dot;
        while (begin > text.p && is_in_label(begin[-1]))
            begin--;
        s->holds[PEER_HOST] |=
            is_peer(s, (struct mst_str){ begin, (size_t)(dot - begin) }, after(text, dot + 1));
    }
}

/* ---- --nnodes ---- */

/* Takes NAME, {NAME} or (NAME), and returns the value that the container gives it. */
static struct mst_str take_variable(struct search *s, struct mst_str *rest)
{
    const bool enclosed = take(rest, MST_STR("{")) || take(rest, MST_STR("("));
    const struct mst_str name = take_while(rest, is_in_variable);
    struct mst_str value = MST_STR_NONE;
    if (enclosed && !take(rest, MST_STR("}")) && !take(rest, MST_STR(")")))
        rest->n = 0;
    else if (s->lookups++ < LOOKUPS_MAX)
        MST_EACH_ELEMENT (entry, s->env)
            if (mst_str_eq(mst_value_text(entry, "name"), name))
                value = mst_value_text(entry, "value");
    return value;
}

/* Reads N or MIN:MAX. A range whose start is unknown may begin at 1. */
static void read_node_count(struct search *s, struct mst_str rest)
{
    (void)take_while(&rest, is_filler);
    struct mst_str value = take(&rest, MST_STR("$")) ? take_variable(s, &rest) : rest;
    int64_t nodes = take_count(&value);
    (void)take(&rest, MST_STR("\""));
    if (!nodes && take(&rest, MST_STR(":")))
        nodes = 1;
    if (nodes && (!s->nodes || nodes < s->nodes))
        s->nodes = nodes;
}

/* `due` says that the previous word ended with the flag. Returns the same of the last word. */
static bool read_words(struct search *s, const struct mst_value *words, bool due)
{
    MST_EACH_ELEMENT (word, words) {
        struct mst_str rest = text_of(word);
        if (s->subdomain.n)
            read_hosts(s, rest);
        if (due)
            read_node_count(s, rest);
        due = false;
        for (const char *flag; (flag = mst_str_find(rest, NNODES));) {
            rest = after(rest, flag + strlen(NNODES));
            due = !rest.n;
            if (rest.n && is_filler(*rest.p))
                read_node_count(s, rest);
        }
    }
    return due;
}

static void read_commands(struct search *s, const struct mst_value *pod)
{
    for (int init = 0; init < 2; init++) {
        const struct mst_value *all =
            list_in(pod, init ? "initContainers" : "containers", MST_ARRAY);
        MST_EACH_ELEMENT (container, all) {
            s->env = list_in(container, "env", MST_ARRAY);
            s->lookups = 0;
            const bool due = read_words(s, list_in(container, "command", MST_ARRAY), false);
            (void)read_words(s, list_in(container, "args", MST_ARRAY), due);
            if (s->subdomain.n)
                MST_EACH_ELEMENT (entry, s->env)
                    read_hosts(s, text_of(mst_value_get(entry, "value")));
        }
    }
}

/* ---- accelerators ---- */

/* The commonest name is spared the search of the list. */
static bool is_accelerator(struct mst_str resource)
{
    return mst_str_eq(resource, MST_STR("nvidia.com/gpu")) ||
           (mst_str_contains(resource, "/") && !mst_str_contains(resource, "kubernetes.io/") &&
            !mst_is_other_device(resource));
}

/* An extended resource must have a limit, but files for the simulator often give only a request. */
static int64_t count_accelerators(const struct mst_value *pod)
{
    const struct mst_value *containers = list_in(pod, "containers", MST_ARRAY);
    int64_t count = 0;
    MST_EACH_ELEMENT (container, containers) {
        const struct mst_value *resources = mst_value_get(container, "resources");
        const int64_t before = count;
        for (int i = 0; i < 2 && count == before; i++) {
            const struct mst_value *all = list_in(resources, i ? "requests" : "limits", MST_OBJECT);
            MST_EACH_MEMBER (key, all) {
                struct mst_str amount = mst_value_str(key + 1);
                if ((key[1].type == MST_STRING || key[1].type == MST_NUMBER) &&
                    is_accelerator(mst_value_str(key)))
                    count += take_count(&amount);
            }
        }
    }
    return count;
}

static bool has_accelerators(const struct mst_value *pod)
{
    return count_accelerators(pod) || list_in(pod, "resourceClaims", MST_ARRAY)->n;
}

/* A topology such as 2x2x4 counts the chips of a slice, and a pod takes all those of its host. */
static bool spans_tpu_hosts(const struct mst_value *pod)
{
    struct mst_str shape = text_in(pod, "nodeSelector", "cloud.google.com/gke-tpu-topology");
    int64_t chips = take_count(&shape);
    while (chips <= INT32_MAX && take(&shape, MST_STR("x")))
        chips *= take_count(&shape);
    const int64_t own = chips ? count_accelerators(pod) : 0;
    return own && chips > own;
}

/* ---- kinds ---- */

/* Returns whether these Jobs have pods with accelerators. */
static bool add_jobs(struct search *s, const struct mst_value *spec, int64_t jobs, bool exclusive)
{
    const struct mst_value *pod = mst_value_at(spec, "template.spec");
    const int64_t parallelism = count_in(spec, "parallelism", 1);
    const int64_t pods = count_in(spec, "completions", parallelism);
    if (!jobs || !pods || !has_accelerators(pod))
        return false;
    s->in_waves |= pods > parallelism;
    s->pods = MST_MIN(s->pods + jobs * pods, (int64_t)INT32_MAX);
    s->holds[TPU_SLICE] |= pods > 1 && spans_tpu_hosts(pod);
    s->holds[EXCLUSIVE_TOPOLOGY] |= pods > 1 && exclusive;
    return true;
}

static void read_job(struct search *s, const struct mst_value *spec)
{
    const struct mst_value *pod = mst_value_at(spec, "template.spec");
    if (mst_value_at(spec, "scheduling.schedulingPolicy") || !add_jobs(s, spec, 1, false))
        return;
    s->subdomain = mst_value_text(pod, "subdomain");
    read_commands(s, pod);
}

static void read_job_set(struct search *s, const struct mst_value *spec, bool exclusive)
{
    const struct mst_value *entries = list_in(spec, "replicatedJobs", MST_ARRAY);
    const struct mst_str subdomain = mst_value_text(spec, "network.subdomain");
    MST_AUTO(mst_map) roles = { 0 };
    MST_EACH_ELEMENT (entry, entries) {
        const struct mst_str name = mst_value_text(entry, "name");
        if (name.n &&
            add_jobs(
                s, mst_value_at(entry, "template.spec"), count_in(entry, "replicas", 1),
                exclusive ||
                    text_in(mst_value_at(entry, "template.metadata"), "annotations", EXCLUSIVE).p))
            mst_map_set(&roles, name, 1);
    }
    s->holds[COORDINATOR] = mst_value_at(spec, "coordinator") != NULL;
    s->subdomain = subdomain.n ? subdomain : s->name;
    s->roles = &roles;
    MST_EACH_ELEMENT (entry, entries)
        read_commands(s, mst_value_at(entry, "template.spec.template.spec"));
    s->roles = NULL;
}

static struct mst_gang_evidence verdict(int row, int64_t pods)
{
    return (struct mst_gang_evidence){ table[row].name, table[row].text, pods };
}

static struct mst_gang_evidence find_in_elastic_job(const struct mst_value *spec)
{
    const struct mst_value *roles = list_in(spec, "pytorchReplicaSpecs", MST_OBJECT);
    struct search s = { 0 };
    if (!mst_value_at(spec, "elasticPolicy") ||
        mst_value_at(spec, "runPolicy.schedulingPolicy.minAvailable"))
        return (struct mst_gang_evidence){ 0 };
    MST_EACH_MEMBER (key, roles) {
        const struct mst_value *pod = mst_value_at(key + 1, "template.spec");
        if (has_accelerators(pod))
            read_commands(&s, pod);
    }
    return s.nodes > 1 ? verdict(NODE_COUNT, s.nodes) : (struct mst_gang_evidence){ 0 };
}

struct mst_gang_evidence mst_gang_evidence_find(mst_kind kind, const struct mst_value *manifest)
{
    if (kind != MST_KIND_JOB && kind != MST_KIND_JOB_SET && kind != MST_KIND_PYTORCH_JOB)
        return (struct mst_gang_evidence){ 0 };
    const struct mst_value *spec = mst_value_get(manifest, "spec");
    const struct mst_value *meta = mst_value_get(manifest, "metadata");
    struct mst_str kept = text_in(meta, "annotations", VERDICT);
    const struct mst_str name = take_while(&kept, is_in_label);
    for (int row = 0; name.n && row < ROWS; row++)
        if (mst_str_is(name, table[row].name))
            return verdict(row, take(&kept, MST_STR("=")) ? take_count(&kept) : 0);
    if (kind == MST_KIND_PYTORCH_JOB)
        return find_in_elastic_job(spec);
    struct search s = { .name = text_of(mst_value_get(meta, "name")) };
    if (kind == MST_KIND_JOB)
        read_job(&s, spec);
    else
        read_job_set(&s, spec, text_in(meta, "annotations", EXCLUSIVE).p != NULL);
    s.holds[NODE_COUNT] = s.nodes >= s.pods;
    /* The pods of an elastic job also meet at one of them. */
    if (s.nodes && s.nodes < s.pods)
        s.holds[PEER_HOST] = s.holds[COORDINATOR] = false;
    for (int row = 0; row < ROWS && s.pods > 1 && !s.in_waves; row++)
        if (s.holds[row])
            return verdict(row, 0);
    return (struct mst_gang_evidence){ 0 };
}

void mst_gang_evidence_keep(mst_kind kind, const struct mst_value *manifest,
                            struct mst_arena *arena, struct mst_doc *redacted)
{
    const struct mst_gang_evidence e = mst_gang_evidence_find(kind, manifest);
    if (e.name)
        mst_doc_set_str(arena, mst_doc_at(arena, redacted, "metadata.annotations", MST_OBJECT),
                        VERDICT,
                        e.pods ? mst_arena_printf(arena, "%s=%lld", e.name, (long long)e.pods)
                               : mst_str_of(e.name));
}
