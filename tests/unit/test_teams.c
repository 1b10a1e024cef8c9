/* The tree of team queues: its three sources, their errors, and who may use which queue. */
#include "api/api.h"
#include "codec/yaml.h"
#include "teams/document.h"
#include "teams/store.h"

#include "tap.h"

#define GPU "nvidia.com/gpu"

struct fixture {
    struct mst_syms *syms;
    struct mst_team_store *store;
    struct mst_arena arena;
    bool exists, changed;
};

static struct fixture fixture_of(mst_team_source source)
{
    struct mst_syms *syms = mst_syms_new();
    return (struct fixture){ .syms = syms, .store = mst_team_store_new(syms, source) };
}

static void fixture_done(struct fixture *f)
{
    mst_team_store_free(f->store);
    mst_syms_free(f->syms);
    mst_arena_done(&f->arena);
}

static bool take(void *ctx, struct mst_object *object)
{
    struct fixture *f = ctx;
    f->changed = mst_team_store_object(f->store, object, f->exists);
    return true;
}

static bool send(struct fixture *f, struct mst_str manifest, bool exists)
{
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_api api = { .syms = f->syms, .arena = &f->arena, .diags = &diags };
    struct mst_yaml_reader yaml;
    const struct mst_value *root;
    mst_yaml_init(&yaml, manifest);
    mst_assert(mst_yaml_next(&yaml, &f->arena, &diags, &root) == MST_OK);
    f->exists = exists;
    f->changed = false;
    (void)mst_api_decode(&api, root, take, f);
    mst_assert(!diags.error_count);
    return f->changed;
}

static struct mst_str config_map(struct fixture *f, const char *name, const char *document)
{
    return mst_arena_printf(&f->arena,
                            "{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, "
                            "data: {queues.yaml: '%s'}}",
                            name, document);
}

static bool set_document(struct fixture *f, const char *document)
{
    return send(f, config_map(f, "muster-queues", document), true);
}

static bool set_queue(struct fixture *f, const char *version, const char *meta, const char *rest)
{
    return send(f,
                mst_arena_printf(&f->arena, "{apiVersion: %s, kind: Queue, metadata: {%s}, %s}",
                                 version, meta, rest),
                true);
}

static const struct mst_team *team(const struct fixture *f, const char *name)
{
    const struct mst_team_tree *tree = mst_team_store_tree(f->store);
    const uint32_t t = mst_team_find(tree, mst_sym_of_text(f->syms, name));
    return t == MST_TEAM_NONE ? NULL : &tree->teams.v[t];
}

static uint32_t resource(const struct fixture *f, const char *name)
{
    const uint32_t r =
        mst_team_resource_find(mst_team_store_tree(f->store), mst_sym_of_text(f->syms, name));
    mst_assert(r != MST_TEAM_NONE);
    return r;
}

static struct mst_team_amounts amounts(const struct fixture *f, const char *name, const char *of)
{
    return team(f, name)->amounts[resource(f, of)];
}

static bool is_guaranteed(const struct fixture *f, const char *name)
{
    return mst_team_store_tree(f->store)->resources.v[resource(f, name)].guaranteed;
}

/* The warnings that are due, a line each. */
static struct mst_str warnings(struct fixture *f)
{
    struct mst_str all = MST_STR("");
    struct mst_team_warning w;
    while (mst_team_store_next_warning(f->store, &w))
        all = mst_arena_printf(&f->arena, "%s%s: %.*s\n", all.p, w.reason, MST_ARG(w.note));
    return all;
}

