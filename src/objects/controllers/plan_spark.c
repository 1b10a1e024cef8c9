/*
 * plan_spark.c - SparkApplication: a driver, and the executors that it starts with.
 *
 * A field of the manifest overrides the property of sparkConf that it stands for.
 *
 * The executors are `instances`, or with dynamic allocation the largest of that, initialExecutors
 * and minExecutors. The overhead of memory is memoryOverhead, or else memoryOverheadFactor of it
 * (10%, or 40% for Python and R), but at least 384 MiB. Sizes are Spark's, so 4Gi is an error
 * except in memoryLimit.
 *
 * Source: Spark Operator v2.6.1; Spark's BasicDriverFeatureStep and BasicExecutorFeatureStep.
 */
#include "api/redact.h"
#include "api/unmodelled.h"
#include "base/digits.h"
#include "controllers/plan_internal.h"
#include "controllers/spark.h"

#define K8S "spark.kubernetes."
#define ROLE_FIELDS                                                                                \
    "template cores coreRequest coreLimit memory memoryLimit memoryOverhead gpu image "            \
    "configMaps secrets env envVars envFrom envSecretKeyRefs labels annotations volumeMounts "     \
    "affinity tolerations podSecurityContext securityContext schedulerName priorityClassName "     \
    "sidecars initContainers hostNetwork nodeSelector dnsConfig terminationGracePeriodSeconds "    \
    "serviceAccount hostAliases shareProcessNamespace javaOptions lifecycle ports "

enum { MIB_SHIFT = 20, MEMORY_MIB = 1024, OVERHEAD_MIN_MIB = 384, EXECUTOR_PREFIX_MAX = 30 };
enum { BLOCK_MANAGER_PORT = 7079 };
static const uint64_t size_max_bytes = 1ULL << 60;

struct role {
    const char *name; /* "driver" or "executor" */
    bool is_driver;
    const struct mst_value *block;
    struct mst_doc *pod, *container;
};

/* ---- properties ---- */

static const struct mst_value *property(struct mst_planner *p, const char *key)
{
    return mst_plan_get(p, mst_value_get(mst_plan_map(p, p->spec, "sparkConf"), key), "",
                        MST_STRING);
}

/* The property PREFIX ROLE "." REST. */
static const struct mst_value *role_property(struct mst_planner *p, const struct role *r,
                                             const char *prefix, const char *rest)
{
    return property(p, mst_arena_printf(&p->scratch, "%s%s.%s", prefix, r->name, rest).p);
}

static const struct mst_value *either(const struct mst_value *a, const struct mst_value *b)
{
    return a ? a : b;
}

static const struct mst_value *text_field(struct mst_planner *p, const struct mst_value *block,
                                          const char *field)
{
    const struct mst_value *v = mst_plan_get(p, block, field, MST_STRING);
    return v && v->n ? v : NULL;
}

static void invalid(struct mst_planner *p, const struct mst_value *v, const char *expected)
{
    mst_plan_fail(p, v, NULL,
                  mst_arena_printf(&p->scratch, "Invalid value: \"%.*s\": must be %s",
                                   MST_ARG(mst_value_str(v)), expected));
}

/* As Spark reads it: without the spaces around it, and in any case. */
static struct mst_str normal(struct mst_planner *p, const struct mst_value *v)
{
    struct mst_str text = mst_value_str(v);
    while (text.n && text.p[0] == ' ')
        text = (struct mst_str){ text.p + 1, text.n - 1 };
    while (text.n && text.p[text.n - 1] == ' ')
        text.n--;
    return text.n ? mst_name_lower(text, p->arena) : MST_STR("");
}

static bool is_enabled(struct mst_planner *p, const char *key)
{
    const struct mst_value *v = property(p, key);
    if (v && !mst_word_in(normal(p, v), "true false"))
        invalid(p, v, "true or false");
    return v && mst_str_is(normal(p, v), "true");
}

/* `v` is a number of the manifest or a property. */
static uint32_t count_of(struct mst_planner *p, const struct mst_value *v, uint32_t fallback)
{
    int64_t n;
    if (!v || v->type == MST_NUMBER)
        return mst_plan_count(p, v, "", fallback);
    if (mst_str_int64(normal(p, v), &n) && n >= 0 && n <= INT32_MAX)
        return (uint32_t)n;
    invalid(p, v, "an integer from 0 to 2147483647");
    return fallback;
}

