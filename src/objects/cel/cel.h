/*
 * cel.h - CEL expressions that select devices: compile once, evaluate per device.
 *
 * Steps only approximate Kubernetes' cost units, and no cost is estimated statically, so the two
 * can disagree near the limit. A few expressions that Kubernetes rejects are evaluated: those with
 * a list whose element type must be inferred from its uses, such as [?optional.none(), 1]. sum()
 * over a duration and a timestamp is an error only here.
 * The simpler count of steps suffices, because only pathological expressions reach the limit.
 *
 * Invariants: the result depends on the expression and the device alone, so callers may cache it.
 *             An expression that cannot be evaluated is an error, never false.
 * Source:     kubernetes v1.37 k8s.io/dynamic-resource-allocation/cel, with cel-go v0.29.2.
 */
#ifndef MST_CEL_H
#define MST_CEL_H

#include "api/quantity.h"

enum {
    MST_CEL_LENGTH_MAX = 10240, /* bytes of an expression, as the API allows */
    MST_CEL_DEPTH_MAX = 250,    /* nested operations */
    MST_CEL_COST_MAX = 1000000, /* steps of one evaluation */
};

typedef enum {
    MST_CEL_UNSET, /* no value field is set: an error when the attribute is used */
    MST_CEL_BOOL,
    MST_CEL_INT,
    MST_CEL_STRING,
    MST_CEL_VERSION,
} mst_cel_attribute_type;

/* `number` holds a bool or an int, `text` a string or a version. */
struct mst_cel_scalar {
    int64_t number;
    struct mst_str text;
};

/* Names are "domain/id", or "id" for the domain of the driver. */
struct mst_cel_attribute {
    struct mst_str name;
    mst_cel_attribute_type type;
    bool list; /* false: value_count is 1 */
    const struct mst_cel_scalar *values;
    uint32_t value_count;
};

struct mst_cel_capacity {
    struct mst_str name;
    struct mst_quantity value;
};

/* The variable `device`. Borrowed for the duration of a call. */
struct mst_cel_device {
    struct mst_str driver;
    bool allow_multiple_allocations;
    const struct mst_cel_attribute *attributes;
    uint32_t attribute_count;
    const struct mst_cel_capacity *capacities;
    uint32_t capacity_count;
};

struct mst_cel_program;

/*
 * Parses and type-checks a selector; the text is copied. NULL on failure, with
 * "compilation failed: LINE:COLUMN: cause" in `err`.
 */
struct mst_cel_program *mst_cel_compile(struct mst_str expression, struct mst_err *err);
/*
 * Effort is in steps too, but includes slow operations, such as printing a double. The compilation,
 * and each evaluation, fails if those need more than `effort_max` (0: no limit).
 */
struct mst_cel_program *mst_cel_compile_within(struct mst_str expression, uint64_t effort_max,
                                               uint64_t *ret_effort, struct mst_err *err);
/* Lowers MST_CEL_COST_MAX for this program. The cost of a result then includes the difference. */
void mst_cel_limit_cost(struct mst_cel_program *program, uint32_t steps);
void mst_cel_free(struct mst_cel_program *program);
/* The memory that it holds. */
size_t mst_cel_bytes(const struct mst_cel_program *program);

/*
 * A Bloom filter of the attributes whose values can influence the result or the cost: it contains
 * all mst_cel_name_bits of each such name.
 */
uint64_t mst_cel_reads(const struct mst_cel_program *program);
uint64_t mst_cel_name_bits(struct mst_str attribute);

/* What an evaluation found, also when it failed. */
struct mst_cel_result {
    bool matches;
    uint32_t cost;         /* steps taken */
    uint64_t effort;       /* see mst_cel_compile_within */
    uint32_t line, column; /* of the operation that failed, from 1 */
};

/*
 * Evaluates the selector.
 *
 * Errors   MST_ENOTFOUND: "no such key: NAME". MST_ELIMIT: the cost limit. MST_EINVAL: any other.
 */
mst_rc mst_cel_matches(struct mst_cel_program *program, const struct mst_cel_device *device,
                       struct mst_cel_result *out, struct mst_err *err) MST_WARN_UNUSED;

/* A compiled pattern (RE2 syntax) in the arena; NULL on failure. */
const void *mst_cel_regex_compile(struct mst_arena *arena, struct mst_str pattern,
                                  struct mst_err *err);
/* Whether it matches any part of `s`; false if that takes too many steps to decide. */
bool mst_cel_regex_matches(const void *regex, struct mst_str s);

#endif
