/* The ConfigMaps with the answers for `jobs`: every field, damage behind the checksum, and size. */
#include "inspect/published.h"

#include "codec/doc.h"
#include "tap.h"

enum { NOW = 1780272000 };

/* Version 1 must keep reading so. */
#define EVERY_FIELD                                                                                \
    "{\"schedulerNamespace\":\"s\",\"userLabel\":\"u\",\"namespaces\":{\"a\":[{\"job\":\"job/j\"," \
    "\"owner\":\"1\",\"pods\":\"2\",\"state\":\"Partial\",\"nodeFault\":true,\"running\":3,"       \
    "\"started\":4,\"held\":7,\"asked\":6,\"leaving\":5,\"team\":\"t\",\"place\":8,\"of\":9,"      \
    "\"cause\":\"a \\\"tab\\\"\\t\\n\",\"start\":10,\"basis\":\"ages\",\"note\":\"n\","            \
    "\"judged\":13,\"exposed\":12,\"exposure\":\"inherited\",\"borrows\":true,"                    \
    "\"protectedUntil\":14,\"untilExpiry\":true,\"passedLimitNs\":15,\"evicted\":11,"              \
    "\"evictedAt\":16,\"move\":true,\"byNamespace\":\"b\",\"byJob\":\"job/k\"}]}}"

static void test_published_has_every_field(struct mst_test *t)
{
    MST_AUTO(mst_published) read = { 0 };
    MST_AUTO(mst_buf) patch = { 0 };
    const struct mst_value *root;
    t_int(t, mst_published_parse(MST_STR(EVERY_FIELD), MST_STR("a"), &read), MST_PUBLISHED_USABLE);
    struct mst_published_job *job = mst_map_get_ptr(&read.jobs, MST_STR("job/j"));
    t_str(t, job->prospect.cause, "a \"tab\"\t\n");
    t_int(t, job->risk.hazards.exposure.kind, MST_EXPOSED_INHERITED);
    t_int(t, job->risk.hazards.exposure.until_ns, 14 * MST_NS_PER_S);
    const struct mst_publication all = { .at_s = NOW,
                                         .scheduler_ns = read.scheduler_ns,
                                         .user_label = read.user_label,
                                         .jobs = { job, 1 } };
    mst_publication_write(&all, mst_published_map_of(MST_STR("a")), &patch);
    t_int(t, mst_json_parse(mst_buf_span(&patch), NULL, &read.arena, NULL, &root, NULL), MST_OK);
    t_str(t, mst_value_text(root, "data.answers"), EVERY_FIELD);
}

#define JOB(more) "{\"job\":\"j\",\"owner\":\"1\",\"pods\":\"2\",\"state\":\"Running\"" more "}"
#define IN_A(jobs) "{\"namespaces\":{\"a\":" jobs "}}"