/* A JVM size such as 512m or 4gb, in whole MiB. A bare number is in units of 2^shift bytes. */
static uint64_t mib_of(struct mst_planner *p, const struct mst_value *v, uint32_t shift,
                       uint64_t fallback)
{
    static const char *const units[] = { "b", "k kb", "m mb", "g gb", "t tb", "p pb" };
    if (!v)
        return fallback;
    struct mst_str rest = normal(p, v);
    const size_t length = rest.n;
    const uint64_t n = mst_take_digits(&rest, UINT64_MAX);
    const bool digits = rest.n < length;
    for (uint32_t i = 0; i < MST_COUNT(units) && rest.n; i++) {
        if (mst_word_in(rest, units[i])) {
            shift = 10 * i;
            rest.n = 0;
        }
    }
    if (digits && !rest.n && n <= size_max_bytes >> shift)
        return (n << shift) >> MIB_SHIFT;
    invalid(p, v,
            "a whole number with the unit k, m, g or t, as Spark writes sizes (4g, 1536m; not 4Gi "
            "or 1.5g), and at most 1024p");
    return fallback;
}

/* ---- resources ---- */

static double overhead_factor(struct mst_planner *p, const struct role *r)
{
    enum { FACTOR_MAX = 1000 };
    const struct mst_value *v = either(role_property(p, r, "spark.", "memoryOverheadFactor"),
                                       either(text_field(p, p->spec, "memoryOverheadFactor"),
                                              property(p, K8S "memoryOverheadFactor")));
    struct mst_quantity factor;
    struct mst_err err;
    if (!v)
        return mst_word_in(mst_plan_text(p, p->spec, "type"), "Python R") ? 0.4 : 0.1;
    const struct mst_str text = normal(p, v);
    const bool has_unit = !text.n || text.p[text.n - 1] > '9';
    if (!has_unit && !mst_quantity_parse(text, &factor, &err) && factor.nano >= 0 &&
        factor.nano <= (mst_nano)FACTOR_MAX * MST_NS_PER_S)
        return (double)(int64_t)factor.nano / 1e9;
    invalid(p, v, "a decimal number from 0 to 1000, such as 0.25");
    return 0;
}

static uint64_t memory_mib(struct mst_planner *p, const struct role *r)
{
    const uint64_t heap =
        mib_of(p,
               either(text_field(p, r->block, "memory"), role_property(p, r, "spark.", "memory")),
               MIB_SHIFT, MEMORY_MIB);
    const uint64_t least =
        mib_of(p, role_property(p, r, "spark.", "minMemoryOverhead"), MIB_SHIFT, OVERHEAD_MIN_MIB);
    const uint64_t share = (uint64_t)(overhead_factor(p, r) * (double)heap);
    uint64_t total = heap + mib_of(p,
                                   either(text_field(p, r->block, "memoryOverhead"),
                                          role_property(p, r, "spark.", "memoryOverhead")),
                                   MIB_SHIFT, MST_MAX(share, least));
    if (r->is_driver)
        return total;
    if (is_enabled(p, "spark.memory.offHeap.enabled"))
        total += mib_of(p, property(p, "spark.memory.offHeap.size"), 0, 0);
    if (mst_str_is(mst_plan_text(p, p->spec, "type"), "Python"))
        total += mib_of(p, property(p, "spark.executor.pyspark.memory"), MIB_SHIFT, 0);
    return total;
}

static bool is_amount(struct mst_str text)
{
    struct mst_quantity quantity;
    struct mst_err err;
    return !mst_quantity_parse(text, &quantity, &err) && mst_quantity_sign(&quantity) >= 0;
}

static void set_quantity(struct mst_planner *p, struct mst_doc *map, struct mst_str name,
                         const struct mst_value *v)
{
    if (!v)
        return;
    if (!is_amount(mst_value_str(v)))
        invalid(p, v, "a Kubernetes quantity, such as 500m or 2");
    mst_doc_make(&p->scratch, map, name, MST_STRING)->text = mst_value_str(v);
}

