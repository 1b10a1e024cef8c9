/* The descriptors of the API kinds: lookup and URLs. */
#include "api/kinds.h"

#include "tap.h"

static void test_kinds_are_complete_and_unique(struct mst_test *t)
{
    MST_EACH_KIND (kind) {
        const struct mst_kind_info *info = mst_kind_info(kind);
        t_case(t, mst_kind_name(kind));
        t_ok(t, info->plural && info->versions[0]);
        t_ok(t, mst_kind_bytes(kind) >= sizeof(struct mst_meta));
        t_ok(t, offsetof(struct mst_object, u) + mst_kind_bytes(kind) <= sizeof(struct mst_object));
        t_int(t, mst_kind_find(mst_str_of(info->group), mst_str_of(info->name)), kind);
        t_int(t, mst_kind_named(mst_str_of(mst_kind_name(kind))), kind);
        t_int(t, mst_kind_find(MST_STR("example.com"), mst_str_of(info->name)), MST_KIND_UNKNOWN);
    }
}

static void test_kinds_paths(struct mst_test *t)
{
    static const struct {
        mst_kind kind;
        const char *version, *ns, *path;
    } cases[] = {
        { MST_KIND_POD, NULL, "", "/api/v1/pods" },
        { MST_KIND_POD, NULL, "a", "/api/v1/namespaces/a/pods" },
        { MST_KIND_PV, NULL, "a", "/api/v1/persistentvolumes" },
        { MST_KIND_POD_GROUP, NULL, "", "/apis/scheduling.k8s.io/v1beta1/podgroups" },
        { MST_KIND_POD_GROUP, "v1alpha3", "", "/apis/scheduling.k8s.io/v1alpha3/podgroups" },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        MST_AUTO(mst_buf) path = { 0 };
        mst_kind_print_path(cases[i].kind, cases[i].version, mst_str_of(cases[i].ns), &path);
        t_str(t, mst_buf_span(&path), cases[i].path);
    }
}

MST_TEST_MAIN(T(test_kinds_are_complete_and_unique), T(test_kinds_paths))
