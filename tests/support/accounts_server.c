/*
 * accounts_server.c - see accounts_server.h.
 */
#include "accounts_server.h"

#include <stdlib.h>

#include "api/queue_objects.h"
#include "codec/doc.h"

static const struct mst_value *parse(struct mst_str text, struct mst_arena *arena)
{
    const struct mst_value *value;
    struct mst_err err;
    const mst_rc rc = mst_json_parse(text, NULL, arena, NULL, &value, &err);
    mst_assert(rc == MST_OK);
    return value;
}

static void remove_key(struct accounts_server *server, uint32_t i)
{
    mst_buf_done(&server->data.v[i].name);
    mst_buf_done(&server->data.v[i].text);
    server->data.v[i] = server->data.v[--server->data.n];
}

void accounts_server_delete(struct accounts_server *server)
{
    while (server->data.n)
        remove_key(server, 0);
    server->exists = false;
}

void accounts_server_done(struct accounts_server *server)
{
    accounts_server_delete(server);
    mst_vec_done(&server->data);
    mst_buf_done(&server->answer);
    mst_buf_done(&server->spending);
}

int accounts_server_patch(struct accounts_server *server, struct mst_str text)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_value *patch = parse(text, &arena), *data = mst_value_get(patch, "data");
    const struct mst_str version = mst_value_text(patch, "metadata.resourceVersion");
    if (!server->exists)
        return 404;
    if (version.n && strtoul(version.p, NULL, 10) != server->version)
        return 409;
    server->version++;
    MST_EACH_MEMBER (key, data) {
        for (uint32_t i = server->data.n; i-- > 0;)
            if (mst_str_eq(mst_buf_span(&server->data.v[i].name), mst_value_str(key)))
                remove_key(server, i);
        if (key[1].type == MST_NULL)
            continue;
        struct accounts_key set = { 0 };
        mst_buf_set(&set.name, mst_value_str(key));
        mst_buf_set(&set.text, mst_value_str(key + 1));
        mst_vec_push(&server->data, set);
    }
    return 200;
}

static struct mst_str print(struct accounts_server *server, bool with_data)
{
    struct mst_json_writer w = { .out = &server->answer };
    MST_AUTO(mst_buf) version = { 0 };
    mst_buf_printf(&version, "%u", server->version);
    server->answer.n = 0;
    mst_jw_object_begin(&w);
    mst_jw_put_object(&w, "metadata");
    mst_jw_put_str(&w, "resourceVersion", mst_buf_span(&version));
    mst_jw_object_end(&w);
    mst_jw_put_object(&w, "data");
    for (uint32_t i = 0; i < (with_data ? server->data.n : 0); i++) {
        mst_jw_key_str(&w, mst_buf_span(&server->data.v[i].name));
        mst_jw_str(&w, mst_buf_span(&server->data.v[i].text));
    }
    mst_jw_object_end(&w);
    mst_jw_object_end(&w);
    return mst_buf_span(&server->answer);
}

struct mst_str accounts_server_object(struct accounts_server *server)
{
    return print(server, true);
}

static int carry_out(struct accounts_server *server, struct mst_accounts_request request)
{
    if (server->refusals[request.verb])
        return server->refusals[request.verb];
    if (request.verb == MST_ACCOUNTS_GET) {
        server->reads++;
        return server->exists ? 200 : 404;
    }
    if (request.verb == MST_ACCOUNTS_CREATE) {
        server->version += !server->exists;
        server->exists = true;
        return 200;
    }
    if (request.verb == MST_ACCOUNTS_PUBLISH) {
        MST_AUTO(mst_arena) arena = { 0 };
        const struct mst_value *data = mst_value_get(parse(request.body, &arena), "data");
        mst_buf_set(&server->spending, mst_value_str(mst_value_get(data, MST_QUEUE_SPENDING_KEY)));
        server->publications++;
        return 200;
    }
    const int status = accounts_server_patch(server, request.body);
    server->writes += status == 200;
    return status;
}

struct mst_accounts_answer accounts_server_answer(struct accounts_server *server,
                                                  struct mst_accounts_request request)
{
    const int status = carry_out(server, request);
    if (status != 200)
        return (struct mst_accounts_answer){ status, .problem = MST_STR("the server says no") };
    return (struct mst_accounts_answer){ 200,
                                         .body = print(server, request.verb < MST_ACCOUNTS_PATCH) };
}

void accounts_server_serve(struct accounts_server *server, struct mst_bookkeeper *keeper,
                           int64_t now_ns, int64_t until_ns)
{
    for (int64_t due_ns; (due_ns = mst_bookkeeper_due(keeper)) <= until_ns;) {
        now_ns = MST_MAX(now_ns, due_ns);
        struct mst_accounts_answer answer =
            accounts_server_answer(server, mst_bookkeeper_request(keeper, now_ns));
        answer.server_s = server->undated ? 0 : now_ns / MST_NS_PER_S + server->ahead_s;
        server->failures += mst_bookkeeper_answer(keeper, now_ns, &answer, &server->failure) != 0;
    }
}

struct mst_accounts accounts_server_read(struct accounts_server *server, struct mst_syms *syms)
{
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_accounts accounts = { .syms = syms };
    struct mst_err err;
    const mst_rc rc =
        mst_accounts_read(parse(accounts_server_object(server), &arena), 0, &accounts, &err);
    mst_assert(rc == MST_OK);
    return accounts;
}

struct mst_account_sums accounts_total(const struct mst_accounts *accounts)
{
    struct mst_account_sums total = { 0 };
    MST_EACH_ITEM (month, accounts->months) {
        MST_EACH_ITEM (team, (*month)->teams) {
            const struct mst_account_sums sums = mst_team_row_total(*team);
            mst_account_sums_add(&total, &sums);
        }
    }
    return total;
}