/* The operator, not Spark, reads it: a Kubernetes quantity, in which a JVM unit is a binary one. */
static void set_memory_limit(struct mst_planner *p, const struct role *r, struct mst_doc *limits)
{
    const struct mst_value *v = text_field(p, r->block, "memoryLimit");
    if (!v)
        return;
    struct mst_str text = mst_arena_str(p->arena, mst_value_str(v));
    const struct mst_str number = { text.p, strspn(text.p, "0123456789.") };
    const struct mst_str unit =
        mst_name_lower((struct mst_str){ text.p + number.n, text.n - number.n }, &p->scratch);
    if (number.n && mst_word_in(unit, "k kb m mb g gb t tb p pb"))
        text = mst_arena_printf(p->arena, "%.*s%ci", MST_ARG(number), unit.p[0] - 'a' + 'A');
    if (!is_amount(text))
        invalid(p, v, "a size, such as 4g or 4Gi");
    mst_doc_set_str(&p->scratch, limits, "memory", text);
}

/* spark.ROLE.resource.NAME.amount and .vendor. */
static void add_custom_resources(struct mst_planner *p, const struct role *r,
                                 struct mst_doc *limits)
{
    const struct mst_str prefix = mst_arena_printf(&p->scratch, "spark.%s.resource.", r->name);
    const struct mst_value *conf = mst_plan_map(p, p->spec, "sparkConf");
    MST_EACH_MEMBER (key, conf) {
        if (!mst_str_has_prefix(mst_value_str(key), prefix.p))
            continue;
        const struct mst_str rest = { key->p + prefix.n, key->n - prefix.n };
        const char *dot = memchr(rest.p, '.', rest.n);
        const struct mst_str name = { rest.p, dot ? (size_t)(dot - rest.p) : rest.n };
        if (!mst_str_is((struct mst_str){ rest.p + name.n, rest.n - name.n }, ".amount"))
            continue;
        const char *vendor_key =
            mst_arena_printf(&p->scratch, "%s%.*s.vendor", prefix.p, MST_ARG(name)).p;
        const struct mst_value *vendor = property(p, vendor_key);
        if (vendor)
            set_quantity(p, limits,
                         mst_arena_printf(p->arena, "%.*s/%.*s", MST_ARG(mst_value_str(vendor)),
                                          MST_ARG(name)),
                         mst_plan_get(p, key + 1, "", MST_STRING));
        else
            mst_plan_fail(p, key + 1, NULL,
                          mst_arena_printf(&p->scratch, "needs %s, such as nvidia.com",
                                           vendor_key));
    }
}

static void set_resources(struct mst_planner *p, const struct role *r)
{
    struct mst_arena *a = &p->scratch;
    struct mst_doc *requests = mst_doc_at(a, r->container, "resources.requests", MST_OBJECT);
    struct mst_doc *limits = mst_doc_at(a, r->container, "resources.limits", MST_OBJECT);
    const struct mst_value *cores = either(mst_plan_get(p, r->block, "cores", MST_NUMBER),
                                           role_property(p, r, "spark.", "cores"));
    const struct mst_str memory =
        mst_arena_printf(p->arena, "%lluMi", (unsigned long long)memory_mib(p, r));
    const struct mst_str gpu = mst_plan_text(p, r->block, "gpu.name");
    const uint32_t gpus = mst_plan_count(p, r->block, "gpu.quantity", 0);
    mst_doc_set_str(a, requests, "cpu", mst_plan_number(p, count_of(p, cores, 1)));
    set_quantity(p, requests, MST_STR("cpu"),
                 either(text_field(p, r->block, "coreRequest"),
                        role_property(p, r, K8S, "request.cores")));
    set_quantity(p, limits, MST_STR("cpu"),
                 either(text_field(p, r->block, "coreLimit"),
                        role_property(p, r, K8S, "limit.cores")));
    mst_doc_set_str(a, requests, "memory", memory);
    mst_doc_set_str(a, limits, "memory", memory);
    set_memory_limit(p, r, limits);
    add_custom_resources(p, r, limits);
    if (gpu.n && gpus)
        mst_doc_make(a, limits, gpu, MST_STRING)->text = mst_plan_number(p, gpus);
}

/* ---- the rest of the pod ---- */

