/* Writes to ResourceClaims keep the bytes of others; a pod status that the server drops fails. */
#include "api/devices.h"
#include "codec/proto_writer.h"
#include "writer_helper.h"

#define PATH "/apis/resource.k8s.io/v1/namespaces/ns/resourceclaims/c"
#define IMMUTABLE "ResourceClaim \"c\" is invalid: spec: Invalid value: {}: field is immutable"
#define PARAMETERS "{\"b\": 1.0, \"a\": \"&\"}"
#define RESULTS "\"results\":[{\"request\":\"r\",\"driver\":\"d\",\"pool\":\"p\",\"device\":\"x\"}]"
#define CONSUMER "\"reservedFor\":[{\"uid\":\"new\"}]"
#define ALLOCATION(parameters)                                                                     \
    "{\"allocation\":{\"devices\":{" RESULTS ",\"config\":[" parameters "]}}," CONSUMER "}"
#define VERSION(number) "{\"metadata\":{\"resourceVersion\":\"" #number "\"}"

struct claim {
    const char *uid, *finalizers[3], *consumers[3];
    bool status_first;
};

static void put_status(const struct claim *c, struct mst_buf *out)
{
    const size_t status = mst_proto_begin(out, 3);
    mst_proto_put_str(out, 1, MST_STR(PARAMETERS));
    mst_proto_put_str(out, 77, MST_STR("a future field"));
    for (size_t i = 0; c->consumers[i]; i++) {
        const size_t consumer = mst_proto_begin(out, 2);
        mst_proto_put_str(out, 5, mst_str_of(c->consumers[i]));
        mst_proto_end(out, consumer);
    }
    mst_proto_end(out, status);
}

/* The writer moves the part that it changes to the end. */
static void encode(struct claim c, struct mst_buf *out)
{
    out->n = 0;
    mst_buf_add(out, "k8s", 4);
    mst_proto_put_str(out, 1, MST_STR("its type"));
    const size_t raw = mst_proto_begin(out, 2);
    mst_proto_put_str(out, 2, MST_STR(PARAMETERS));
    if (c.status_first)
        put_status(&c, out);
    const size_t metadata = mst_proto_begin(out, 1);
    mst_proto_put_str(out, 5, mst_str_of(c.uid ? c.uid : "u"));
    for (size_t i = 0; c.finalizers[i]; i++)
        mst_proto_put_str(out, 14, mst_str_of(c.finalizers[i]));
    mst_proto_end(out, metadata);
    if (!c.status_first)
        put_status(&c, out);
    mst_proto_end(out, raw);
}

static void start(struct rig *r, mst_kind kind, mst_write_op op, const char *body)
{
    rig_start(r, (struct mst_writer_options){ 0 });
    rig_want(r, (struct mst_effect){ .id = 1,
                                     .kind = MST_EFFECT_WRITE,
                                     .object_kind = kind,
                                     .name = MST_STR("c"),
                                     .uid = MST_STR("u"),
                                     .write = { .op = op, .json.body = mst_str_of(body) } });
}

static void serve(struct mst_test *t, struct rig *r, uint32_t i, struct claim stored)
{
    MST_AUTO(mst_buf) bytes = { 0 };
    struct mst_reply reply = rig_status(200, NULL);
    t_sent(t, r, i, "GET " PATH);
    t_text(t, r->client.sent.v[i]->spec.accept, MST_TYPE_PROTO);
    encode(stored, &bytes);
    reply.body = mst_buf_span(&bytes);
    rig_answer(r, i, &reply);
}

static bool sent_update(const struct rig *r, uint32_t i, const char *path, struct claim expected)
{
    MST_AUTO(mst_buf) bytes = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    encode(expected, &bytes);
    mst_buf_printf(&text, "PUT %s " MST_TYPE_PROTO " ", path);
    mst_buf_str(&text, mst_buf_span(&bytes));
    return mst_str_eq(mst_buf_span(&r->client.sent.v[i]->text), mst_buf_span(&text));
}

