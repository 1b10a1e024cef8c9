/* The system's authorities. tests/e2e/dist covers the distributions' paths and HTTPS proxies. */
#include "client_rig.h"

#include "credentials/authorities.h"
#include "tls_server.h"

#include <stdlib.h>
#include <sys/stat.h>

#define CUT_OFF "-----BEGIN CERTIFICATE-----\nAAAA\n"
#define DAMAGED CUT_OFF "-----END CERTIFICATE-----\n"

/* A working directory with `ca` in certs/ca, among rubbish, and `other` in the file other. */
struct fixture {
    char directory[32];
    struct certificate ca, other;
};

static void write_between(const char *path, const char *text, const struct certificate *ca)
{
    FILE *file = fopen(path, "w");
    mst_assert(file);
    fprintf(file, "%s%.*s%s", text, MST_ARG(mst_buf_span(&ca->cert_pem)), text);
    fclose(file);
}

static void fixture_begin(struct fixture *f)
{
    *f = (struct fixture){ .directory = "/tmp/muster-ca-XXXXXX" };
    const bool made = mkdtemp(f->directory) && !chdir(f->directory) && !mkdir("certs", 0700) &&
                      !mkfifo("certs/pipe", 0600);
    mst_assert(made);
    certificate_make(&f->ca, "ca", NULL, NULL);
    certificate_make(&f->other, "other", NULL, NULL);
    write_between("certs/ca", "# a comment\n" DAMAGED CUT_OFF, &f->ca);
    write_between("other", "", &f->other);
}

static void fixture_end(struct fixture *f)
{
    const char *const paths[] = { "certs/ca", "certs/pipe", "certs", "other", f->directory };
    for (size_t i = 0; i < MST_COUNT(paths); i++)
        remove(paths[i]);
    certificate_done(&f->ca);
    certificate_done(&f->other);
}

static void test_sound_certificates_are_kept_once(struct mst_test *t)
{
    struct fixture f;
    struct mst_authorities system = { 0 };
    fixture_begin(&f);
    setenv("SSL_CERT_FILE", "certs/ca", 1);
    setenv("SSL_CERT_DIR", "certs:certs", 1);
    t_ok(t, mst_str_eq(mst_authorities_pem(&system), mst_buf_span(&f.ca.cert_pem)));
    setenv("SSL_CERT_FILE", "other", 1); /* Handles point into the text, which must not change. */
    t_ok(t, mst_str_eq(mst_authorities_pem(&system), mst_buf_span(&f.ca.cert_pem)));
    mst_authorities_done(&system);
    fixture_end(&f);
}

static void test_variables_decide_trust(struct mst_test *t)
{
    static const struct {
        const char *name, *file, *directories;
        bool own_authority;
        mst_net net;
    } cases[] = {
        { "a file", "certs/ca", "none", false, MST_NET_OK },
        { "a later directory", "other", "none::certs", false, MST_NET_OK },
        { "a missing file", "none", "certs", false, MST_NET_OK },
        { "no subdirectory", "other", ".", false, MST_NET_TLS },
        { "no authority", "none", "none", false, MST_NET_TLS },
        { "only the kubeconfig's authority", "certs/ca", "certs", true, MST_NET_TLS },
    };
    struct fixture f;
    struct certificate certificate;
    struct tls_server server;
    fixture_begin(&f);
    certificate_make(&certificate, "server", &f.ca, "IP:127.0.0.1");
    tls_server_begin(&server, &certificate);
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct rig rig;
        struct rig_reply reply = { 0 };
        t_case(t, cases[i].name);
        setenv("SSL_CERT_FILE", cases[i].file, 1);
        setenv("SSL_CERT_DIR", cases[i].directories, 1);
        rig_begin(&rig, NULL, 0);
        snprintf(rig.url, sizeof(rig.url), "https://127.0.0.1:%u", server.port);
        rig.connection.server = mst_str_of(rig.url);
        if (cases[i].own_authority)
            rig.connection.ca_pem = mst_buf_span(&f.other.cert_pem);
        rig_client(&rig);
        rig_get(&rig, "/x", &reply);
        t_int(t, reply.net, cases[i].net);
        rig_reply_done(&reply);
        rig_end(&rig);
    }
    tls_server_end(&server);
    certificate_done(&certificate);
    fixture_end(&f);
}

MST_TEST_MAIN(T(test_sound_certificates_are_kept_once), T(test_variables_decide_trust))