/* Copies the properties that start with `prefix`, without it, to the map at `path`. */
static void overlay_properties(struct mst_planner *p, const struct role *r, const char *path,
                               struct mst_str prefix)
{
    struct mst_arena *a = &p->scratch;
    const struct mst_value *conf = mst_plan_map(p, p->spec, "sparkConf");
    MST_EACH_MEMBER (key, conf) {
        if (!mst_str_has_prefix(mst_value_str(key), prefix.p))
            continue;
        const struct mst_str name = { key->p + prefix.n, key->n - prefix.n };
        mst_doc_assign(a, mst_doc_make(a, mst_doc_at(a, r->pod, path, MST_OBJECT), name, MST_NULL),
                       key + 1);
    }
}

static void set_metadata(struct mst_planner *p, const struct role *r)
{
    struct mst_arena *a = &p->scratch;
    const struct mst_value *own = mst_plan_map(p, p->plan->source, "metadata.labels");
    struct mst_doc *labels = mst_doc_at(a, r->pod, "metadata.labels", MST_OBJECT);
    const struct mst_var vars[] = { { "name", p->self.name },
                                    { "role", mst_str_of(r->name) },
                                    { 0 } };
    overlay_properties(p, r, "metadata.labels", mst_arena_printf(a, K8S "%s.label.", r->name));
    overlay_properties(p, r, "metadata.annotations",
                       mst_arena_printf(a, K8S "%s.annotation.", r->name));
    MST_EACH_MEMBER (key, own)
        if (!mst_str_has_prefix(mst_value_str(key), "kueue.x-k8s.io/"))
            mst_doc_assign(a, mst_doc_make(a, labels, mst_value_str(key), MST_NULL), key + 1);
    mst_manifest_overlay(a, r->pod, "metadata.labels", mst_plan_map(p, r->block, "labels"));
    mst_manifest_overlay(a, r->pod, "metadata.annotations",
                         mst_plan_map(p, r->block, "annotations"));
    mst_pattern_apply(a, labels,
                      "spark-role={role},spark-app-name={name}," MST_SPARK_PREFIX
                      "app-name={name}," MST_SPARK_PREFIX "launched-by-spark-operator=true",
                      vars);
}

static void append_all(struct mst_planner *p, const struct role *r, const char *path,
                       const char *field)
{
    struct mst_arena *a = &p->scratch;
    const struct mst_value *items = mst_plan_list(p, r->block, field);
    MST_EACH_ELEMENT (item, items)
        mst_doc_assign(a, mst_doc_append(a, mst_doc_at(a, r->pod, path, MST_ARRAY), MST_NULL),
                       item);
}

/* A pod gets those of spec.volumes that it mounts. */
static void add_volumes(struct mst_planner *p, const struct role *r)
{
    struct mst_arena *a = &p->scratch;
    const struct mst_value *volumes = mst_plan_list(p, p->spec, "volumes");
    const struct mst_value *mounts = mst_plan_list(p, r->block, "volumeMounts");
    MST_EACH_ELEMENT (volume, volumes) {
        const struct mst_str name = mst_plan_text(p, volume, "name");
        bool mounted = false;
        MST_EACH_ELEMENT (mount, mounts)
            mounted |= mst_str_eq(mst_plan_text(p, mount, "name"), name);
        if (!mounted)
            continue;
        struct mst_doc *list = mst_doc_at(a, r->pod, "spec.volumes", MST_ARRAY);
        if (!mst_manifest_named(list, name))
            mst_doc_assign(a, mst_doc_append(a, list, MST_NULL), volume);
    }
}

/* Every Spark pod declares the block manager's port, so a node takes one of them. */
static void use_host_network(struct mst_planner *p, const struct role *r)
{
    struct mst_arena *a = &p->scratch;
    const uint32_t number =
        count_of(p,
                 either(r->is_driver ? property(p, "spark.driver.blockManager.port") : NULL,
                        property(p, "spark.blockManager.port")),
                 BLOCK_MANAGER_PORT);
    mst_doc_at(a, r->pod, "spec.hostNetwork", MST_TRUE);
    if (!number)
        return;
    struct mst_doc *port =
        mst_doc_append(a, mst_doc_at(a, r->container, "ports", MST_ARRAY), MST_OBJECT);
    mst_doc_at(a, port, "containerPort", MST_NUMBER)->text = mst_plan_number(p, number);
}