static void test_teams_document(struct mst_test *t)
{
    struct fixture f = fixture_of(MST_TEAMS_CONFIG_MAP);
    set_document(&f, "[{name: z, parent: p, guarantee: {" GPU ": 8}, minRuntime: 0s, weight: 0.5},"
                     " {name: p, limit: {" GPU ": 12, cpu: 1.5}, minRuntime: 1m, closed: true},"
                     " {name: a, parent: p, guarantee: {" GPU ": 8}, unlent: {" GPU ": 2}},"
                     " {name: b, limit: {deviceclass/gpu.example.com: 4, memory: 1Ki},"
                     "  reclaimable: false, priority: -3}]");
    const struct mst_team_tree *tree = mst_team_store_tree(f.store);
    static const char *const order[] = { "", "b", "default", "p", "a", "z" };
    t_int(t, tree->teams.n, MST_COUNT(order));
    for (uint32_t i = 0; i < tree->teams.n; i++)
        t_str(t, mst_sym_str(f.syms, tree->teams.v[i].name), order[i]);
    t_ok(t, team(&f, "default")->implicit && !team(&f, "p")->leaf && team(&f, "p")->end == 6);
    t_int(t, amounts(&f, "p", GPU).guarantee, 12); /* the sum, within the limit */
    t_int(t, amounts(&f, "p", "cpu").limit, 1500);
    t_int(t, amounts(&f, "a", GPU).limit, MST_TEAM_UNLIMITED);
    t_int(t, amounts(&f, "a", GPU).unlent, 2);
    t_int(t, amounts(&f, "z", GPU).weight, 500);
    t_int(t, amounts(&f, "b", "memory").limit, 1024);
    t_int(t, team(&f, "a")->min_runtime_ns, 60 * MST_NS_PER_S);
    t_int(t, team(&f, "z")->min_runtime_ns, 0);
    t_ok(t, team(&f, "a")->closed && !team(&f, "b")->closed);
    t_ok(t, team(&f, "a")->reclaimable && !team(&f, "b")->reclaimable);
    t_int(t, team(&f, "b")->priority, -3);
    t_ok(t, is_guaranteed(&f, GPU) && !is_guaranteed(&f, "cpu"));
    const uint32_t class = resource(&f, "deviceclass/gpu.example.com");
    t_str(t, mst_sym_str(f.syms, tree->resources.v[class].device_class), "gpu.example.com");
    fixture_done(&f);
}

static void test_teams_document_errors(struct mst_test *t)
{
    static const struct {
        const char *text, *error;
    } cases[] = {
        { "", "1: the document is empty; write [] for no queues" },
        { "queues: []", "1: expected a list of queues, each as \"- name: vision\", got object" },
        { "[]\n---\n[]", "3: expected one list of queues, got several documents" },
        { "- a", "1: expected a queue such as {name: vision}, got string" },
        { "- {}", "1: name: required" },
        { "- name: a\n  name: b", "2: duplicate key \"name\"" },
        { "- name: a\n- name: a", "2: queue \"a\": name: already used in line 1" },
        { "- name: a\n  parent: b", "2: queue \"a\": parent: \"b\" is not a queue" },
        { "- {name: a, parent: default}", "1: queue \"a\": parent: \"default\" is not a queue" },
        { "- {name: a, parent: a}", "1: queue \"a\": parent: \"a\" closes a cycle" },
        { "- {name: a, parent: b}\n- {name: b, parent: a}",
          "2: queue \"b\": parent: \"a\" closes a cycle" },
        { "- name: a\n  limits: {}",
          "2: queue \"a\": unknown field \"limits\"; did you mean \"limit\"?" },
        { "- name: a\n  limit: {cpu: 1}\n  guarantee: {cpu: 2}",
          "3: queue \"a\": guarantee[\"cpu\"]: 2 is above the limit of 1" },
        { "- {name: a, unlent: {cpu: 2}}",
          "1: queue \"a\": unlent[\"cpu\"]: 2 is above the guarantee" },
        { "- {name: a, limit: {gpu: 2}}",
          "1: queue \"a\": limit[\"gpu\"]: unknown resource; " MST_TEAM_RESOURCES },
        { "- {name: a, limit: {cpu: -1}}",
          "1: queue \"a\": limit[\"cpu\"]: expected 0 or more, got \"-1\"" },
        { "- {name: a, limit: {a.b/c: 0.5}}",
          "1: queue \"a\": limit[\"a.b/c\"]: expected a whole number, got \"0.5\"" },
        { "- {name: a, limit: {cpu: }}",
          "1: queue \"a\": limit[\"cpu\"]: expected a quantity such as 8 or 64Gi, got null" },
        { "- {name: a, minRuntime: 5}",
          "1: queue \"a\": minRuntime: expected a duration such as 10m, got \"5\"" },
        { "- {name: a, namespaces: [\"t\\e*\"]}",
          "1: queue \"a\": namespaces: expected a namespace's name or \"*\", got \"t\\x1b*\"" },
    };
    struct mst_syms *syms = mst_syms_new();
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        MST_AUTO(mst_diags) diags = { 0 };
        t_case(t, cases[i].text);
        t_ok(t, !mst_team_document_read(syms, mst_str_of(cases[i].text), &diags));
        t_int(t, diags.list.n, 1);
        if (diags.list.n)
            t_str(t,
                  mst_arena_printf(&diags.arena, "%u: %.*s", diags.list.v[0].line,
                                   MST_ARG(diags.list.v[0].text)),
                  cases[i].error);
    }
    mst_syms_free(syms);
}

