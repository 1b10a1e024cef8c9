/*
 * gang_evidence.c - see gang_evidence.h.
 *
 * The job needs two pods with accelerators: claims, or extended resources other than known network
 * and helper devices. Claims do not count for `size`, which is the only row for a RayCluster. A
 * plain Job is no gang by its size, because shards of batch inference look the same.
 *
 * There is no evidence if those pods have more completions than parallelism, in a Job with a
 * scheduling.schedulingPolicy, or with Pathways' --num_elastic_slices above 0. A count below the
 * number of pods shows an elastic job, which leaves only tpu-slice and exclusive-topology. An
 * elastic PyTorchJob without minAvailable has its minimum raised to the count, up to its number of
 * pods.
 *
 * Invariants: what is in doubt is no evidence, because a false gang may never start. A tenant who
 *             forges a verdict gets only what the gang annotation or minAvailable would give.
 */
#include "adapters/gang_evidence.h"

#include "adapters/inference.h"
#include "api/device_names.h"
#include "api/unmodelled.h"
#include "base/map.h"

#define VERDICT "snapshot.muster/gang-evidence"
#define PODS_MEET "snapshot.muster/pods-meet"
#define EXCLUSIVE "alpha.jobset.sigs.k8s.io/exclusive-topology"

enum {
    PEER_HOST,
    COORDINATOR,
    NODE_COUNT,
    MACHINE_COUNT,
    NODE_VARIABLE,
    TPU_SLICE,
    EXCLUSIVE_TOPOLOGY,
    SIZE,
    ROWS,
    /* The rows below stand for flags that are no evidence of a gang. */
    ELASTIC_SLICES,
    MEETING_HOST
};

/* The manual prints this table, and recordings store its names. The first row that holds counts. */
static const struct {
    const char *name, *text;
} table[ROWS] = {
    [PEER_HOST] = { "peer-host", "it names one of its own pods as a host" },
    [COORDINATOR] = { "coordinator", "it has a coordinator" },
    [NODE_COUNT] = { "node-count", "its command sets --nnodes" },
    [MACHINE_COUNT] = { "machine-count", "its command sets --num_machines" },
    [NODE_VARIABLE] = { "node-variable", "it sets PET_NNODES" },
    [TPU_SLICE] = { "tpu-slice", "it selects a TPU slice of several hosts" },
    [EXCLUSIVE_TOPOLOGY] = { "exclusive-topology", "it has exclusive topology" },
    [SIZE] = { "size", "several of its pods take four or more accelerators each" },
};

/* Each look-up of a variable compares its name with a container's whole environment and script. */
enum { LOOKUPS_MAX = 16, VARIABLE_NAME_MAX = 128 };
enum { LARGE_POD_ACCELERATORS = 4 };

struct search {
    bool holds[ROWS];
    bool in_waves, elastic, elastic_slices;
    bool one_node, more_nodes; /* Some count of nodes is exactly 1; some count is not. */
    bool remote_host;          /* The pods are told to meet at a host other than their own. */
    int64_t pods, large_pods;  /* So many have accelerators, and so many have enough for SIZE. */
    int64_t own_pods;          /* So many of `pods` are of the present replicated job. */
    int64_t nodes;             /* the lowest count of nodes, or 0 */
    int nodes_row;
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

static bool is_in_label(char c)
{
    return mst_is_digit(c) || (c >= 'a' && c <= 'z') || c == '-';
}

static bool is_in_variable(char c)
{
    return mst_is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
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
    const struct mst_str digits = take_while(rest, mst_is_digit);
    int64_t n;
    return digits.n && mst_str_int64(digits, &n) && n <= INT32_MAX ? n : 0;
}

/* ---- host names ---- */

/* Removes a suffix such as "-0". */
static bool drop_index(struct mst_str *label)
{
    size_t n = label->n;
    while (n && mst_is_digit(label->p[n - 1]))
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
        if ((dot[1] != *s->subdomain.p && dot[1] != '$') || !mst_is_digit(dot[-1]))
            continue;
        const char *begin = dot;
        while (begin > text.p && is_in_label(begin[-1]))
            begin--;
        s->holds[PEER_HOST] |=
            is_peer(s, (struct mst_str){ begin, (size_t)(dot - begin) }, after(text, dot + 1));
    }
}