static void set_placement(struct mst_planner *p, const struct role *r)
{
    struct mst_arena *a = &p->scratch;
    const struct mst_value *scheduler = either(either(text_field(p, p->spec, "batchScheduler"),
                                                      text_field(p, r->block, "schedulerName")),
                                               either(role_property(p, r, K8S, "scheduler.name"),
                                                      property(p, K8S "scheduler.name")));
    overlay_properties(p, r, "spec.nodeSelector", MST_STR(K8S "node.selector."));
    mst_manifest_overlay(a, r->pod, "spec.nodeSelector", mst_plan_map(p, p->spec, "nodeSelector"));
    overlay_properties(p, r, "spec.nodeSelector",
                       mst_arena_printf(a, K8S "%s.node.selector.", r->name));
    mst_manifest_overlay(a, r->pod, "spec.nodeSelector", mst_plan_map(p, r->block, "nodeSelector"));
    mst_doc_put(a, r->pod, "spec.schedulerName", scheduler);
    mst_doc_put(a, r->pod, "spec.priorityClassName", text_field(p, r->block, "priorityClassName"));
    mst_doc_put(a, r->pod, "spec.affinity", mst_plan_get(p, r->block, "affinity", MST_OBJECT));
    mst_doc_put(a, r->pod, "spec.terminationGracePeriodSeconds",
                mst_plan_get(p, r->block, "terminationGracePeriodSeconds", MST_NUMBER));
    append_all(p, r, "spec.tolerations", "tolerations");
    if (mst_plan_flag(p, r->block, "hostNetwork") ||
        mst_plan_flag(p, r->block, "template.spec.hostNetwork"))
        use_host_network(p, r);
}

/* Spark's container is the one with its name, else the first. */
static void set_container(struct mst_planner *p, struct role *r)
{
    struct mst_arena *a = &p->scratch;
    const struct mst_str name = mst_arena_printf(p->arena, "spark-kubernetes-%s", r->name);
    const struct mst_value *image =
        either(either(text_field(p, r->block, "image"), text_field(p, p->spec, "image")),
               either(role_property(p, r, K8S, "container.image"),
                      property(p, K8S "container.image")));
    struct mst_doc *list = mst_doc_at(a, r->pod, "spec.containers", MST_ARRAY);
    r->container = mst_manifest_named(list, name);
    if (!r->container)
        r->container = list->first ? list->first : mst_doc_append(a, list, MST_OBJECT);
    if (!mst_doc_get(r->container, "name"))
        mst_doc_set_str(a, r->container, "name", name);
    mst_doc_put(a, r->container, "image", image);
    if (!mst_doc_get(r->container, "image"))
        mst_plan_fail(p, p->spec, "image",
                      mst_arena_printf(a, "Required value: set it, or spec.%s.image", r->name));
}

/* NULL if it has a field of the wrong type, which editing would hide. */
static struct mst_doc *given_template(struct mst_planner *p, const struct role *r)
{
    const struct mst_value *template = mst_plan_map(p, r->block, "template");
    const struct mst_value *containers = mst_plan_list(p, template, "spec.containers");
    mst_plan_check_template(p, template);
    MST_EACH_ELEMENT (container, containers) {
        (void)mst_plan_require(p, container, "", MST_OBJECT);
        (void)mst_plan_quantities(p, container, "resources.requests");
        (void)mst_plan_quantities(p, container, "resources.limits");
    }
    return p->failed ? NULL : mst_doc_of(&p->scratch, template);
}

/* NULL after an error. */
static struct mst_draft *add_role(struct mst_planner *p, struct role r,
                                  const struct mst_owner *owner, uint32_t count)
{
    r.block = mst_plan_require(p, p->spec, r.name, MST_OBJECT);
    mst_plan_fields(p, r.block,
                    r.is_driver ? ROLE_FIELDS
                        "podName kubernetesMaster serviceAnnotations serviceLabels"
                                : ROLE_FIELDS "instances deleteOnTermination");
    r.pod = given_template(p, &r);
    if (!r.pod)
        return NULL;
    set_container(p, &r);
    set_resources(p, &r);
    set_metadata(p, &r);
    set_placement(p, &r);
    add_volumes(p, &r);
    append_all(p, &r, "spec.containers", "sidecars");
    append_all(p, &r, "spec.initContainers", "initContainers");
    mst_doc_at(&p->scratch, r.pod, "spec.restartPolicy", MST_STRING)->text = MST_STR("Never");
    struct mst_draft *draft = mst_plan_add(p, mst_doc_tape(r.pod, p->arena), owner, count);
    draft->set.origin = r.block;
    mst_plan_role(p, draft, mst_str_of(r.name));
    return draft;
}

