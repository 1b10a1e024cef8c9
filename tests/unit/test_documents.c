/* Reading through a small window gives what parsing the whole text gives. */
#include "codec/documents.h"

#include "codec/json.h"
#include "codec/packed.h"
#include "random_json.h"
#include "tap.h"

enum { SMALL_WINDOW = 600, PIECE_BYTES = 7, ITEM_COUNT = 60 };

struct result {
    struct mst_str input;
    size_t read, read_at_first;
    uint32_t count;
    struct mst_buf log;
    struct mst_diags diags;
};

static void result_done(struct result *r)
{
    mst_buf_done(&r->log);
    mst_diags_done(&r->diags);
}

static bool read_piece(void *ctx, struct mst_buf *out)
{
    struct result *r = ctx;
    const size_t n = MST_MIN(r->input.n - r->read, (size_t)PIECE_BYTES);
    mst_buf_add(out, r->input.p + r->read, n);
    r->read += n;
    return n > 0;
}

static bool log_document(void *ctx, const struct mst_document *d)
{
    struct result *r = ctx;
    if (!r->count++)
        r->read_at_first = r->read;
    mst_buf_printf(&r->log, "%u:%u ", d->value->line, d->item_i);
    mst_buf_str(&r->log, d->kind);
    mst_jw_value(&(struct mst_json_writer){ .out = &r->log }, d->value);
    mst_buf_char(&r->log, '\n');
    return true;
}

static struct result read_text(struct mst_str text, bool json, size_t window_bytes)
{
    struct result r = { .input = text };
    const struct mst_documents_options options = { read_piece, log_document, &r,
                                                   json,       window_bytes, NULL };
    mst_documents_read(&options, &r.diags);
    return r;
}

static void test_documents_forms(struct mst_test *t)
{
    const struct {
        const char *name;
        struct mst_str text;
        const char *want;
    } cases[] = {
        { "JSON stream", MST_STR("{\"a\":1}{\"a\":2}\n{\"a\":3}\n---\na: 4"),
          "1:0 {\"a\":1}\n1:0 {\"a\":2}\n2:0 {\"a\":3}\n4:0 {\"a\":4}\n" },
        { "flow YAML", MST_STR("{\"a\": b}"), "1:0 {\"a\":\"b\"}\n" },
        { "two marks", MST_STR("\xEF\xBB\xBF{\"a\":1}\n\xEF\xBB\xBF{\"a\":2}"),
          "1:0 {\"a\":1}\n2:0 {\"a\":2}\n" },
        { "pair across reads", MST_STR("\xFF\xFEx\0\x3D\xD8\x00\xDE"),
          "1:0 \"x\xF0\x9F\x98\x80\"\n" },
        { "big endian", MST_STR("\xFE\xFF\0x\0\xE9"), "1:0 \"x\xC3\xA9\"\n" },
        { "lone surrogate, odd length", MST_STR("\xFF\xFE\x3D\xD8x\0y"),
          "1:0 \"\xEF\xBF\xBDx\xEF\xBF\xBD\"\n" },
        { "only a mark", MST_STR("\xFF\xFE"), "" },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        t_case(t, cases[i].name);
        MST_AUTO(result) r = read_text(cases[i].text, false, 0);
        t_str(t, mst_buf_span(&r.log), cases[i].want);
        t_int(t, r.diags.list.n, 0);
    }
}

static void test_documents_items_get_their_type(struct mst_test *t)
{
    const struct {
        const char *name, *item, *want;
    } cases[] = {
        { "neither", "{a: [1]}",
          "1:0 Job{\"apiVersion\":\"batch/v1\",\"kind\":\"Job\",\"a\":[1]}\n" },
        { "only a kind", "{kind: CronJob}",
          "1:0 CronJob{\"apiVersion\":\"batch/v1\",\"kind\":\"CronJob\"}\n" },
        { "only a version", "{apiVersion: x/v1}",
          "1:0 Job{\"kind\":\"Job\",\"apiVersion\":\"x/v1\"}\n" },
        { "both", "{a: 1, kind: Pod, apiVersion: v1}",
          "1:0 Pod{\"a\":1,\"kind\":\"Pod\",\"apiVersion\":\"v1\"}\n" },
        { "both empty", "{kind: '', a: 1, apiVersion: null}",
          "1:0 Job{\"apiVersion\":\"batch/v1\",\"kind\":\"Job\",\"a\":1}\n" },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        t_case(t, cases[i].name);
        MST_AUTO(mst_buf) text = { 0 };
        mst_buf_printf(&text, "{items: [%s], kind: JobList, apiVersion: batch/v1}", cases[i].item);
        MST_AUTO(result) r = read_text(mst_buf_span(&text), false, 0);
        t_str(t, mst_buf_span(&r.log), cases[i].want);
    }
}

#define JSON_POD "{\"kind\":\"Pod\",\"apiVersion\":\"v1\",\"s\":\"]},{\\\"\"}"
#define YAML_POD "- kind: Pod\n  apiVersion: v1\n  s: |\n    - x\n\n    items:\n"