static void test_teams_depth_is_limited(struct mst_test *t)
{
    struct mst_syms *syms = mst_syms_new();
    MST_AUTO(mst_buf) text = { 0 };
    mst_buf_text(&text, "- name: q1\n");
    for (int depth = 2; depth <= MST_TEAM_DEPTH_MAX + 1; depth++) {
        MST_AUTO(mst_diags) diags = { 0 };
        mst_buf_printf(&text, "- {name: q%d, parent: q%d}\n", depth, depth - 1);
        struct mst_team_tree *tree = mst_team_document_read(syms, mst_buf_span(&text), &diags);
        t_bool(t, tree != NULL, depth <= MST_TEAM_DEPTH_MAX);
        mst_team_tree_free(tree);
    }
    mst_syms_free(syms);
}

static void test_teams_last_valid_document_stays(struct mst_test *t)
{
    struct fixture f = fixture_of(MST_TEAMS_CONFIG_MAP);
    t_ok(t, !send(&f, config_map(&f, "other", "[]"), true));
    t_ok(t, !send(&f, config_map(&f, "muster-queue-usage", "[]"), true));
    t_ok(t, !mst_team_store_tree(f.store) && mst_team_store_error(f.store).n);
    t_ok(t, set_document(&f, "[{}]"));
    t_ok(t, !mst_team_store_tree(f.store));
    t_str(t, warnings(&f),
          "InvalidQueue: jobs are held, because the ConfigMap muster-queues is invalid: line 1 of "
          "queues.yaml: name: required\n");
    t_ok(t, set_document(&f, "[{name: a}]"));
    t_ok(t, !set_document(&f, "[{name: a}]"));
    t_ok(t, set_document(&f, "[{}, 1]")); /* before anybody has asked for the tree */
    t_ok(t, team(&f, "a") && mst_team_store_error(f.store).n);
    t_str(t, warnings(&f),
          "InvalidQueue: the last valid queues stay in force, because the ConfigMap muster-queues "
          "is invalid: line 1 of queues.yaml: name: required (and 1 more)\n");
    t_str(t, warnings(&f), "");
    t_ok(t, send(&f, config_map(&f, "muster-queues", ""), false));
    t_ok(t, team(&f, "a") && mst_team_store_error(f.store).n);
    t_int(t, mst_team_store_generation(f.store), 1);
    t_ok(t, set_document(&f, "[]"));
    t_ok(t, !team(&f, "a") && !mst_team_store_error(f.store).p);
    t_int(t, mst_team_store_generation(f.store), 2);
    fixture_done(&f);
}

static bool set_copy(struct fixture *f, const char *document)
{
    return send(f,
                mst_arena_printf(&f->arena,
                                 "{apiVersion: v1, kind: ConfigMap, metadata: {name: "
                                 "muster-queue-usage}, data: {last-valid.yaml: '%s'}}",
                                 document),
                true);
}

static void test_teams_stored_copy_replaces_an_invalid_document(struct mst_test *t)
{
    for (int copy_first = 0; copy_first < 2; copy_first++) {
        struct fixture f = fixture_of(MST_TEAMS_CONFIG_MAP);
        if (copy_first)
            t_ok(t, !set_copy(&f, "[{name: old}]") && !mst_team_store_tree(f.store));
        t_ok(t, set_document(&f, "[{}]"));
        if (!copy_first) {
            t_ok(t, set_copy(&f, "[{}]") && !mst_team_store_tree(f.store));
            t_ok(t, set_copy(&f, "[{name: old}]"));
        }
        t_ok(t, team(&f, "old") && mst_team_store_error(f.store).n);
        t_str(t, warnings(&f),
              "InvalidQueue: the last valid queues stay in force, because the ConfigMap "
              "muster-queues is invalid: line 1 of queues.yaml: name: required\n");
        t_ok(t, set_document(&f, "[{name: new}]"));
        t_ok(t, !set_copy(&f, "[{name: old}]") && set_document(&f, "[1]"));
        t_ok(t, team(&f, "new") && !team(&f, "old"));
        t_ok(t, mst_str_is(mst_team_store_copy(f.store), "[{name: new}]"));
        fixture_done(&f);
    }
}

#define TYPO_FAULT                                                                                 \
    ", because the ConfigMap muster-queues is invalid: line 1 of queues.yaml: queue \"a\": "       \
    "limit[\"nvidia.com/gpus\"]: unknown resource; did you mean \"nvidia.com/gpu\"?\n"