static void test_finalizer_is_added_by_an_update(struct mst_test *t)
{
    struct rig r;
    start(&r, MST_KIND_RESOURCE_CLAIM, MST_WRITE_ALLOCATE_CLAIM, ALLOCATION("{\"a\":1}"));
    rig_reply(&r, 0, 422, IMMUTABLE);
    serve(t, &r, 1, (struct claim){ 0 });
    rig_reply(&r, 2, 409, "modified");
    serve(t, &r, 3, (struct claim){ .finalizers = { "other" } });
    t_ok(t, sent_update(&r, 4, PATH,
                        (struct claim){ .finalizers = { "other", MST_CLAIM_FINALIZER },
                                        .status_first = true }));
    rig_body(&r, 4, VERSION(8) "}");
    t_has(t, &r, 5, "/status " MST_TYPE_STRATEGIC);
    t_has(t, &r, 5, "\"resourceVersion\":\"8\"");
    rig_body(&r, 5, VERSION(9) "}");
    t_answers(t, &r, "done 1\n");
    rig_stop(&r, t);
}

static void test_finalizer_is_removed_by_an_update(struct mst_test *t)
{
    struct rig r;
    start(&r, MST_KIND_RESOURCE_CLAIM, MST_WRITE_DELETE_CLAIM, "");
    rig_reply(&r, 0, 422, IMMUTABLE);
    serve(t, &r, 1, (struct claim){ .finalizers = { MST_CLAIM_FINALIZER, "other" } });
    t_ok(t, sent_update(&r, 2, PATH,
                        (struct claim){ .finalizers = { "other" }, .status_first = true }));
    rig_body(&r, 2, "{}");
    t_has(t, &r, 3, "DELETE " PATH);
    rig_stop(&r, t);
}

static void test_consumers_are_changed_by_an_update(struct mst_test *t)
{
    static const char *const refusals[] = { IMMUTABLE, "field cannot be modified once set",
                                            "requires resource=\"resourceclaims/driver\"" };
    for (size_t i = 0; i < MST_COUNT(refusals); i++) {
        struct rig r;
        start(&r, MST_KIND_RESOURCE_CLAIM, MST_WRITE_STATUS,
              "{\"reservedFor\":[{\"$patch\":\"delete\",\"uid\":\"old\"},{\"uid\":\"new\"}]}");
        rig_body(&r, 0, VERSION(8) "}");
        rig_reply(&r, 1, 422, refusals[i]);
        serve(t, &r, 2, (struct claim){ .consumers = { "old", "other" } });
        t_ok(t,
             sent_update(&r, 3, PATH "/status", (struct claim){ .consumers = { "other", "new" } }));
        rig_body(&r, 3, VERSION(9) "}");
        t_answers(t, &r, "done 1\n");
        rig_stop(&r, t);
    }
}

static void test_release_is_conditional(struct mst_test *t)
{
    static const char *const bodies[] = {
        "{\"allocation\":null,\"devices\":null}",
        "{\"reservedFor\":[{\"$patch\":\"delete\",\"uid\":\"old\"}]}"
    };
    for (size_t i = 0; i < MST_COUNT(bodies); i++) {
        struct rig r;
        start(&r, MST_KIND_RESOURCE_CLAIM, MST_WRITE_STATUS, bodies[i]);
        t_sent(t, &r, 0, "GET " PATH);
        rig_body(&r, 0, VERSION(8) "}");
        t_has(t, &r, 1, "\"resourceVersion\":\"8\"");
        rig_reply(&r, 1, 409, "modified");
        rig_body(&r, 2, VERSION(9) "}");
        t_has(t, &r, 3, "\"resourceVersion\":\"9\"");
        rig_body(&r, 3, VERSION(10) "}");
        t_answers(t, &r, "done 1\n");
        rig_stop(&r, t);
    }
}

static void test_release_without_permission_to_read(struct mst_test *t)
{
    struct rig r;
    start(&r, MST_KIND_RESOURCE_CLAIM, MST_WRITE_STATUS, "{\"allocation\":null}");
    rig_reply(&r, 0, 403, "forbidden");
    t_has(t, &r, 1, "{\"metadata\":{\"uid\":\"u\"},\"status\":{\"allocation\":null}}");
    rig_stop(&r, t);
}