static void test_published_rejects_what_makes_no_sense(struct mst_test *t)
{
    static const struct {
        const char *text;
        mst_published_state state;
    } cases[] = {
        { IN_A("[" JOB(",\"later\":[1]") "]"), MST_PUBLISHED_USABLE },
        { "{\"namespaces\":{\"b\":7}}", MST_PUBLISHED_USABLE },
        { "{\"small\":true,\"namespaces\":{}}", MST_PUBLISHED_NEEDLESS },
        { IN_A("null"), MST_PUBLISHED_TOO_LARGE },
        { "[]", MST_PUBLISHED_DAMAGED },
        { "{\"namespaces\":[]}", MST_PUBLISHED_DAMAGED },
        { IN_A("{}"), MST_PUBLISHED_DAMAGED },
        { IN_A("[7]"), MST_PUBLISHED_DAMAGED },
        { IN_A("[" JOB("") "," JOB("") "]"), MST_PUBLISHED_DAMAGED },
        { IN_A("[" JOB(",\"state\":\"Asleep\"") "]"), MST_PUBLISHED_DAMAGED },
        { IN_A("[" JOB(",\"basis\":\"luck\"") "]"), MST_PUBLISHED_DAMAGED },
        { IN_A("[" JOB(",\"exposure\":\"luck\"") "]"), MST_PUBLISHED_DAMAGED },
        { IN_A("[" JOB(",\"place\":-1") "]"), MST_PUBLISHED_DAMAGED },
        { IN_A("[" JOB(",\"place\":\"1\"") "]"), MST_PUBLISHED_DAMAGED },
        { IN_A("[" JOB(",\"start\":9223372036854775807") "]"), MST_PUBLISHED_DAMAGED },
        { IN_A("[" JOB(",\"evicted\":1") "]"), MST_PUBLISHED_DAMAGED },
        { IN_A("[" JOB(",\"team\":1") "]"), MST_PUBLISHED_DAMAGED },
        { IN_A("[" JOB(",\"move\":1") "]"), MST_PUBLISHED_DAMAGED },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        MST_AUTO(mst_published) read = { 0 };
        t_case(t, cases[i].text);
        t_int(t, mst_published_parse(mst_str_of(cases[i].text), MST_STR("a"), &read),
              cases[i].state);
    }
}

static void test_published_leaves_out_only_the_namespace_that_floods(struct mst_test *t)
{
    enum { FLOOD = 20000, CONFIG_MAP_BYTES = 1 << 20 };
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_buf) patch = { 0 };
    MST_AUTO(mst_published) quiet = { 0 };
    MST_AUTO(mst_published) loud = { 0 };
    struct mst_publication all = { .at_s = NOW };
    t_int(t, mst_published_map_of(MST_STR("a")), mst_published_map_of(MST_STR("b")));
    all.jobs.v = MST_NEW_N(&arena, struct mst_published_job, FLOOD + 1);
    for (; all.jobs.n <= FLOOD; all.jobs.n++)
        all.jobs.v[all.jobs.n] =
            (struct mst_published_job){ .ns = mst_str_of(all.jobs.n < FLOOD ? "a" : "b"),
                                        .job = mst_arena_printf(&arena, "job/%u", all.jobs.n),
                                        .owner = MST_STR("1"),
                                        .pods = MST_STR("2") };
    mst_publication_write(&all, mst_published_map_of(MST_STR("a")), &patch);
    t_ok(t, patch.n < CONFIG_MAP_BYTES);
    mst_published_read(mst_buf_span(&patch), MST_STR("a"), NOW, &loud);
    mst_published_read(mst_buf_span(&patch), MST_STR("b"), NOW, &quiet);
    t_int(t, loud.state, MST_PUBLISHED_TOO_LARGE);
    t_int(t, quiet.state, MST_PUBLISHED_USABLE);
    t_int(t, mst_map_count(&quiet.jobs), 1);
}

#define EVERY_ROW_FIELD                                                                            \
    "{\"rows\":true,\"namespaces\":{\"a\":[" JOB(                                                  \
        ",\"running\":1,\"started\":2,\"user\":\"u\",\"grouped\":true,\"jobPriority\":-3,"         \
        "\"waiting\":4,\"waitsSince\":-5,\"ends\":6,\"nodes\":[\"m\",\"n\"],\"ownCause\":\"c\","   \
        "\"ownNote\":\"o\",\"lastEviction\":\"e\"") "]}}"

static void test_published_has_every_field_of_a_row(struct mst_test *t)
{
    MST_AUTO(mst_published) read = { 0 };
    MST_AUTO(mst_buf) patch = { 0 };
    const struct mst_value *root;
    t_int(t, mst_published_parse_all(MST_STR(EVERY_ROW_FIELD), &read), MST_PUBLISHED_USABLE);
    struct mst_published_job *job = mst_map_get_ptr(&read.jobs, MST_STR("a/j"));
    const struct mst_publication all = { .at_s = NOW, .has_rows = true, .jobs = { job, 1 } };
    mst_publication_write(&all, mst_published_map_of(MST_STR("a")), &patch);
    t_int(t, mst_json_parse(mst_buf_span(&patch), NULL, &read.arena, NULL, &root, NULL), MST_OK);
    t_str(t, mst_value_text(root, "data.answers"), EVERY_ROW_FIELD);
}