/* ---- the application ---- */

static uint32_t initial_executors(struct mst_planner *p)
{
    static const char *const floors[] = { "initialExecutors", "minExecutors" };
    const struct mst_value *dynamic = mst_plan_get(p, p->spec, "dynamicAllocation", MST_OBJECT);
    const bool by_field = mst_plan_flag(p, dynamic, "enabled");
    const bool scales = by_field || is_enabled(p, "spark.dynamicAllocation.enabled");
    const struct mst_value *at = either(mst_plan_get(p, p->spec, "executor.instances", MST_NUMBER),
                                        property(p, "spark.executor.instances"));
    /* The operator's webhook defaults instances, and does not see the property. */
    uint32_t count = count_of(p, at, by_field ? 0 : 1);
    mst_plan_fields(p, dynamic,
                    "enabled initialExecutors minExecutors maxExecutors shuffleTrackingEnabled "
                    "shuffleTrackingTimeout");
    for (size_t i = 0; i < MST_COUNT(floors) && scales; i++) {
        const char *key = mst_arena_printf(&p->scratch, "spark.dynamicAllocation.%s", floors[i]).p;
        const struct mst_value *v =
            either(by_field ? mst_plan_get(p, dynamic, floors[i], MST_NUMBER) : NULL,
                   property(p, key));
        const uint32_t least = count_of(p, v, 0);
        if (least > count) {
            count = least;
            at = v;
        }
    }
    (void)mst_plan_within_limit(p, at, count);
    return count;
}

/* The executors end with the driver, and restartPolicy says whether a lost one is replaced. */
static void add_driver(struct mst_planner *p, struct mst_str name)
{
    const struct mst_str policy = mst_plan_text(p, p->spec, "restartPolicy.type");
    struct mst_draft *draft =
        add_role(p, (struct role){ .name = "driver", .is_driver = true }, &p->self, 1);
    if (!draft)
        return;
    struct mst_pod_set *set = &draft->set;
    set->prefix = name;
    set->identity = MST_PODS_ORDINAL;
    set->unnumbered = true;
    set->restart_count = 2;
    set->ends_others = true;
    set->job = !mst_str_is(policy, "Always");
    set->failure = "failed: it lost its driver more often than restartPolicy allows";
    if (mst_str_is(policy, "OnFailure"))
        set->backoff_limit = mst_plan_count(p, p->spec, "restartPolicy.onFailureRetries", 0);
}

static void add_executors(struct mst_planner *p, const struct mst_owner *owner)
{
    const struct mst_value *given = property(p, K8S "executor.podNamePrefix");
    const uint32_t count = initial_executors(p);
    struct mst_draft *draft = add_role(p, (struct role){ .name = "executor" }, owner, count);
    if (!draft)
        return;
    const struct mst_str prefix =
        given ? mst_value_str(given)
              : mst_arena_printf(&p->scratch, "%.*s-%.*s",
                                 (int)MST_MIN(p->self.name.n, (size_t)EXECUTOR_PREFIX_MAX),
                                 p->self.name.p, MST_ARG(mst_plan_hash(p, p->self.uid)));
    draft->set.prefix = mst_arena_printf(p->arena, "%.*s-exec", MST_ARG(prefix));
    draft->set.numbered = true;
    draft->set.pod_labels = "spark-exec-id={suffix}";
    mst_plan_after(p, draft, 0, p->drafts.n - 1);
}

/* The driver must run before any executor exists. Volcano's group has a minimum of 1. */
static void spark_gang(struct mst_planner *p)
{
    const struct mst_value *scheduler = text_field(p, p->spec, "batchScheduler");
    const struct mst_value *options = mst_plan_get(p, p->spec, "batchSchedulerOptions", MST_OBJECT);
    if (!scheduler || p->failed)
        return;
    if (mst_str_is(mst_value_str(scheduler), "yunikorn"))
        mst_plan_warn(p, scheduler, "YuniKorn's task groups are not simulated");
    if (!mst_str_is(mst_value_str(scheduler), "volcano") || mst_plan_names_group(p->drafts.v[0]))
        return;
    const struct mst_group_draft group =
        mst_plan_foreign_group(p, MST_GROUP_VOLCANO,
                               mst_arena_printf(p->arena, "spark-%.*s-pg", MST_ARG(p->self.name)),
                               1);
    mst_plan_foreign_text(p, &group, "queue", mst_plan_text(p, options, "queue"));
    mst_plan_foreign_text(p, &group, "priorityClassName",
                          mst_plan_text(p, options, "priorityClassName"));
    mst_plan_foreign_join(p, &group);
}