static const struct list {
    const char *name, *head, *item, *tail;
    bool splits;
} lists[] = {
    { "kubectl JSON", "{\n\"apiVersion\":\"v1\",\n\"items\": [\n", JSON_POD ",\n",
      JSON_POD "\n],\"kind\":\"List\"}\n" JSON_POD, true },
    { "server JSON", "{\"kind\":\"PodList\",\"apiVersion\":\"v1\",\"items\":[",
      "{\"metadata\":{\"items\":[]}},", "{}]}", true },
    { "type known last", "{\"apiVersion\":\"v1\",\"items\":[", "{\"metadata\":{\"items\":[]}},",
      "{}],\"kind\":\"PodList\"}", false },
    { "kubectl YAML", "# dump\n---\napiVersion: v1\nitems:\n", YAML_POD, "kind: List\n---\na: 1\n",
      true },
    { "CR", "# c\rkind: List\ritems:\r", "- kind: Pod\r  apiVersion: v1\r", "", true },
    { "indented CRLF", "kind: List\r\nitems:\r\n",
      "  -\r\n    kind: Pod\r\n# c\r\n    apiVersion: v1\r\n", "", true },
    { "anchor", "kind: List\nitems:\n- &p " JSON_POD "\n", YAML_POD, "- *p\n", false },
    { "dash in quotes", "kind: List\nitems:\n", "- kind: Pod\n  apiVersion: v1\n  s: 'a\n- b'\n",
      "", false },
};

static struct mst_buf list_text(const struct list *list)
{
    struct mst_buf text = { 0 };
    mst_buf_text(&text, list->head);
    for (uint32_t i = 0; i < ITEM_COUNT; i++)
        mst_buf_text(&text, list->item);
    mst_buf_text(&text, list->tail);
    return text;
}

static void test_documents_split_equals_whole(struct mst_test *t)
{
    for (size_t i = 0; i < MST_COUNT(lists); i++) {
        t_case(t, lists[i].name);
        MST_AUTO(mst_buf) text = list_text(&lists[i]);
        MST_AUTO(result) whole = read_text(mst_buf_span(&text), false, 0);
        MST_AUTO(result) split = read_text(mst_buf_span(&text), false, SMALL_WINDOW);
        mst_buf_char(&whole.log, 0);
        t_str(t, mst_buf_span(&split.log), whole.log.p);
        t_int(t, split.diags.list.n, 0);
        t_ok(t, split.count >= ITEM_COUNT);
        t_bool(t, split.read_at_first < text.n, lists[i].splits);
    }
}

static void test_documents_damage_is_found_either_way(struct mst_test *t)
{
    for (uint32_t seed = 0; seed < 2000; seed++) {
        struct mst_rng rng;
        mst_rng_init(&rng, seed);
        MST_AUTO(mst_buf) text = list_text(&lists[seed % MST_COUNT(lists)]);
        const bool json = text.p[0] == '{';
        random_mutation(&rng, &text);
        MST_AUTO(result) whole = read_text(mst_buf_span(&text), json, 0);
        MST_AUTO(result) split = read_text(mst_buf_span(&text), json, SMALL_WINDOW);
        t_int(t, split.diags.error_count, whole.diags.error_count);
        if (whole.diags.error_count && split.diags.error_count)
            t_int(t, split.diags.list.v[split.diags.list.n - 1].line,
                  whole.diags.list.v[whole.diags.list.n - 1].line);
        else if (whole.count >= ITEM_COUNT / 2)
            t_ok(t, mst_str_eq(mst_buf_span(&split.log), mst_buf_span(&whole.log)));
    }
}

static void test_packed_round_trip(struct mst_test *t)
{
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_syms *texts = mst_syms_new();
    struct mst_rng rng;
    mst_rng_init(&rng, 1);
    for (uint32_t i = 0; i < 500; i++) {
        MST_AUTO(mst_buf) text = { 0 };
        MST_AUTO(mst_buf) want = { 0 };
        MST_AUTO(mst_buf) got = { 0 };
        const struct mst_value *value = NULL;
        mst_buf_text(&text, "{\"v\":");
        random_value(&rng, &text, 3, false);
        mst_buf_char(&text, '}');
        mst_assert(!mst_json_parse(mst_buf_span(&text), NULL, &arena, NULL, &value, NULL));
        mst_jw_value(&(struct mst_json_writer){ .out = &want }, value);
        const struct mst_value *packed = mst_value_pack(value, texts, &arena);
        memset(text.p, 0, text.n);
        mst_jw_value(&(struct mst_json_writer){ .out = &got }, mst_value_unpack(packed, &arena));
        t_ok(t, mst_str_eq(mst_buf_span(&got), mst_buf_span(&want)));
    }
    mst_syms_free(texts);
}

MST_TEST_MAIN(T(test_documents_forms), T(test_documents_items_get_their_type),
              T(test_documents_split_equals_whole), T(test_documents_damage_is_found_either_way),
              T(test_packed_round_trip))