static void read_meeting_host(struct search *s, struct mst_str host)
{
    (void)take_while(&host, is_filler);
    const bool is_own = take(&host, MST_STR("localhost")) || take(&host, MST_STR("127.")) ||
                        take(&host, MST_STR("0.0.0.0")) || take(&host, MST_STR("[::1]"));
    s->remote_host |= host.n && !is_own;
}

/* ---- counts of nodes ---- */

struct count {
    int64_t least; /* 0 if unknown */
    bool range;
};

static struct count take_range(struct search *s, struct mst_str *rest, struct mst_str script);

/* Returns what follows the script's last NAME=, or an absent span. */
static struct mst_str assignment_of(struct mst_str script, struct mst_str name)
{
    for (size_t end = script.n; end-- > name.n;) {
        const char *at = script.p + end - name.n;
        if (script.p[end] == '=' && memcmp(at, name.p, name.n) == 0 &&
            (at == script.p || !is_in_variable(at[-1])))
            return after(script, script.p + end + 1);
    }
    return MST_STR_NONE;
}

/* Takes a count, $NAME, $(NAME), ${NAME} or ${NAME:-DEFAULT}. LOOKUPS_MAX bounds the recursion. */
static struct count take_operand(struct search *s, struct mst_str *rest, struct mst_str script)
{
    if (!take(rest, MST_STR("$")))
        return (struct count){ take_count(rest), false };
    const bool enclosed = take(rest, MST_STR("{")) || take(rest, MST_STR("("));
    const struct mst_str name = take_while(rest, is_in_variable);
    struct count count = { 0 };
    if (!name.n || name.n > VARIABLE_NAME_MAX || s->lookups++ >= LOOKUPS_MAX)
        return count;
    if (enclosed && take(rest, MST_STR(":-")))
        count = take_range(s, rest, script);
    if (enclosed && !take(rest, MST_STR("}")) && !take(rest, MST_STR(")"))) {
        rest->n = 0;
        return (struct count){ 0 };
    }
    const struct mst_value *given = NULL;
    MST_EACH_ELEMENT (entry, s->env)
        given = mst_str_eq(mst_value_text(entry, "name"), name) ? entry : given;
    struct mst_str value = mst_value_text(given, "value");
    if (given)
        count = take_range(s, &value, MST_STR_NONE);
    /* An assignment may be conditional, so it only ever casts doubt. */
    value = assignment_of(script, name);
    if (!value.n)
        return count;
    const struct count assigned =
        take_range(s, &value, (struct mst_str){ script.p, (size_t)(value.p - script.p) - 1 });
    return assigned.range ? assigned : count;
}

/* Takes N or MIN:MAX. A range whose start is unknown may begin at 1. See take_operand. */
static struct count take_range(struct search *s, struct mst_str *rest, struct mst_str script)
{
    (void)take_while(rest, is_filler);
    const struct count first = take_operand(s, rest, script);
    (void)take(rest, MST_STR("\""));
    if (!take(rest, MST_STR(":")))
        return first;
    (void)take(rest, MST_STR("\""));
    const int64_t least = MST_MAX(first.least, (int64_t)1);
    return (struct count){ least, take_operand(s, rest, script).least != least };
}

/* A range may be for several replicated jobs, such as a master and its workers. */
static void read_node_count(struct search *s, int row, struct mst_str rest, struct mst_str script)
{
    const struct count count = take_range(s, &rest, script);
    if (row == ELASTIC_SLICES) {
        s->elastic_slices |= count.least > 0;
        return;
    }
    if (count.least == 1 && !count.range)
        s->one_node = true;
    else
        s->more_nodes = true;
    if (!count.least)
        return;
    s->elastic |= count.least < (count.range || !s->own_pods ? s->pods : s->own_pods);
    s->holds[row] |= count.least > 1;
    if (!s->nodes || count.least < s->nodes) {
        s->nodes = count.least;
        s->nodes_row = row;
    }
}

/* Blanks the comments of a shell script. A quote is taken to end with its line. */
static struct mst_str without_comments(struct mst_str text, struct mst_buf *copy)
{
    if (!text.n || !memchr(text.p, '#', text.n))
        return text;
    mst_buf_set(copy, text);
    char open = 0; /* the quote or '#' that has begun */
    for (size_t i = 0; i < text.n; i++) {
        const char c = text.p[i];
        if (c == '\n' || (c == open && c != '#'))
            open = 0;
        else if (!open &&
                 (c == '"' || c == '\'' || (c == '#' && (!i || strchr(" \t\n;", text.p[i - 1])))))
            open = c;
        copy->p[i] = open == '#' ? ' ' : c;
    }
    return mst_buf_span(copy);
}

