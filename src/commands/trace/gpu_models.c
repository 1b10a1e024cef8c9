/*
 * gpu_models.c - see gpu_models.h.
 */
#include "trace/gpu_models.h"

#include <ctype.h>
#include <strings.h>

#include "trace/values.h"

#define MST_LEVEL_DEVICE_MODEL "none" /* The engine derives that label, so no Node has it. */
#define SCALE_UP(key)
#define NETWORK(key)
#define MODEL(key) key "|"
#define MST_LEVEL(kind, key) kind(key)
const char mst_model_labels[] =
#include "packing/levels.def"
    ;

/* A number must be whole, or a10 would find an A100. */
static bool has_word(const char *label, struct mst_str word)
{
    for (const char *p = label; *p; p++)
        if (strncasecmp(p, word.p, word.n) == 0 &&
            !(p > label && isdigit((unsigned char)p[-1]) && isdigit((unsigned char)*p)) &&
            !(isdigit((unsigned char)p[word.n - 1]) && isdigit((unsigned char)p[word.n])))
            return true;
    return false;
}

static bool has_model(const char *label, const char *model)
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

const struct mst_label *mst_model_label_of(const struct mst_syms *syms, const struct mst_node *node,
                                           const char *model)
{
    MST_EACH_ITEM (label, node->meta.labels)
        if (label->value && mst_trace_word_in(mst_sym_str(syms, label->key), mst_model_labels) &&
            has_model(mst_sym_str(syms, label->value).p, model))
            return label;
    return NULL;
}