static void warn_of_unread_properties(struct mst_planner *p)
{
    const struct mst_value *conf = mst_plan_map(p, p->spec, "sparkConf");
    MST_EACH_MEMBER (key, conf) {
        const struct mst_str name = mst_value_str(key);
        if (mst_word_in(name, K8S "driver.podTemplateFile " K8S "executor.podTemplateFile"))
            mst_plan_warn(p, key + 1, "the file is not read; give its content as `template`");
        else if (mst_str_has_prefix(name, K8S) && memmem(name.p, name.n, ".options.claimName", 18))
            mst_plan_warn(p, key + 1, "this claim is not simulated; list it in spec.volumes");
    }
}

void mst_plan_spark_application(struct mst_planner *p)
{
    const struct mst_value *pod_name =
        either(text_field(p, p->spec, "driver.podName"), property(p, K8S "driver.pod.name"));
    const struct mst_str driver =
        pod_name && pod_name->n ? mst_value_str(pod_name)
                                : mst_arena_printf(p->arena, "%.*s-driver", MST_ARG(p->self.name));
    const struct mst_str type = mst_plan_text(p, p->spec, "type");
    const struct mst_str mode = mst_plan_text(p, p->spec, "mode");
    const struct mst_str restart = mst_plan_text(p, p->spec, "restartPolicy.type");
    p->plan->suspended = mst_plan_flag(p, p->spec, "suspend");
    p->plan->finished |=
        mst_word_in(mst_plan_text(p, p->plan->source, "status.applicationState.state"),
                    "COMPLETED FAILED");
    if (type.n && !mst_word_in(type, "Java Scala Python R"))
        invalid(p, mst_value_at(p->spec, "type"), "Java, Scala, Python or R");
    if (mode.n && !mst_word_in(mode, "cluster client"))
        invalid(p, mst_value_at(p->spec, "mode"), "cluster or client");
    if (restart.n && !mst_word_in(restart, "Never OnFailure Always"))
        invalid(p, mst_value_at(p->spec, "restartPolicy.type"), "Never, OnFailure or Always");
    warn_of_unread_properties(p);
    /* In client mode the driver runs inside the operator. */
    if (!mst_str_is(mode, "client"))
        add_driver(p, driver);
    const struct mst_owner owner = mst_plan_child(p, "v1", "Pod", driver);
    add_executors(p, &owner);
    spark_gang(p);
    mst_plan_owner(p, &p->self, p->plan->source);
}

bool mst_spark_executors(const struct mst_object *application, struct mst_syms *syms,
                         struct mst_arena *arena, struct mst_late_members *out)
{
    enum { VALUES_MAX = 4096 }; /* Merging a tenant's maps takes quadratic time. */
    const struct mst_str version = MST_STR(MST_SPARK_PREFIX "v1beta2"),
                         kind = MST_STR("SparkApplication");
    struct mst_doc *kept = mst_doc_of(arena, application->source);
    mst_redact(kept, version, kind);
    mst_doc_at(arena, kept, "spec.image", MST_STRING)->text = MST_STR("expected");
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_api api = { .syms = syms, .arena = arena, .diags = &diags };
    struct mst_plan plan = { .kind = mst_workload_kind_of(version, kind),
                             .source = mst_doc_tape(kept, arena),
                             .head.meta = application->u.meta };
    plan.head.meta.uid = MST_STR("expected");
    if (plan.source->span > VALUES_MAX || !plan.head.meta.name.n ||
        !mst_sym_str(syms, plan.head.meta.namespace_).n ||
        !mst_plan_make(&plan, &api, &(struct mst_plan_options){ 0 }))
        return false;
    const struct mst_pod_set *sets = plan.sets.v;
    *out = plan.sets.n == 2 ? (struct mst_late_members){ sets[0].pod, sets[1].pod, sets[1].total }
                            : (struct mst_late_members){ 0 };
    return true;
}