static void test_teams_mistyped_resource_keeps_the_last_valid_queues(struct mst_test *t)
{
    static const char typo[] = "[{name: a, limit: {nvidia.com/gpus: 8}}, {name: b}]";
    /* A release that accepted the typo has written the second copy, and none for the third. */
    static const char *const copies[] = { "[{name: a}]", typo, "" };
    for (int run = 0; run < 6; run++) {
        struct fixture f = fixture_of(MST_TEAMS_CONFIG_MAP);
        const bool copy_first = run & 1, upgraded = run >= 2;
        if (copy_first)
            (void)set_copy(&f, copies[run / 2]);
        t_ok(t, set_document(&f, typo) && team(&f, "a"));
        if (!copy_first)
            (void)set_copy(&f, copies[run / 2]);
        t_ok(t, team(&f, "a") && !team(&f, "b") == !upgraded);
        t_str(t, warnings(&f),
              upgraded ? "InvalidQueue: the queues apply without a mistyped amount" TYPO_FAULT
                       : "InvalidQueue: the last valid queues stay in force" TYPO_FAULT);
        t_ok(t, mst_str_is(mst_team_store_copy(f.store), upgraded ? typo : copies[0]));
        t_ok(t, set_document(&f, "[{name: c, limit: {nvidia.com/gpu: 8}}]"));
        t_ok(t, team(&f, "c") && !mst_team_store_error(f.store).p);
        t_ok(t, set_document(&f, typo) && team(&f, "c") && !team(&f, "a"));
        fixture_done(&f);
    }
}

struct access_case {
    const char *ns, *named, *label, *leaf;
    mst_team_hold hold;
};

static void check_access(struct mst_test *t, struct fixture *f, const struct access_case *cases,
                         size_t count)
{
    const struct mst_team_tree *tree = mst_team_store_tree(f->store);
    for (const struct access_case *c = cases; c < cases + count; c++) {
        t_case(
            t,
            mst_arena_printf(&f->arena, "%s names '%s', label '%s'", c->ns, c->named, c->label).p);
        const struct mst_team_choice choice =
            mst_team_choose(tree, (struct mst_team_request){ mst_sym_of_text(f->syms, c->ns),
                                                             mst_sym_of_text(f->syms, c->named),
                                                             mst_sym_of_text(f->syms, c->label) });
        t_str(t, mst_sym_str(f->syms, tree->teams.v[choice.leaf].name), c->leaf);
        t_int(t, choice.hold, c->hold);
    }
}

static void test_teams_access(struct mst_test *t)
{
    static const struct access_case cases[] = {
        { "cv", "", "", "vision", MST_TEAM_ADMITTED },
        { "cv", "spare", "", "spare", MST_TEAM_ADMITTED },
        { "cv", "speech", "", "vision", MST_TEAM_FORBIDDEN },
        { "cv", "gone", "", "vision", MST_TEAM_MISSING },
        { "cv", "lab", "", "vision", MST_TEAM_NOT_LEAF },
        /* A team cannot leave its limit for the unlimited leaf. */
        { "cv", "default", "", "vision", MST_TEAM_ADMITTED },
        { "cv", "default-queue", "", "vision", MST_TEAM_ADMITTED },
        { "x", "default", "speech", "speech", MST_TEAM_ADMITTED },
        { "x", "default", "gone", "default", MST_TEAM_MISSING },
        { "both", "default", "", "l1", MST_TEAM_AMBIGUOUS },
        { "both", "l2", "", "l2", MST_TEAM_ADMITTED },
        { "both", "", "l2", "l2", MST_TEAM_ADMITTED },
        { "x", "", "", "default", MST_TEAM_ADMITTED },
        { "x", "default", "", "default", MST_TEAM_ADMITTED },
        { "x", "vision", "", "default", MST_TEAM_FORBIDDEN },
        { "x", "", "shut", "shut", MST_TEAM_CLOSED },
    };
    static const struct access_case restricted[] = {
        { "x", "", "", "default", MST_TEAM_FORBIDDEN },
        { "x", "default", "", "default", MST_TEAM_FORBIDDEN },
        { "ops", "", "", "default", MST_TEAM_ADMITTED },
    };
    struct fixture f = fixture_of(MST_TEAMS_CONFIG_MAP);
    set_document(&f, "[{name: vision, namespaces: [cv, cv]}, {name: speech},"
                     " {name: spare, namespaces: [\"*\"]}, {name: shut, closed: true},"
                     " {name: lab, namespaces: [both]}, {name: l1, parent: lab},"
                     " {name: l2, parent: lab}]");
    check_access(t, &f, cases, MST_COUNT(cases));
    set_document(&f, "[{name: default, namespaces: [ops]}]");
    check_access(t, &f, restricted, MST_COUNT(restricted));
    fixture_done(&f);
}

#define VOLCANO "scheduling.volcano.sh/v1beta1"

