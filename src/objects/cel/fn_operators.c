/*
 * fn_operators.c - arithmetic, comparison, membership and optionals.
 */
#include "cel/cel_internal.h"

#include <math.h>

static struct cel_value arithmetic(struct cel_run *run, const struct cel_value *args, int symbol)
{
    if (args[0].kind == CEL_DOUBLE) {
        double x = args[0].d, y = args[1].d;
        return cel_double(symbol == '+'   ? x + y
                          : symbol == '-' ? x - y
                          : symbol == '*' ? x * y
                                          : x / y);
    }
    __int128 x = cel_integer(args[0]), y = cel_integer(args[1]);
    if (y == 0 && symbol != '+' && symbol != '-' && symbol != '*')
        return mst_cel_error(run, "%s by zero", symbol == '/' ? "division" : "modulus");
    __int128 exact;
    if (symbol == '*')
        exact = (__int128)((unsigned __int128)x * (unsigned __int128)y);
    else
        exact = symbol == '+' ? x + y : symbol == '-' ? x - y : x / y;
    struct cel_value result = { .kind = args[0].kind, .u = (uint64_t)exact };
    if (cel_integer(result) != exact)
        return mst_cel_error(run, "integer overflow");
    if (symbol == '%')
        result.u = (uint64_t)(x % y);
    return result;
}

static struct cel_value negate(struct cel_run *run, const struct cel_value *args, int kind)
{
    if (kind == CEL_INT || kind == CEL_DURATION)
        return arithmetic(run, (struct cel_value[]){ { .kind = (char)kind }, args[0] }, '-');
    return kind == CEL_BOOL ? cel_bool(!args[0].i) : cel_double(-args[0].d);
}

static struct cel_value sum(struct cel_run *run, const struct cel_value *args, int symbol)
{
    /* An empty list sums to the zero of its declared element type. */
    char declared = *run->node->type;
    struct cel_value total = { .kind = declared != CEL_DYN ? declared : CEL_INT };
    if (args[0].n)
        total.kind = args[0].v[0].kind;
    for (size_t i = 0; i < args[0].n && total.kind != CEL_ERROR; i++) {
        if (args[0].v[i].kind != total.kind)
            return mst_cel_no_overload(run);
        total = arithmetic(run, (struct cel_value[]){ total, args[0].v[i] }, symbol);
    }
    return total;
}

static struct cel_value concatenate(struct cel_run *run, const struct cel_value *args, int kind)
{
    if (kind == CEL_LIST) {
        struct cel_value list = mst_cel_collection(run, CEL_LIST, args[0].n + args[1].n);
        for (int side = 0; side < 2; side++)
            for (size_t i = 0; i < args[side].n; i++)
                list.v[list.n++] = args[side].v[i];
        return list;
    }
    size_t n = args[0].s.n + args[1].s.n;
    char *text = mst_arena_alloc(run->arena, n);
    memcpy(mempcpy(text, args[0].s.p, args[0].s.n), args[1].s.p, args[1].s.n);
    return (struct cel_value){ .kind = (char)kind, .s = { text, n } };
}

/* As in Kubernetes, != is true where == is an error. */
static struct cel_value equal(struct cel_run *run, const struct cel_value *args, int negated)
{
    struct cel_value result = mst_cel_equal(run, args[0], args[1]);
    return negated ? cel_bool(result.kind != CEL_BOOL || !result.i) : result;
}

enum { LESS = 1, SAME = 2, GREATER = 4 };

static bool is_nan(struct cel_value a)
{
    return a.kind == CEL_DOUBLE && isnan(a.d);
}

static struct cel_value relation(struct cel_run *run, const struct cel_value *args, int accepted)
{
    if (is_nan(args[0]) || is_nan(args[1]))
        return cel_bool(false);
    struct cel_value order = mst_cel_compare(run, args[0], args[1]);
    return order.kind == CEL_ERROR ? order : cel_bool(accepted & (1 << (order.i + 1)));
}

/* Whether Kubernetes keeps the right operand of `in` in a hash table. */
static bool is_hashed(const struct cel_node *node, struct cel_value in)
{
    if (in.kind == CEL_MAP)
        return in.n && !in.of_device;
    bool constant = node->operation == CEL_NEW_LIST && in.n;
    for (uint32_t i = 0; constant && i < node->count; i++)
        constant = node->children[i]->operation == CEL_LITERAL &&
                   strchr("biuds", node->children[i]->literal.kind);
    return constant;
}

