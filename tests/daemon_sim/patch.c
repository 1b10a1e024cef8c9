/*
 * patch.c - strategic merge patches, as far as the scheduler's writes use them.
 */
#include "store.h"

#define DELETE_FROM "$deleteFromPrimitiveList/"

/* NULL: the list is replaced. Empty: it is a set of strings. */
static const char *merge_key(struct mst_str list)
{
    return mst_str_is(list, "conditions")    ? "type"
           : mst_str_is(list, "reservedFor") ? "uid"
           : mst_str_is(list, "finalizers")  ? ""
                                             : NULL;
}

static struct mst_doc *find(const struct mst_doc *list, const char *key, struct mst_str text)
{
    struct mst_doc *item = list->first;
    while (item && !mst_str_eq((*key ? mst_doc_get(item, key) : item)->text, text))
        item = item->next;
    return item;
}

static void unlink_item(struct mst_doc *list, const struct mst_doc *item)
{
    struct mst_doc **link = &list->first;
    list->last = NULL;
    while (*link) {
        if (*link == item) {
            *link = item->next;
            continue;
        }
        list->last = *link;
        link = &(*link)->next;
    }
}

static void merge_list(struct mst_doc *list, const char *key, const struct mst_value *patch)
{
    MST_EACH_ELEMENT (element, patch) {
        struct mst_doc *item = find(list, key, mst_value_text(element, key));
        if (mst_value_get(element, "$patch")) {
            mst_assert(mst_str_is(mst_value_text(element, "$patch"), "delete"));
            unlink_item(list, item);
            continue;
        }
        if (!item)
            item = mst_doc_append(&store.scratch, list, MST_OBJECT);
        if (*key)
            patch_apply(item, element);
        else
            mst_doc_assign(&store.scratch, item, element);
    }
}

static void delete_from_list(struct mst_doc *doc, const char *name, const struct mst_value *texts)
{
    struct mst_doc *list = mst_doc_get(doc, name);
    if (!list)
        return;
    MST_EACH_ELEMENT (text, texts)
        unlink_item(list, find(list, "", mst_value_str(text)));
    if (!list->first)
        mst_doc_remove(doc, name);
}

/* tidy: allow recursion: the JSON reader limits the depth of the patch */
void patch_apply(struct mst_doc *doc, const struct mst_value *patch)
{
    struct mst_arena *arena = &store.scratch;
    MST_EACH_MEMBER (member, patch) {
        const struct mst_str name = mst_arena_str(arena, mst_value_str(member));
        const struct mst_value *value = member + 1;
        if (mst_str_has_prefix(name, DELETE_FROM)) {
            delete_from_list(doc, name.p + strlen(DELETE_FROM), value);
            continue;
        }
        mst_assert(name.p[0] != '$');
        if (value->type == MST_NULL) {
            mst_doc_remove(doc, name.p);
            continue;
        }
        struct mst_doc *target = mst_doc_make(arena, doc, name, value->type);
        if (value->type == MST_OBJECT)
            patch_apply(target, value);
        else if (value->type == MST_ARRAY && merge_key(name))
            merge_list(target, merge_key(name), value);
        else
            mst_doc_assign(arena, target, value);
        if (target->type == MST_ARRAY && !target->first)
            mst_doc_remove(doc, name.p);
    }
}
