/* Base64 as RFC 4648 has it, and nothing else. */
#include "codec/base64.h"
#include "tap.h"

static void test_base64_decodes(struct mst_test *t)
{
    static const struct {
        const char *text, *bytes;
    } cases[] = {
        { "", "" },
        { "Zg==", "f" },
        { "Zm8=", "fo" },
        { "Zm9v", "foo" },
        { "Zm9vYg==", "foob" },
        { "Zm9vYmE=", "fooba" },
        { "Zm9vYmFy", "foobar" },
        { "Zm\n9v\r\nYg\n=\n=\n", "foob" },
        { "+/+/", "\xfb\xff\xbf" },
        { "Zh==", "f" }, /* bits that no byte needs */
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        t_case(t, cases[i].text);
        MST_AUTO(mst_buf) out = { 0 };
        mst_buf_text(&out, "x");
        t_bool(t, mst_base64_decode(mst_str_of(cases[i].text), &out), true);
        t_str(t, ((struct mst_str){ out.p + 1, out.n - 1 }), cases[i].bytes);
    }
}

static void test_base64_refuses(struct mst_test *t)
{
    static const char *const cases[] = {
        "Z",          "Zg",        "Zg=",   "Z===",    "====",       "Zg==Zg==",
        "Zg==\nZg==", "Zm9=v",     "Zm9v=", "Zm 9v",   "Zm\t9v",     "-_-_",
        "Zm9v-",      "Zm9v-junk", "Zm9_",  "Zm9\xff", "-----BEGIN",
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        t_case(t, cases[i]);
        MST_AUTO(mst_buf) out = { 0 };
        mst_buf_text(&out, "x");
        t_bool(t, mst_base64_decode(mst_str_of(cases[i]), &out), false);
        t_str(t, mst_buf_span(&out), "x");
    }
}

/* RFC 4648 10, and every byte there and back. */
static void test_base64_encodes(struct mst_test *t)
{
    static const struct {
        const char *bytes, *text;
    } cases[] = {
        { "", "" },
        { "f", "Zg==" },
        { "fo", "Zm8=" },
        { "foo", "Zm9v" },
        { "foob", "Zm9vYg==" },
        { "fooba", "Zm9vYmE=" },
        { "foobar", "Zm9vYmFy" },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        MST_AUTO(mst_buf) out = { 0 };
        mst_buf_text(&out, "x");
        mst_base64_encode(mst_str_of(cases[i].bytes), &out);
        t_str(t, ((struct mst_str){ out.p + 1, out.n - 1 }), cases[i].text);
    }
    MST_AUTO(mst_buf) bytes = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    MST_AUTO(mst_buf) back = { 0 };
    for (int i = 0; i < 256; i++)
        mst_buf_char(&bytes, (char)(255 - i));
    mst_base64_encode(mst_buf_span(&bytes), &text);
    t_bool(t, mst_base64_decode(mst_buf_span(&text), &back), true);
    t_ok(t, mst_str_eq(mst_buf_span(&back), mst_buf_span(&bytes)));
}

MST_TEST_MAIN(T(test_base64_decodes), T(test_base64_refuses), T(test_base64_encodes))
