/*
 * fn_quantity.c - Kubernetes' quantity library.
 */
#include "cel/cel_internal.h"

#include <stdlib.h>

/* isInteger() depends on how Kubernetes stores the value: it is false for "1000m" and "1.5Gi". */
typedef enum { WHOLE, FRACTIONAL, BIG } storage;

struct cel_quantity {
    struct mst_quantity value;
    storage storage;
};

/* `text` is a valid quantity. */
static storage storage_of(const char *text)
{
    static const char prefixes[] = "num kMGTPE";
    text += strspn(text, "+-0");
    size_t whole = strspn(text, "0123456789");
    text += whole + (text[whole] == '.');
    long fraction = (long)strspn(text, "0123456789"), digits = (long)MST_MAX(whole, 1) + fraction;
    text += fraction;
    bool binary = *text && text[1] == 'i';
    long exponent = 0;
    if (*text && text[1] && !binary)
        exponent = strtol(text + 1, NULL, 10);
    else if (*text)
        exponent = 3 * (strchr(prefixes, *text == 'K' ? 'k' : *text) - prefixes) - 9;
    if (binary)
        return fraction || digits + exponent > 14 ? BIG : WHOLE;
    return digits > 18 || exponent < fraction - 9 ? BIG : exponent < fraction ? FRACTIONAL : WHOLE;
}

static struct cel_value boxed(struct cel_run *run, struct cel_quantity quantity)
{
    if (quantity.value.saturated)
        return mst_cel_error(run, "quantities above 1.7e29 are unsupported");
    struct cel_quantity *box = MST_NEW(run->arena, struct cel_quantity);
    *box = quantity;
    return (struct cel_value){ .kind = CEL_QUANTITY, .quantity = box };
}

struct cel_value mst_cel_quantity(struct cel_run *run, struct mst_str text)
{
    struct cel_quantity quantity;
    struct mst_err err;
    text = mst_arena_str(run->arena, text);
    if (mst_quantity_parse(text, &quantity.value, &err))
        return mst_cel_error(run, "%s", err.text);
    quantity.storage = storage_of(text.p);
    return boxed(run, quantity);
}

int mst_cel_quantity_order(const struct cel_quantity *a, const struct cel_quantity *b)
{
    return mst_quantity_cmp(&a->value, &b->value);
}

static struct cel_value parse(struct cel_run *run, const struct cel_value *args, int only_test)
{
    struct mst_quantity value;
    return only_test ? cel_bool(mst_quantity_parse(args[0].s, &value, NULL) == MST_OK)
                     : mst_cel_quantity(run, args[0].s);
}

static struct cel_value compare(struct cel_run *run, const struct cel_value *args, int wanted)
{
    int order = mst_cel_quantity_order(args[0].quantity, args[1].quantity);
    (void)run;
    return wanted ? cel_bool(order == wanted) : cel_int(order);
}

enum { SIGN, AS_FLOAT, IS_INTEGER, AS_INTEGER };

static struct cel_value property(struct cel_run *run, const struct cel_value *args, int which)
{
    const struct cel_quantity *q = args[0].quantity;
    if (which == SIGN)
        return cel_int(mst_quantity_sign(&q->value));
    if (which == AS_FLOAT)
        return cel_double(mst_quantity_approximate(&q->value));
    int64_t whole = mst_quantity_value(&q->value);
    bool integer = q->storage == WHOLE && (mst_nano)whole * MST_NS_PER_S == q->value.nano;
    if (which == IS_INTEGER)
        return cel_bool(integer);
    return integer ? cel_int(whole) : mst_cel_error(run, "cannot convert value to integer");
}

static struct cel_value add(struct cel_run *run, const struct cel_value *args, int sign)
{
    struct cel_quantity sum = *args[0].quantity, term = { 0 };
    if (args[1].kind == CEL_INT)
        term.value.nano = (mst_nano)args[1].i * MST_NS_PER_S;
    else
        term = *args[1].quantity;
    if (sum.storage == BIG || term.storage == BIG || (sum.value.nano && term.value.nano))
        sum.storage = MST_MAX(sum.storage, term.storage);
    else if (term.value.nano)
        sum.storage = term.storage;
    (sign > 0 ? mst_quantity_add : mst_quantity_sub)(&sum.value, &term.value);
    struct cel_value result = boxed(run, sum);
    result.sum = true;
    return result;
}

const struct cel_overload mst_cel_quantities[] = {
    { "quantity", "s", "q", parse, false },
    { "isQuantity", "s", "b", parse, true },
    { ".compareTo", "qq", "i", compare, 0 },
    { ".isLessThan", "qq", "b", compare, -1 },
    { ".isGreaterThan", "qq", "b", compare, 1 },
    { "sign", "q", "i", property, SIGN },
    { ".asApproximateFloat", "q", "d", property, AS_FLOAT },
    { ".isInteger", "q", "b", property, IS_INTEGER },
    { ".asInteger", "q", "i", property, AS_INTEGER },
    { ".add", "qq", "q", add, 1 },
    { ".add", "qi", "q", add, 1 },
    { ".sub", "qq", "q", add, -1 },
    { ".sub", "qi", "q", add, -1 },
    { 0 },
};
