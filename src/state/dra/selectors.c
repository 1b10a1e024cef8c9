/*
 * selectors.c - CEL selectors, compiled on first use and evaluated once for equal devices.
 *
 * Under a budget (budget.h), one selector may spend 10 million steps on slow operations. That
 * allows about 16,000 conversions of a double to text, or about 50 ranges in case-insensitive
 * patterns with non-ASCII characters.
 *
 * Invariants: a slice caches only results that the memo holds too, so that cache changes no cost.
 */
#include "cluster/text.h"
#include "dra/dra_internal.h"

enum { CACHED_SELECTORS_MAX = 64 }; /* per slice */
enum { CALL_STEPS = 40 };
enum { EFFORT_MAX = 10000000 }; /* of one call, since that cannot be cut off */

struct compiled {
    struct mst_cel_program *program; /* NULL: see `error` */
    char error[];
};

struct evaluated {
    mst_match match;
    mst_rc rc;
    uint32_t line, column;
    char error[];
};

static struct mst_selector *selector_ref(struct mst_devices *d, struct mst_str text)
{
    struct mst_selector *selector = mst_map_get_ptr(&d->selectors, text);
    if (!selector) {
        selector = mst_calloc(1, sizeof(*selector));
        selector->serial = ++d->serial;
        selector->text = mst_text_copy(text);
        mst_map_set(&d->selectors, text, (uintptr_t)selector);
    }
    selector->refs++;
    return selector;
}

mst_selectors mst_selectors_new(struct mst_devices *d, mst_strs texts)
{
    mst_selectors list = { texts.n ? mst_calloc(texts.n, sizeof(struct mst_selector *)) : NULL,
                           texts.n };
    for (uint32_t i = 0; i < texts.n; i++)
        list.v[i] = selector_ref(d, texts.v[i].p ? texts.v[i] : MST_STR(""));
    return list;
}

void mst_selectors_free(struct mst_devices *d, mst_selectors selectors)
{
    for (uint32_t i = 0; i < selectors.n; i++) {
        struct mst_selector *selector = selectors.v[i];
        if (--selector->refs)
            continue;
        mst_map_delete(&d->selectors, selector->text);
        mst_text_free(&selector->text);
        mst_free(selector);
    }
    mst_free(selectors.v);
}

/* Programs are shared, so one profile with a budget decides for all. */
static bool is_bounded(const struct mst_devices *d)
{
    for (uint32_t i = 0; i < d->profiles.n; i++)
        if (d->profiles.v[i].attempt_steps)
            return true;
    return false;
}

/* NULL if it was cut off. */
static const struct compiled *compiled_of(const struct mst_devices *d,
                                          const struct mst_selector *selector)
{
    const uint64_t key[] = { MST_ASK_PROGRAM, selector->serial };
    const struct compiled *known = mst_memo_get(d, MST_KEY(key));
    if (known || !mst_budget_take(d, CALL_STEPS))
        return known;
    struct mst_err err;
    uint64_t effort;
    struct mst_cel_program *program =
        mst_cel_compile_within(selector->text, is_bounded(d) ? EFFORT_MAX : 0, &effort, &err);
    mst_budget_charge(d, (int64_t)effort);
    const size_t length = program ? 0 : strlen(err.text);
    struct compiled *compiled = mst_memo_add(d, MST_KEY(key), sizeof(*compiled) + length + 1);
    compiled->program = program;
    if (program)
        mst_memo_adopt(d, program);
    else
        memcpy(compiled->error, err.text, length);
    return compiled;
}

bool mst_selectors_read(const struct mst_devices *d, mst_selectors selectors, uint64_t *reads)
{
    for (uint32_t i = 0; i < selectors.n; i++) {
        const struct compiled *compiled = compiled_of(d, selectors.v[i]);
        if (!compiled)
            return false;
        *reads |= compiled->program ? mst_cel_reads(compiled->program) : 0;
    }
    return true;
}