static const struct flag {
    const char *name;
    int row;
} flags[] = { { "--nnodes", NODE_COUNT },          { "--num_machines", MACHINE_COUNT },
              { "--num-machines", MACHINE_COUNT }, { "--num_elastic_slices", ELASTIC_SLICES },
              { "--rdzv-endpoint", MEETING_HOST }, { "--rdzv_endpoint", MEETING_HOST } };

static void read_flag(struct search *s, const struct flag *flag, struct mst_str value,
                      struct mst_str script)
{
    if (flag->row == MEETING_HOST)
        read_meeting_host(s, value);
    else
        read_node_count(s, flag->row, value, script);
}

/* `due` is the flag that the previous word ended with, or NULL. Returns that of the last word. */
static const struct flag *read_words(struct search *s, const struct mst_value *words,
                                     const struct flag *due)
{
    MST_AUTO(mst_buf) copy = { 0 };
    MST_EACH_ELEMENT (word, words) {
        const struct mst_str text = without_comments(text_of(word), &copy);
        if (s->subdomain.n)
            read_hosts(s, text);
        if (due)
            read_flag(s, due, text, MST_STR_NONE);
        if (mst_str_find(text, "MASTER_ADDR="))
            read_meeting_host(s, assignment_of(text, MST_STR("MASTER_ADDR")));
        due = NULL;
        struct mst_str rest = text;
        for (const char *at; (at = mst_str_find(rest, "--"));) {
            const struct mst_str script = { text.p, (size_t)(at - text.p) };
            const struct flag *flag = flags;
            rest = after(rest, at);
            while (flag < flags + MST_COUNT(flags) && !take(&rest, mst_str_of(flag->name)))
                flag++;
            if (flag == flags + MST_COUNT(flags))
                rest = after(rest, at + 1);
            else if (!rest.n)
                due = flag;
            else if (is_filler(*rest.p))
                read_flag(s, flag, rest, script);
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
            const struct flag *due = read_words(s, list_in(container, "command", MST_ARRAY), NULL);
            (void)read_words(s, list_in(container, "args", MST_ARRAY), due);
            MST_EACH_ELEMENT (entry, s->env) {
                const struct mst_str name = text_of(mst_value_get(entry, "name"));
                const struct mst_str value = text_of(mst_value_get(entry, "value"));
                if (s->subdomain.n)
                    read_hosts(s, value);
                if (mst_str_eq(name, MST_STR("PET_NNODES")))
                    read_node_count(s, NODE_VARIABLE, value, MST_STR_NONE);
                if (mst_word_in(name, "MASTER_ADDR PET_MASTER_ADDR PET_RDZV_ENDPOINT"))
                    read_meeting_host(s, value);
            }
        }
    }
}

/* ---- accelerators ---- */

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
                    mst_is_accelerator(mst_value_str(key)))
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

int64_t mst_tpu_chips(struct mst_str topology)
{
    int64_t chips = take_count(&topology);
    while (chips <= INT32_MAX && take(&topology, MST_STR("x")))
        chips *= take_count(&topology);
    return chips;
}

/* A pod takes all chips of its host. */
static bool spans_tpu_hosts(const struct mst_value *pod)
{
    const int64_t chips = mst_tpu_chips(text_in(pod, "nodeSelector", MST_LABEL_TPU_TOPOLOGY));
    const int64_t own = chips ? count_accelerators(pod) : 0;
    return own && chips > own;
}

static void add_large_pods(struct search *s, const struct mst_value *template, int64_t pods)
{
    if (count_accelerators(mst_value_get(template, "spec")) >= LARGE_POD_ACCELERATORS &&
        !mst_str_is(text_in(mst_value_get(template, "metadata"), "annotations",
                            MST_ANN_IGNORE_GROUP),
                    "true"))
        s->large_pods += MST_MIN(pods, (int64_t)INT32_MAX);
}

/* ---- kinds ---- */