static void test_teams_volcano(struct mst_test *t)
{
    static const char spec[] =
        "spec: {parent: root, weight: 3, reclaimable: false, deserved: {cpu: 4, " GPU ": 8}, "
        "guarantee: {resource: {cpu: 6}}, dequeueStrategy: fifo, "
        "capability: {cpu: 0, " GPU ": 4, cores.deviceclass/x: 1}}";
    static const struct access_case cases[] = {
        { "x", "a", "", "a", MST_TEAM_ADMITTED },
        { "x", "own", "", "default", MST_TEAM_FORBIDDEN },
        { "nlp", "default", "", "own", MST_TEAM_CLOSED },
        { "x", "child", "", "child", MST_TEAM_INVALID },
    };
    struct fixture f = fixture_of(MST_TEAMS_VOLCANO);
    t_ok(t, !set_document(&f, "[]") && !mst_team_store_tree(f.store));
    set_queue(&f, VOLCANO, "name: root", "spec: {deserved: {cpu: 1}}");
    set_queue(&f, VOLCANO, "name: default", "status: {state: Open}");
    set_queue(&f, VOLCANO, "name: a", spec);
    set_queue(&f, VOLCANO, "name: own, annotations: {scheduling.muster/namespaces: 'cv, nlp'}",
              "status: {state: Closing}");
    set_queue(&f, VOLCANO, "name: child", "spec: {parent: lost}");
    set_queue(&f, VOLCANO, "name: lost", "spec: {parent: gone}");
    t_ok(t, !team(&f, "root") && !team(&f, "default")->implicit && !team(&f, "a")->reclaimable);
    const struct mst_team_amounts cpu = amounts(&f, "a", "cpu");
    t_ok(t, cpu.guarantee == 6000 && cpu.unlent == 6000 && cpu.limit == MST_TEAM_UNLIMITED);
    t_int(t, cpu.weight, 3000);
    t_int(t, amounts(&f, "a", GPU).guarantee, 4);
    t_str(t, warnings(&f),
          "QueuePartlySupported: queue \"a\": ignored: spec.capability[\"cores.deviceclass/x\"], "
          "spec.dequeueStrategy\n"
          "InvalidQueue: queue \"lost\": parent: \"gone\" is not a queue; its jobs are held\n");
    t_ok(t, !set_queue(&f, VOLCANO, "name: default", "status: {state: Open, allocated: {cpu: 1}}"));
    t_int(t, mst_team_store_generation(f.store), 1);
    check_access(t, &f, cases, MST_COUNT(cases));
    set_queue(&f, VOLCANO, "name: gone", "spec: {parent: default}");
    t_ok(t, !team(&f, "child")->invalid.p && team(&f, "(default)")->implicit);
    t_str(t, warnings(&f), "");
    fixture_done(&f);
}

static void test_teams_kai(struct mst_test *t)
{
    struct fixture f = fixture_of(MST_TEAMS_KAI);
    set_queue(&f, "scheduling.run.ai/v2", "name: p",
              "spec: {resources: {cpu: {quota: 500, limit: 2000}}}");
    set_queue(&f, "scheduling.run.ai/v2", "name: a",
              "spec: {parentQueue: p, reclaimMinRuntime: 1m, preemptMinRuntime: 30s, resources: {"
              "gpu: {quota: 2.5, limit: -1, overQuotaWeight: 2}, cpu: {quota: -1, limit: -1}, "
              "memory: {quota: 5, limit: 7}}}");
    const struct mst_team_amounts gpu = amounts(&f, "a", GPU);
    t_ok(t, gpu.guarantee == 2 && gpu.limit == MST_TEAM_UNLIMITED && gpu.weight == 2000);
    t_int(t, amounts(&f, "a", "memory").limit, 7000000);
    t_int(t, amounts(&f, "a", "memory").weight, 0);
    t_int(t, amounts(&f, "p", "cpu").limit, 2000);
    t_int(t, amounts(&f, "p", GPU).limit, 0);
    t_ok(t, is_guaranteed(&f, GPU) && !is_guaranteed(&f, "cpu"));
    t_int(t, team(&f, "a")->priority, 100);
    t_int(t, team(&f, "a")->min_runtime_ns, 60 * MST_NS_PER_S);
    fixture_done(&f);
}

MST_TEST_MAIN(T(test_teams_document), T(test_teams_document_errors), T(test_teams_depth_is_limited),
              T(test_teams_last_valid_document_stays),
              T(test_teams_stored_copy_replaces_an_invalid_document),
              T(test_teams_mistyped_resource_keeps_the_last_valid_queues), T(test_teams_access),
              T(test_teams_volcano), T(test_teams_kai))