#define ROWS(more, namespaces) "{\"rows\":true" more ",\"namespaces\":{" namespaces "}}"

static void test_published_gives_all_rows_or_none(struct mst_test *t)
{
    static const struct {
        const char *text;
        mst_published_state state;
    } cases[] = {
        { ROWS("", "\"a\":[" JOB("") "],\"b\":[" JOB("") "]"), MST_PUBLISHED_USABLE },
        { IN_A("[" JOB("") "]"), MST_PUBLISHED_OTHER_VERSION },
        { "{\"rows\":false,\"namespaces\":{}}", MST_PUBLISHED_TOO_LARGE },
        { ROWS("", "\"a\":[],\"b\":null"), MST_PUBLISHED_TOO_LARGE },
        { "{\"rows\":1,\"namespaces\":{}}", MST_PUBLISHED_DAMAGED },
        { ROWS("", "\"a\":[],\"b\":7"), MST_PUBLISHED_DAMAGED },
        { ROWS("", "\"\":[]"), MST_PUBLISHED_DAMAGED },
        { ROWS("", "\"a\":[" JOB(",\"nodes\":[1]") "]"), MST_PUBLISHED_DAMAGED },
        { ROWS("", "\"a\":[" JOB(",\"nodes\":\"n\"") "]"), MST_PUBLISHED_DAMAGED },
        { ROWS("", "\"a\":[" JOB(",\"waiting\":-1") "]"), MST_PUBLISHED_DAMAGED },
        { ROWS(",\"teams\":{}", ""), MST_PUBLISHED_DAMAGED },
        { ROWS(",\"teams\":[7]", ""), MST_PUBLISHED_DAMAGED },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        MST_AUTO(mst_published) read = { 0 };
        t_case(t, cases[i].text);
        t_int(t, mst_published_parse_all(mst_str_of(cases[i].text), &read), cases[i].state);
    }
}

/* The answers fit only without their rows. */
static void test_published_leaves_out_the_rows_before_a_namespace(struct mst_test *t)
{
    enum { JOBS = 10000 };
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_buf) patch = { 0 };
    MST_AUTO(mst_published) one = { 0 };
    MST_AUTO(mst_published) every = { 0 };
    struct mst_publication all = { .at_s = NOW, .has_rows = true };
    all.jobs.v = MST_NEW_N(&arena, struct mst_published_job, JOBS);
    for (; all.jobs.n < JOBS; all.jobs.n++)
        all.jobs.v[all.jobs.n] =
            (struct mst_published_job){ .ns = MST_STR("a"),
                                        .job = mst_arena_printf(&arena, "job/%u", all.jobs.n),
                                        .owner = MST_STR("1"),
                                        .pods = MST_STR("2"),
                                        .row.user = mst_arena_printf(&arena, "%60s", "u") };
    mst_publication_write(&all, mst_published_map_of(MST_STR("a")), &patch);
    mst_published_read(mst_buf_span(&patch), MST_STR("a"), NOW, &one);
    mst_published_add(mst_buf_span(&patch), NOW, &every);
    t_int(t, mst_map_count(&one.jobs), JOBS);
    t_int(t, every.state, MST_PUBLISHED_TOO_LARGE);
}

MST_TEST_MAIN(T(test_published_has_every_field), T(test_published_rejects_what_makes_no_sense),
              T(test_published_leaves_out_only_the_namespace_that_floods),
              T(test_published_has_every_field_of_a_row), T(test_published_gives_all_rows_or_none),
              T(test_published_leaves_out_the_rows_before_a_namespace))
