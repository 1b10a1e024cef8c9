/*
 * program.c - a selector from text to result, and the positions of its errors.
 */
#include "cel/cel_internal.h"

#include <stdarg.h>
#include <stdio.h>

#include "base/utf8.h"
#include "codec/json.h"

struct mst_cel_program {
    struct mst_arena arena;
    struct mst_str text;
    struct cel_node *root;
    struct cel_value *variables;
    uint64_t reads, effort_max, withheld;
};

void *mst_cel_reject(struct cel_compiler *compiler, uint32_t at, const char *format, ...)
{
    if (compiler->failure.p)
        return NULL;
    char text[300];
    va_list args;
    va_start(args, format);
    (void)vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    compiler->failure = mst_arena_str(compiler->arena, mst_str_of(text));
    compiler->failure_at = at;
    return NULL;
}

static void locate(struct mst_str text, uint32_t at, struct mst_cel_result *out)
{
    mst_assert(at <= text.n);
    out->line = out->column = 1;
    for (uint32_t i = 0; i < at; i++) {
        if (text.p[i] == '\n') {
            out->line++;
            out->column = 1;
        } else if (!mst_utf8_continues(text.p[i])) {
            out->column++;
        }
    }
}

static struct cel_node *compile(struct cel_compiler *compiler, struct mst_str expression)
{
    if (expression.n > MST_CEL_LENGTH_MAX)
        return mst_cel_reject(compiler, 0, "longer than %d bytes", MST_CEL_LENGTH_MAX);
    MST_AUTO(mst_buf) clean = { 0 };
    mst_utf8_clean(expression.p ? expression : MST_STR(""), &clean);
    compiler->text = mst_arena_str(compiler->arena, mst_buf_span(&clean));
    struct cel_node *root = mst_cel_parse(compiler);
    const char *type = root ? mst_cel_check(compiler, root) : NULL;
    if (!type)
        return NULL;
    if (*type != CEL_BOOL && !cel_is_dynamic(*type))
        return mst_cel_reject(compiler, root->at,
                              "must evaluate to bool or the unknown type, not %s",
                              mst_cel_kind_name(*type));
    return root;
}

struct mst_cel_program *mst_cel_compile(struct mst_str expression, struct mst_err *err)
{
    uint64_t effort;
    return mst_cel_compile_within(expression, 0, &effort, err);
}

struct mst_cel_program *mst_cel_compile_within(struct mst_str expression, uint64_t effort_max,
                                               uint64_t *ret_effort, struct mst_err *err)
{
    enum { STEPS_PER_SOURCE_BYTE = 8, BYTES_PER_STEP = 4 };
    struct mst_cel_program *program = mst_calloc(1, sizeof(*program));
    struct cel_compiler compiler = { .arena = &program->arena, .effort_max = effort_max };
    program->root = compile(&compiler, expression);
    program->effort_max = effort_max;
    *ret_effort = compiler.effort + STEPS_PER_SOURCE_BYTE * expression.n +
                  mst_cel_bytes(program) / BYTES_PER_STEP;
    mst_assert(!program->root == (compiler.failure.p != NULL));
    if (!program->root) {
        struct mst_cel_result where;
        locate(compiler.text, compiler.failure_at, &where);
        (void)mst_fail(err, MST_EINVAL, "compilation failed: %u:%u: %s", where.line, where.column,
                       compiler.failure.p);
        mst_cel_free(program);
        return NULL;
    }
    program->text = compiler.text;
    program->variables = MST_NEW_N(&program->arena, struct cel_value, compiler.slot_count);
    program->reads = mst_cel_find_reads(&compiler, program->root);
    return program;
}

size_t mst_cel_bytes(const struct mst_cel_program *program)
{
    enum { ARENA_SLACK = 4096 };
    return sizeof(*program) + program->arena.bytes + ARENA_SLACK;
}

uint64_t mst_cel_reads(const struct mst_cel_program *program)
{
    return program->reads;
}

void mst_cel_limit_cost(struct mst_cel_program *program, uint32_t steps)
{
    program->withheld = MST_CEL_COST_MAX - MST_MIN(steps, (uint32_t)MST_CEL_COST_MAX);
}

void mst_cel_free(struct mst_cel_program *program)
{
    if (!program)
        return;
    mst_arena_done(&program->arena);
    mst_free(program);
}

static mst_rc conclude(struct cel_run *run, struct cel_value value, struct mst_err *err)
{
    if (!cel_charge(run, 0))
        return mst_fail(err, MST_ELIMIT, "operation cancelled: actual cost limit exceeded");
    if (value.kind == CEL_ERROR)
        return mst_fail(err, mst_str_has_prefix(value.s, CEL_NO_KEY) ? MST_ENOTFOUND : MST_EINVAL,
                        "%.*s", MST_ARG(value.s));
    if (value.kind != CEL_BOOL)
        return mst_fail(err, MST_EINVAL, "CEL result of type %s could not be converted to bool",
                        mst_cel_kind_name(value.kind));
    return MST_OK;
}

mst_rc mst_cel_matches(struct mst_cel_program *program, const struct mst_cel_device *device,
                       struct mst_cel_result *out, struct mst_err *err)
{
    enum { BYTES_PER_STEP = 32 }; /* memory tells of work such as making error messages */
    MST_AUTO(mst_arena) scratch = { 0 };
    struct cel_run run = { .arena = &scratch,
                           .variables = program->variables,
                           .node = program->root,
                           .extra_max = program->effort_max };
    run.variables[0] = mst_cel_device_value(&run, device);
    run.cost = program->withheld;
    struct cel_value value = mst_cel_eval(&run, program->root);
    if (run.fatal.kind)
        value = run.fatal;
    mst_rc rc = conclude(&run, value, err);
    *out = (struct mst_cel_result){ .matches = !rc && value.i,
                                    .cost = (uint32_t)MST_MIN(run.cost, MST_CEL_COST_MAX),
                                    .effort = run.extra + scratch.bytes / BYTES_PER_STEP };
    out->effort += out->cost;
    if (rc)
        locate(program->text, value.kind == CEL_ERROR ? value.at : program->root->at, out);
    return rc;
}