static struct mst_cel_attribute cel_attribute(const struct mst_devices *d,
                                              const struct mst_attribute *from,
                                              struct mst_arena *arena)
{
    static const mst_cel_attribute_type types[] = {
        [MST_ATTRIBUTE_UNSET] = MST_CEL_UNSET,     [MST_ATTRIBUTE_BOOL] = MST_CEL_BOOL,
        [MST_ATTRIBUTE_INT] = MST_CEL_INT,         [MST_ATTRIBUTE_STRING] = MST_CEL_STRING,
        [MST_ATTRIBUTE_VERSION] = MST_CEL_VERSION,
    };
    struct mst_cel_scalar *values = MST_NEW_N(arena, struct mst_cel_scalar, from->values.n);
    for (uint32_t i = 0; i < from->values.n; i++)
        values[i] = (struct mst_cel_scalar){ from->values.v[i].number, from->values.v[i].text };
    return (struct mst_cel_attribute){ .name = mst_dra_text(d, from->name),
                                       .type = types[from->type],
                                       .list = from->list,
                                       .values = values,
                                       .value_count = from->values.n };
}

static mst_rc evaluate(const struct mst_devices *d, struct mst_cel_program *program,
                       const struct mst_offer *offer, struct mst_cel_result *out,
                       struct mst_err *err)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_device *device = offer->device;
    struct mst_cel_attribute *attributes =
        MST_NEW_N(&arena, struct mst_cel_attribute, device->attributes.n);
    struct mst_cel_capacity *capacities =
        MST_NEW_N(&arena, struct mst_cel_capacity, device->capacities.n);
    for (uint32_t i = 0; i < device->attributes.n; i++)
        attributes[i] = cel_attribute(d, &device->attributes.v[i], &arena);
    for (uint32_t i = 0; i < device->capacities.n; i++) {
        capacities[i].name = mst_dra_text(d, device->capacities.v[i].name);
        capacities[i].value = device->capacities.v[i].value.value;
    }
    const struct mst_cel_device view = {
        .driver = mst_dra_text(d, offer->account->id.driver),
        .allow_multiple_allocations = device->allow_multiple,
        .attributes = attributes,
        .attribute_count = device->attributes.n,
        .capacities = capacities,
        .capacity_count = device->capacities.n,
    };
    return mst_cel_matches(program, &view, out, err);
}

/* NULL if it was cut off. */
static const struct evaluated *evaluated_of(const struct mst_devices *d,
                                            const struct mst_selector *selector,
                                            struct mst_cel_program *program,
                                            const struct mst_offer *offer)
{
    const uint64_t key[] = { MST_ASK_MATCH, selector->serial,
                             mst_offer_fingerprint(offer, mst_cel_reads(program)) };
    const struct evaluated *known = mst_memo_get(d, MST_KEY(key));
    if (known || !mst_budget_take(d, CALL_STEPS))
        return known;
    struct mst_cel_result result;
    struct mst_err err;
    const mst_rc rc = evaluate(d, program, offer, &result, &err);
    mst_budget_charge(d, (int64_t)result.effort);
    d->budget->work.evaluations++;
    const size_t length = rc ? strlen(err.text) : 0;
    struct evaluated *evaluated = mst_memo_add(d, MST_KEY(key), sizeof(*evaluated) + length + 1);
    evaluated->match = rc ? MST_MATCH_ERROR : result.matches ? MST_MATCH_YES : MST_MATCH_NO;
    evaluated->rc = rc;
    evaluated->line = result.line;
    evaluated->column = result.column;
    if (rc)
        memcpy(evaluated->error, err.text, length);
    return evaluated;
}

static mst_match match_uncached(const struct mst_devices *d, const struct mst_selector *selector,
                                const struct mst_offer *offer)
{
    const struct compiled *compiled = compiled_of(d, selector);
    if (!compiled || !compiled->program)
        return compiled ? MST_MATCH_ERROR : MST_MATCH_UNKNOWN;
    const struct evaluated *evaluated = evaluated_of(d, selector, compiled->program, offer);
    return evaluated ? evaluated->match : MST_MATCH_UNKNOWN;
}

