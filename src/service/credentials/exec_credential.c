/*
 * exec_credential.c - what is told to programs that print credentials, and what they print.
 */
#include "api/api.h"
#include "codec/base64.h"
#include "codec/json.h"
#include "credentials/exec_plugin.h"
#include "credentials/pem.h"

/* ---- what they are told ---- */

static void write_true(struct mst_json_writer *w, const char *key, bool value)
{
    if (!value)
        return;
    mst_jw_put_bool(w, key, true);
}

static void write_config(struct mst_json_writer *w, struct mst_str text)
{
    struct mst_arena arena = { 0 };
    const struct mst_json_options options = { 0 };
    const struct mst_value *value;
    const mst_rc rc = mst_json_parse(text, &options, &arena, NULL, &value, NULL);
    mst_assert(!rc); /* it was written by us */
    mst_jw_key(w, "config");
    mst_jw_value(w, value);
    mst_arena_done(&arena);
}

static void write_cluster(struct mst_json_writer *w, const struct mst_connection *c)
{
    MST_AUTO(mst_buf) ca = { 0 };
    mst_base64_encode(c->ca_pem, &ca);
    mst_jw_put_object(w, "cluster");
    mst_jw_put_nonempty(w, "server", c->server);
    mst_jw_put_nonempty(w, "tls-server-name", c->tls_server_name);
    write_true(w, "insecure-skip-tls-verify", c->insecure);
    mst_jw_put_nonempty(w, "certificate-authority-data", mst_buf_span(&ca));
    mst_jw_put_nonempty(w, "proxy-url", c->proxy_url);
    write_true(w, "disable-compression", c->compression_off);
    if (c->exec.cluster_config.n)
        write_config(w, c->exec.cluster_config);
    mst_jw_object_end(w);
}

void mst_exec_info(const struct mst_connection *connection, struct mst_buf *out)
{
    struct mst_json_writer w = { .out = out };
    mst_jw_object_begin(&w);
    mst_jw_put_text(&w, "kind", "ExecCredential");
    mst_jw_put_str(&w, "apiVersion", connection->exec.api_version);
    mst_jw_put_object(&w, "spec");
    if (connection->exec.provide_cluster_info)
        write_cluster(&w, connection);
    mst_jw_put_bool(&w, "interactive", connection->exec.interactive);
    mst_jw_object_end(&w);
    mst_jw_object_end(&w);
}

/* ---- what they print ---- */

/* Absent when it is not there; an error when it is no string. */
static mst_rc member(const struct mst_value *status, const char *key, struct mst_arena *arena,
                     struct mst_str *out, struct mst_err *err)
{
    const struct mst_value *v = mst_value_get(status, key);
    *out = MST_STR_NONE;
    if (!v || v->type == MST_NULL)
        return MST_OK;
    if (v->type != MST_STRING)
        return mst_fail(err, MST_EDECODE, "status.%s: want a string, got %s", key,
                        mst_value_type_name(v));
    if (v->n)
        *out = mst_arena_str(arena, mst_value_str(v));
    return MST_OK;
}

static bool is_text(const struct mst_value *root, const char *key, struct mst_str want)
{
    const struct mst_value *v = mst_value_get(root, key);
    return v && v->type == MST_STRING && mst_str_eq(mst_value_str(v), want);
}

static mst_rc check(const struct mst_exec_credentials *c, struct mst_err *err)
{
    if (!c->token.n && !c->cert_pem.n && !c->key_pem.n)
        return mst_fail(err, MST_EINVAL,
                        "the output has neither status.token nor status.clientCertificateData");
    if (!c->cert_pem.n != !c->key_pem.n)
        return mst_fail(err, MST_EINVAL,
                        "status.clientCertificateData and status.clientKeyData go together, one "
                        "is missing");
    for (size_t i = 0; i < c->token.n; i++)
        if ((unsigned char)c->token.p[i] < ' ' || c->token.p[i] == '\x7f')
            return mst_fail(err, MST_EINVAL, "status.token: has a control character");
    if (!c->cert_pem.n)
        return MST_OK;
    return mst_pem_check_pair(c->cert_pem, c->key_pem, err);
}

mst_rc mst_exec_read(struct mst_str text, struct mst_str api_version, struct mst_arena *arena,
                     struct mst_exec_credentials *out, struct mst_err *err)
{
    const struct mst_json_options options = { 0 };
    const struct mst_value *root;
    struct mst_exec_credentials read = { 0 };
    struct mst_time expiry = { .unix_s = INT64_MAX };
    struct mst_str expires;
    mst_rc rc = mst_json_parse(text, &options, arena, NULL, &root, err);
    if (rc)
        return mst_wrap(err, "the output is not JSON");
    if (!is_text(root, "kind", MST_STR("ExecCredential")) ||
        !is_text(root, "apiVersion", api_version))
        return mst_fail(err, MST_EINVAL, "the output is not an ExecCredential of %.*s",
                        MST_ARG(api_version));
    const struct mst_value *status = mst_value_get(root, "status");
    if (!status || status->type != MST_OBJECT)
        return mst_fail(err, MST_EINVAL, "the output has no status");
    rc = member(status, "token", arena, &read.token, err);
    if (!rc)
        rc = member(status, "clientCertificateData", arena, &read.cert_pem, err);
    if (!rc)
        rc = member(status, "clientKeyData", arena, &read.key_pem, err);
    if (!rc)
        rc = member(status, "expirationTimestamp", arena, &expires, err);
    if (!rc && expires.n && !mst_time_parse(expires, &expiry))
        rc = mst_fail(err, MST_EINVAL,
                      "status.expirationTimestamp: \"%.*s\" is not an RFC 3339 time",
                      MST_ARG(expires));
    if (!rc)
        rc = check(&read, err);
    if (rc)
        return rc;
    read.expires_unix_s = expiry.unix_s;
    *out = read;
    return MST_OK;
}