static void test_update_is_refused(struct mst_test *t)
{
    for (int forbidden = 0; forbidden < 2; forbidden++) {
        struct rig r;
        start(&r, MST_KIND_RESOURCE_CLAIM, MST_WRITE_STATUS, "{" CONSUMER "}");
        rig_reply(&r, 0, 422, "invalid");
        serve(t, &r, 1, (struct claim){ 0 });
        rig_reply(&r, 2, forbidden ? 403 : 422, "no");
        t_answers(t, &r, "failed 1: no\n");
        rig_stop(&r, t);
    }
}

static void test_namesake_is_not_updated(struct mst_test *t)
{
    struct rig r;
    start(&r, MST_KIND_RESOURCE_CLAIM, MST_WRITE_STATUS, "{" CONSUMER "}");
    rig_reply(&r, 0, 422, IMMUTABLE);
    serve(t, &r, 1, (struct claim){ .uid = "another" });
    t_answers(
        t, &r,
        "failed 1: ResourceClaim \"c\" is invalid: spec: Invalid value: {}: field is immutable; "
        "no update can take its place: the claim was replaced by another of the same name\n");
    rig_stop(&r, t);
}

static void test_allocation_keeps_nulls_and_numbers(struct mst_test *t)
{
    static const char *const bodies[] = { ALLOCATION("{\"a\":null}"), ALLOCATION("1.0"),
                                          ALLOCATION("12345678901234567890") };
    for (size_t i = 0; i < MST_COUNT(bodies); i++) {
        struct rig r;
        start(&r, MST_KIND_RESOURCE_CLAIM, MST_WRITE_ALLOCATE_CLAIM, bodies[i]);
        rig_body(&r, 0, VERSION(8) "}");
        t_has(t, &r, 1,
              MST_TYPE_JSON_PATCH
              " [{\"op\":\"add\",\"path\":\"/metadata/resourceVersion\",\"value\":\"8\"},");
        if (!i)
            t_has(t, &r, 1, "\"config\":[{\"a\":null}]");
        rig_stop(&r, t);
    }
}

/* A JSON patch would replace the consumers, so a claim that is allocated already gets none. */
static void test_allocation_after_a_lost_response(struct mst_test *t)
{
    for (int ours = 0; ours < 2; ours++) {
        struct rig r;
        start(&r, MST_KIND_RESOURCE_CLAIM, MST_WRITE_ALLOCATE_CLAIM, ALLOCATION("null"));
        rig_body(&r, 0, VERSION(8) "}");
        rig_lose(&r, 1, MST_NET_BROKEN);
        rig_wait(&r, 3);
        rig_reply(&r, 2, 409, "modified");
        rig_body(&r, 3,
                 ours ? VERSION(9) ",\"status\":" ALLOCATION("null") "}"
                      : VERSION(9) ",\"status\":{\"allocation\":{}}}");
        if (!ours) {
            t_has(t, &r, 4, MST_TYPE_STRATEGIC);
            rig_reply(&r, 4, 422, "field is immutable");
        }
        t_answers(t, &r, ours ? "done 1\n" : "failed 1: field is immutable\n");
        rig_stop(&r, t);
    }
}

static void test_dropped_extended_status_fails(struct mst_test *t)
{
    for (int kept = 0; kept < 2; kept++) {
        struct rig r;
        start(&r, MST_KIND_POD, MST_WRITE_STATUS, "{\"extendedResourceClaimStatus\":{}}");
        rig_body(&r, 0,
                 kept ? "{\"status\":{\"extendedResourceClaimStatus\":{}}}" : "{\"status\":{}}");
        t_ok(t, mst_str_has_prefix(mst_buf_span(&r.answers),
                                   kept ? "done 1" : "failed 1: the API server dropped"));
        rig_stop(&r, t);
    }
}

MST_TEST_MAIN(T(test_finalizer_is_added_by_an_update), T(test_finalizer_is_removed_by_an_update),
              T(test_consumers_are_changed_by_an_update), T(test_release_is_conditional),
              T(test_release_without_permission_to_read), T(test_update_is_refused),
              T(test_namesake_is_not_updated), T(test_allocation_keeps_nulls_and_numbers),
              T(test_allocation_after_a_lost_response), T(test_dropped_extended_status_fails))