static struct mst_match_cache *cache_of(struct mst_slice *slice, uint64_t serial)
{
    for (uint32_t i = 0; i < slice->matches.n; i++)
        if (slice->matches.v[i].serial == serial)
            return &slice->matches.v[i];
    if (slice->matches.n == CACHED_SELECTORS_MAX)
        slice->matches.n = 0;
    mst_vec_push(&slice->matches, (struct mst_match_cache){ .serial = serial });
    return &slice->matches.v[slice->matches.n - 1];
}

static mst_match match(const struct mst_devices *d, const struct mst_selector *selector,
                       const struct mst_offer *offer)
{
    const size_t index = (size_t)(offer - offer->slice->offers), shift = index % 4 * 2;
    if (index >= MST_SLICE_DEVICES_MAX)
        return match_uncached(d, selector, offer);
    uint8_t *cell = &cache_of(offer->slice, selector->serial)->results[index / 4];
    if ((*cell >> shift & 3) != MST_MATCH_UNKNOWN)
        return (mst_match)(*cell >> shift & 3);
    const mst_match result = match_uncached(d, selector, offer);
    if (!d->budget->previews)
        *cell |= (uint8_t)(result << shift);
    return result;
}

mst_match mst_selectors_match(const struct mst_devices *d, mst_selectors selectors,
                              const struct mst_offer *offer, uint32_t *ret_index)
{
    for (uint32_t i = 0; i < selectors.n; i++) {
        const mst_match result = match(d, selectors.v[i], offer);
        if (result != MST_MATCH_YES) {
            *ret_index = i;
            return result;
        }
    }
    return MST_MATCH_YES;
}

bool mst_class_includes(const struct mst_devices *d, const struct mst_class_row *klass,
                        const struct mst_offer *offer)
{
    struct mst_device_budget *b = d->budget;
    const struct mst_meter meter = b->meter;
    const bool previews = b->previews;
    uint32_t index;
    b->meter = MST_METER_IDLE;
    b->previews = true;
    const mst_match result = mst_selectors_match(d, klass->selectors, offer, &index);
    b->meter = meter;
    b->previews = previews;
    return result == MST_MATCH_YES;
}

void mst_selectors_sift(const struct mst_devices *d, mst_selectors selectors,
                        const struct mst_offer **offers, uint32_t count)
{
    enum { SIFT_EFFORT = 20000, SIFT_STEPS = 500 };
    for (uint32_t i = 0; i < selectors.n; i++) {
        struct mst_err err;
        struct mst_cel_result result;
        struct mst_cel_program *program =
            mst_cel_compile_within(selectors.v[i]->text, SIFT_EFFORT, &result.effort, &err);
        if (program)
            mst_cel_limit_cost(program, SIFT_STEPS);
        for (uint32_t k = 0; k < count; k++)
            if (!program || !offers[k] || evaluate(d, program, offers[k], &result, &err) ||
                !result.matches)
                offers[k] = NULL;
        mst_cel_free(program);
    }
}

struct mst_str mst_selector_error(const struct mst_devices *d, const struct mst_selector *selector,
                                  const struct mst_offer *offer, struct mst_arena *arena)
{
    static const char advice[] = ". consider using CEL optional chaining (.? followed by "
                                 "orValue()) or guarding the check with has() for optional fields";
    /* The memo that has the error has its message. */
    const struct compiled *compiled = compiled_of(d, selector);
    mst_assert(compiled);
    if (!compiled->program)
        return mst_arena_printf(arena, ": CEL compile error: %s", compiled->error);
    const struct evaluated *result = evaluated_of(d, selector, compiled->program, offer);
    mst_assert(result && result->rc != MST_OK);
    const char *position = d->options.fix_device_allocator
                               ? mst_arena_printf(arena, "%u:%u: ", result->line, result->column).p
                               : "";
    return mst_arena_printf(arena, " on device %s: CEL runtime error: %s%s%s",
                            mst_device_text(d, offer->account->id, arena).p, position,
                            result->error, result->rc == MST_ENOTFOUND ? advice : "");
}