/* `container` is the index of the list or map among the arguments. */
static struct cel_value contains(struct cel_run *run, const struct cel_value *args, int container)
{
    struct cel_value in = args[container];
    /* Kubernetes cannot hash these kinds, and abandons the whole evaluation. */
    if (container == 1 && (args[0].kind == CEL_SEMVER || args[0].kind == CEL_BYTES) &&
        is_hashed(run->node->children[1], in)) {
        run->fatal = mst_cel_error(run, "'in' cannot look up type '%s' in this %s",
                                   mst_cel_kind_name(args[0].kind), mst_cel_kind_name(in.kind));
        return run->fatal;
    }
    if (container == 0 && in.kind != CEL_LIST)
        in = mst_cel_some(run, in);
    return cel_bool(mst_cel_find(run, in, args[1 - container]) != NULL);
}

static bool is_zero(struct cel_value a)
{
    switch (a.kind) {
    case CEL_BOOL:
    case CEL_INT:
    case CEL_UINT:
    case CEL_DURATION: return a.i == 0;
    case CEL_TIMESTAMP: return a.time.unix_s == CEL_YEAR_1_UNIX_S && !a.time.nanos;
    case CEL_DOUBLE: return a.d == 0;
    case CEL_STRING:
    case CEL_BYTES: return a.s.n == 0;
    case CEL_LIST:
    case CEL_MAP: return a.n == 0;
    default: return a.kind == CEL_NULL;
    }
}

static struct cel_value optional_of(struct cel_run *run, const struct cel_value *args,
                                    int unless_zero)
{
    if (!args[0].kind || (unless_zero && is_zero(args[0])))
        return (struct cel_value){ .kind = CEL_OPTIONAL };
    return mst_cel_some(run, args[0]);
}

static struct cel_value optional_value(struct cel_run *run, const struct cel_value *args,
                                       int only_test)
{
    if (only_test)
        return cel_bool(args[0].n);
    return args[0].n ? args[0].v[0] : mst_cel_error(run, "optional.none() dereference");
}

const struct cel_overload mst_cel_operators[] = {
    { "+", "NN", "N", arithmetic, '+' },
    { "-", "NN", "N", arithmetic, '-' },
    { "*", "NN", "N", arithmetic, '*' },
    { "/", "NN", "N", arithmetic, '/' },
    { "%", "ii", "i", arithmetic, '%' },
    { "%", "uu", "u", arithmetic, '%' },
    { ".sum", "LN", "N", sum, '+' },
    { ".sum", "Lp", "p", sum, '+' },
    { "+", "ss", "s", concatenate, CEL_STRING },
    { "+", "yy", "y", concatenate, CEL_BYTES },
    { "+", "LALA", "LA", concatenate, CEL_LIST },
    { "-", "i", "i", negate, CEL_INT },
    { "-", "d", "d", negate, CEL_DOUBLE },
    { "-", "p", NULL, negate, CEL_DURATION },
    { "!", "b", "b", negate, CEL_BOOL },
    { "==", "AA", "b", equal, false },
    { "!=", "AA", "b", equal, true },
    { "<", "##", "b", relation, LESS },
    { "<", "CC", "b", relation, LESS },
    { "<=", "##", "b", relation, LESS | SAME },
    { "<=", "CC", "b", relation, LESS | SAME },
    { ">", "##", "b", relation, GREATER },
    { ">", "CC", "b", relation, GREATER },
    { ">=", "##", "b", relation, GREATER | SAME },
    { ">=", "CC", "b", relation, GREATER | SAME },
    { "in", "ALA", "b", contains, 1 },
    { "in", "AMAB", "b", contains, 1 },
    { ".includes", "**", "b", contains, 0 },
    { "optional.of", "A", "OA", optional_of, false },
    { "optional.ofNonZeroValue", "A", "OA", optional_of, true },
    { "optional.none", "", "O_", optional_of, false },
    { ".hasValue", "OA", "b", optional_value, true },
    { ".value", "OA", "A", optional_value, false },
    { 0 },
};