/* Returns how many pods with accelerators these Jobs have. */
static int64_t add_jobs(struct search *s, const struct mst_value *spec, int64_t jobs,
                        bool exclusive)
{
    const struct mst_value *pod = mst_value_at(spec, "template.spec");
    const int64_t parallelism = count_in(spec, "parallelism", 1);
    const int64_t pods = count_in(spec, "completions", parallelism);
    if (!jobs || !pods || !has_accelerators(pod))
        return 0;
    s->in_waves |= pods > parallelism;
    s->pods = MST_MIN(s->pods + jobs * pods, (int64_t)INT32_MAX);
    s->holds[TPU_SLICE] |= pods > 1 && spans_tpu_hosts(pod);
    s->holds[EXCLUSIVE_TOPOLOGY] |= pods > 1 && exclusive;
    return jobs * pods;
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
        const struct mst_value *job = mst_value_at(entry, "template.spec");
        const bool apart =
            exclusive ||
            text_in(mst_value_at(entry, "template.metadata"), "annotations", EXCLUSIVE).p;
        const int64_t pods = name.n ? add_jobs(s, job, count_in(entry, "replicas", 1), apart) : 0;
        if (pods)
            mst_map_set(&roles, name, (uint64_t)pods);
        add_large_pods(s, mst_value_get(job, "template"), pods);
    }
    s->holds[COORDINATOR] = mst_value_at(spec, "coordinator") != NULL;
    s->subdomain = subdomain.n ? subdomain : s->name;
    s->roles = &roles;
    MST_EACH_ELEMENT (entry, entries) {
        const struct mst_str name = mst_value_text(entry, "name");
        uint64_t pods = 0;
        s->own_pods = name.n && mst_map_get(&roles, name, &pods) ? (int64_t)pods : 0;
        read_commands(s, mst_value_at(entry, "template.spec.template.spec"));
    }
    s->roles = NULL;
}

static void read_ray_cluster(struct search *s, const struct mst_value *spec)
{
    const struct mst_value *groups = list_in(spec, "workerGroupSpecs", MST_ARRAY);
    add_large_pods(s, mst_value_at(spec, "headGroupSpec.template"), 1);
    MST_EACH_ELEMENT (group, groups)
        add_large_pods(s, mst_value_get(group, "template"), mst_ray_group_minimum(spec, group));
    s->pods = s->large_pods;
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
    return s.nodes > 1 ? verdict(s.nodes_row, s.nodes) : (struct mst_gang_evidence){ 0 };
}

struct mst_gang_evidence mst_gang_evidence_find(mst_kind kind, const struct mst_value *manifest)
{
    if (kind != MST_KIND_JOB && kind != MST_KIND_JOB_SET && kind != MST_KIND_PYTORCH_JOB &&
        kind != MST_KIND_RAY_CLUSTER)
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
    else if (kind == MST_KIND_RAY_CLUSTER)
        read_ray_cluster(&s, spec);
    else
        read_job_set(&s, spec, text_in(meta, "annotations", EXCLUSIVE).p != NULL);
    s.holds[SIZE] = s.large_pods > 1;
    if (s.pods < 2 || s.in_waves || s.elastic_slices)
        return (struct mst_gang_evidence){ 0 };
    /* The pods of an elastic job also meet at one of them, but a slice or domain is still whole. */
    for (int row = 0; row < ROWS; row++)
        if (s.holds[row] && (!s.elastic || row == TPU_SLICE || row == EXCLUSIVE_TOPOLOGY))
            return verdict(row, 0);
    return (struct mst_gang_evidence){ 0 };
}

static struct mst_str kept_meeting(const struct mst_value *manifest)
{
    return text_in(mst_value_get(manifest, "metadata"), "annotations", PODS_MEET);
}

bool mst_job_pods_meet(const struct mst_value *manifest)
{
    const struct mst_str kept = kept_meeting(manifest);
    const struct mst_value *pod = mst_value_at(manifest, "spec.template.spec");
    if (kept.n)
        return mst_str_is(kept, "true");
    struct search s = { 0 };
    read_commands(&s, pod);
    if (s.one_node || s.more_nodes)
        return s.more_nodes;
    return s.remote_host || mst_value_text(pod, "subdomain").n;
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
    if (kind != MST_KIND_JOB)
        return;
    const bool is_indexed = mst_str_is(mst_value_text(manifest, "spec.completionMode"), "Indexed");
    if (is_indexed || kept_meeting(manifest).n)
        mst_doc_set_str(arena, mst_doc_at(arena, redacted, "metadata.annotations", MST_OBJECT),
                        PODS_MEET, mst_str_of(mst_job_pods_meet(manifest) ? "true" : "false"));
}
