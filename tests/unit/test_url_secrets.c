/* What is left of a URL in a message. Each secret has the word KEY. */
#include "codec/url_secrets.h"
#include "tap.h"

struct url_case {
    const char *given, *wanted; /* NULL: nothing changes. */
};

static void test_a_configured_url(struct mst_test *t)
{
    static const struct url_case cases[] = {
        { "", NULL },
        { "http://gpus:8888/v1/filter", NULL },
        { "https://[::1]:8888", NULL },
        { "http://ann:KEY@gpus:8888/filter", "http://ann:***@gpus:8888/filter" },
        { "http://:KEY@gpus", "http://:***@gpus" },
        { "http://KEY@gpus/filter", "http://***@gpus/filter" },
        { "http://ann:KEY:KEY@KEY/KEY@gpus/filter", "http://ann:***@gpus/filter" },
        { "ann:KEY@gpus/filter", "ann:***@gpus/filter" },
        { "ann:KEY://KEY@gpus/filter", "ann:***@gpus/filter" },
        { "http://gpus/v1?token=KEY/filter", "http://gpus/v1?***" },
        { "http://ann:KEY?KEY@gpus/filter", "http://ann:***@***" },
        { "http://gpus/v1?token=KEY:KEY@KEY", "http://***@***" },
    };
    MST_AUTO(mst_arena) arena = { 0 };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        t_case(t, cases[i].given);
        t_str(t, mst_url_masked(mst_str_of(cases[i].given), &arena),
              cases[i].wanted ? cases[i].wanted : cases[i].given);
    }
}

static void test_urls_in_a_text(struct mst_test *t)
{
    static const struct url_case cases[] = {
        { "", NULL },
        { "://", NULL },
        { "why? ask ann@example.com", NULL },
        { "see https://a.io/b and ask ann@example.com, why?", NULL },
        { "source docker://a.io/lab/train@sha256:79: denied", NULL },
        { "https://a.io?KEY", "https://a.io?_" },
        { "Get \"https://a.io/b?s=KEY&t=KEY\": timeout", "Get \"https://a.io/b?_\": timeout" },
        { "Get \\\"https://a.io/b?s=KEY\\\": timeout", "Get \\\"https://a.io/b?_\\\": timeout" },
        { "to https://a.io/b?s=\"KEY\"&t=KEY: 403", "to https://a.io/b?_: 403" },
        { "https://a.io/b?KEY\nhttp://c.io/?KEY\tend", "https://a.io/b?_\nhttp://c.io/?_\tend" },
        { "https://a.io/b?next=https://c.io/KEY end", "https://a.io/b?_ end" },
        { "[https://a.io/b,https://ann:KEY@c.io/d?KEY", "[https://a.io/b,https://_@c.io/d?_" },
        { "socks5://ann:KEY@KEY@proxy:1080 failed", "socks5://_@proxy:1080 failed" },
        { "https://KEY@a.io/b?to=ann@KEY", "https://_@a.io/b?_" },
        { "https://ann:KEY/KEY@a.io/b", "https://_@a.io/b" },
        { "Post \"https://hook.svc:443/check?timeout=10s\": refused", NULL },
        { "https://hook.svc/check?timeout=10s&t=KEY", "https://hook.svc/check?_" },
        { "image \"ann:KEY@a.io:5000/b:7\": denied", "image \"_@a.io:5000/b:7\": denied" },
        { "KEY@a.io/b@sha256:79", "_@a.io/b@sha256:79" },
        { "a.io/b:7?token=KEY: not found", "a.io/b:7?_: not found" },
        { "'b:7?token=KEY'", "'b:7?_'" },
        { "a.io/b@sha256:79 of oidc:ann@example.com", NULL },
        { "nvidia.com/gpu@h100,nvidia.com/gpu@a100", NULL },
        { "device.attributes.?model==x", NULL },
    };
    MST_AUTO(mst_arena) arena = { 0 };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        const char *wanted = cases[i].wanted ? cases[i].wanted : cases[i].given;
        t_case(t, cases[i].given);
        t_str(t, mst_urls_stripped(mst_str_of(cases[i].given), "_", &arena), wanted);
        t_str(t, mst_urls_stripped(mst_str_of(wanted), "_", &arena), wanted);
    }
}

MST_TEST_MAIN(T(test_a_configured_url), T(test_urls_in_a_text))
