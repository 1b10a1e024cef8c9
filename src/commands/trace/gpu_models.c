/*
 * gpu_models.c - see gpu_models.h.
 */
#include "trace/gpu_models.h"

#include <ctype.h>
#include <strings.h>

#include "api/names.h"
#include "trace/values.h"

#define MST_LEVEL_DEVICE_MODEL "none" /* The engine derives that label, so no Node has it. */
#define SCALE_UP(key)
#define NETWORK(key)
#define MODEL(key) key "|"
#define MST_LEVEL(kind, key) kind(key)
const char mst_model_labels[] =
#include "packing/levels.def"
    ;

static bool same_class(unsigned char a, unsigned char b)
{
    return (isdigit(a) && isdigit(b)) || (isalpha(a) && isalpha(b));
}

/* Whether `rest` makes another model of `word`: a10 is no A100 or A10G, but 80g is 80GB. */
static bool extends(struct mst_str word, const char *rest)
{
    if (!isdigit((unsigned char)word.p[word.n - 1]))
        return false;
    const bool one_letter = isalpha((unsigned char)rest[0]) && !isalnum((unsigned char)rest[1]);
    return isdigit((unsigned char)*rest) || (one_letter && isalpha((unsigned char)*word.p));
}

static bool has_word(const char *label, struct mst_str word)
{
    for (const char *p = label; *p; p++) {
        const bool inside = p > label && same_class(p[-1], *p); /* as h200 is in GH200 */
        if (!inside && strncasecmp(p, word.p, word.n) == 0 && !extends(word, p + word.n))
            return true;
    }
    return false;
}

bool mst_model_matches(const char *label, const char *model)
{
    for (bool found = false, lacks = false;; model++) {
        struct mst_str word = { model, 0 };
        for (; isalnum((unsigned char)*model); model++)
            word.n++;
        if (word.n && !mst_trace_word_in(word, "nvidia|tesla")) /* Labels differ in these. */
            *(has_word(label, word) ? &found : &lacks) = true;
        if (!*model || (*model == '|' && found && !lacks))
            return found && !lacks;
        if (*model == '|')
            found = lacks = false;
    }
}

struct mst_str mst_model_label_value(const char *model, struct mst_arena *arena)
{
    MST_AUTO(mst_buf) words = { 0 };
    for (const char *at = model; *at && *at != '|'; at++) {
        if (!isalnum((unsigned char)*at))
            continue;
        if (words.n && !isalnum((unsigned char)at[-1]))
            mst_buf_char(&words, '-');
        mst_buf_char(&words, *at);
    }
    if (!words.n || !mst_name_ok(MST_NAME_LABEL_VALUE, mst_buf_span(&words)))
        return MST_STR_NONE;
    const struct mst_str value = mst_arena_str(arena, mst_buf_span(&words));
    return mst_model_matches(value.p, model) ? value : MST_STR_NONE;
}

const struct mst_label *mst_model_label_of(const struct mst_syms *syms, const struct mst_node *node,
                                           const char *model)
{
    MST_EACH_ITEM (label, node->meta.labels)
        if (label->value && mst_trace_word_in(mst_sym_str(syms, label->key), mst_model_labels) &&
            mst_model_matches(mst_sym_str(syms, label->value).p, model))
            return label;
    return NULL;
}
