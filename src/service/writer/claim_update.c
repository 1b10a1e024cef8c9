/*
 * claim_update.c - see claim_update.h.
 */
#include "writer/claim_update.h"

#include "api/devices.h"
#include "codec/doc.h"
#include "codec/proto.h"
#include "codec/proto_writer.h"

#define MAGIC ((struct mst_str){ "k8s", 4 }) /* with its zero byte */

enum { ENVELOPE_RAW = 2 };
enum { CLAIM_METADATA = 1, CLAIM_STATUS = 3 };
enum { META_UID = 5, META_FINALIZERS = 14 };
enum { STATUS_ALLOCATION = 1, STATUS_RESERVED_FOR = 2, STATUS_DEVICES = 4 };
enum { CONSUMER_GROUP = 1, CONSUMER_RESOURCE = 3, CONSUMER_NAME = 4, CONSUMER_UID = 5 };

/* An absent span if the message lacks the field. Sets *bad if the message is malformed. */
static struct mst_str field_of(struct mst_str message, uint32_t number, bool *bad)
{
    struct mst_proto in = mst_proto_of(message);
    struct mst_str value = MST_STR_NONE;
    while (mst_proto_next(&in))
        if (in.number == number && in.type == MST_WIRE_BYTES)
            value = in.bytes;
    *bad |= in.bad != NULL;
    return value;
}

/* mst_proto_next, with the field's whole encoding. */
static bool next_field(struct mst_proto *in, struct mst_str *ret_encoding)
{
    const char *begin = in->at;
    const bool more = mst_proto_next(in);
    *ret_encoding = (struct mst_str){ begin, (size_t)(in->at - begin) };
    return more;
}

static void copy_without(struct mst_str message, uint32_t number, struct mst_buf *out)
{
    struct mst_proto in = mst_proto_of(message);
    for (struct mst_str field; next_field(&in, &field);)
        if (in.number != number)
            mst_buf_str(out, field);
}

static void put_metadata(struct mst_str metadata, bool finalizer, struct mst_buf *out)
{
    struct mst_proto in = mst_proto_of(metadata);
    bool found = false;
    for (struct mst_str field; next_field(&in, &field);) {
        const bool ours = in.number == META_FINALIZERS && in.type == MST_WIRE_BYTES &&
                          mst_str_is(in.bytes, MST_CLAIM_FINALIZER);
        found |= ours;
        if (!ours || finalizer)
            mst_buf_str(out, field);
    }
    if (finalizer && !found)
        mst_proto_put_str(out, META_FINALIZERS, MST_STR(MST_CLAIM_FINALIZER));
}

/* Whether the patch removes this field of the stored status, or replaces it. */
static bool is_patched(const struct mst_proto *field, const struct mst_value *patch)
{
    if (field->number == STATUS_ALLOCATION || field->number == STATUS_DEVICES) {
        const struct mst_value *value =
            mst_value_get(patch, field->number == STATUS_DEVICES ? "devices" : "allocation");
        mst_assert(!value || value->type == MST_NULL);
        return value != NULL;
    }
    const struct mst_value *consumers = mst_value_at(patch, "reservedFor");
    if (field->number != STATUS_RESERVED_FOR || field->type != MST_WIRE_BYTES || !consumers)
        return false;
    bool bad = false; /* such an entry is copied, for the server to judge */
    const struct mst_str uid = field_of(field->bytes, CONSUMER_UID, &bad);
    MST_EACH_ELEMENT (consumer, consumers)
        if (mst_str_eq(mst_value_text(consumer, "uid"), uid))
            return true;
    return false;
}

static void put_status(struct mst_str status, const struct mst_value *patch, struct mst_buf *out)
{
    struct mst_proto in = mst_proto_of(status);
    for (struct mst_str field; next_field(&in, &field);)
        if (!is_patched(&in, patch))
            mst_buf_str(out, field);
    const struct mst_value *consumers = mst_value_at(patch, "reservedFor");
    if (!consumers)
        return;
    MST_EACH_ELEMENT (consumer, consumers) {
        if (mst_value_get(consumer, "$patch"))
            continue;
        const size_t entry = mst_proto_begin(out, STATUS_RESERVED_FOR);
        mst_proto_put_str(out, CONSUMER_GROUP, mst_value_text(consumer, "apiGroup"));
        mst_proto_put_str(out, CONSUMER_RESOURCE, mst_value_text(consumer, "resource"));
        mst_proto_put_str(out, CONSUMER_NAME, mst_value_text(consumer, "name"));
        mst_proto_put_str(out, CONSUMER_UID, mst_value_text(consumer, "uid"));
        mst_proto_end(out, entry);
    }
}

mst_rc mst_claim_update_print(struct mst_str stored, const struct mst_claim_update *update,
                              struct mst_buf *out, struct mst_err *err)
{
    if (stored.n < MAGIC.n || memcmp(stored.p, MAGIC.p, MAGIC.n) != 0)
        return mst_fail(err, MST_EDECODE, "the API server did not return the claim in protobuf");
    bool bad = false;
    const struct mst_str envelope = { stored.p + MAGIC.n, stored.n - MAGIC.n };
    const struct mst_str claim = field_of(envelope, ENVELOPE_RAW, &bad);
    const struct mst_str metadata = field_of(claim, CLAIM_METADATA, &bad);
    const struct mst_str status = field_of(claim, CLAIM_STATUS, &bad);
    const struct mst_str uid = field_of(metadata, META_UID, &bad);
    (void)field_of(status, STATUS_ALLOCATION, &bad);
    if (bad || !metadata.p)
        return mst_fail(err, MST_EDECODE, "the API server returned a malformed claim");
    if (update->uid.n && !mst_str_eq(uid, update->uid))
        return mst_fail(err, MST_ENOTFOUND, "the claim was replaced by another of the same name");

    const uint32_t changed = update->status ? CLAIM_STATUS : CLAIM_METADATA;
    mst_buf_str(out, MAGIC);
    copy_without(envelope, ENVELOPE_RAW, out);
    const size_t raw = mst_proto_begin(out, ENVELOPE_RAW);
    copy_without(claim, changed, out);
    const size_t part = mst_proto_begin(out, changed);
    if (update->status)
        put_status(status, update->status, out);
    else
        put_metadata(metadata, update->finalizer, out);
    mst_proto_end(out, part);
    mst_proto_end(out, raw);
    return MST_OK;
}
