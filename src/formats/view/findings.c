/*
 * findings.c - prints findings. The table wraps its last column, which holds whole sentences.
 */
#include "view/findings.h"

#include "codec/json.h"
#include "view/equal_pods.h"
#include "view/job_words.h"
#include "view/table.h"

enum { LEVEL_WIDTH = 12, COLUMN_GAP = 3, TEXT_WIDTH = 80 };

static const struct {
    const char *name;
    mst_style style;
} levels[MST_FINDING_LEVELS] = {
    [MST_FINDING_BLOCKER] = { "blocker", MST_STYLE_BAD },
    [MST_FINDING_WARNING] = { "warning", MST_STYLE_BOLD },
    [MST_FINDING_UNCHECKED] = { "unchecked", MST_STYLE_DIM },
    [MST_FINDING_INFO] = { "info", MST_STYLE_PLAIN },
    [MST_FINDING_OK] = { "ok", MST_STYLE_GOOD },
};

static struct mst_str copy(struct mst_findings *findings, struct mst_str text)
{
    return text.n ? mst_arena_str(&findings->arena, text) : MST_STR("");
}

void mst_findings_add(struct mst_findings *findings, struct mst_finding finding)
{
    mst_assert(finding.remedy.n || finding.level >= MST_FINDING_INFO);
    finding.object = copy(findings, finding.object);
    finding.message = copy(findings, finding.message);
    finding.remedy = copy(findings, finding.remedy);
    findings->count[finding.level]++;
    mst_vec_push(&findings->list, finding);
}

/* What an object of the form "Kind ns/name" is part of. */
struct subject {
    struct mst_str ns, job;
    uint64_t equal; /* 0: it stands alone */
};

static struct subject subject_of(const struct mst_findings *findings, struct mst_str object)
{
    static const mst_entity_kind kinds[] = { MST_ENTITY_POD, MST_ENTITY_GROUP,
                                             MST_ENTITY_COMPOSITE };
    struct subject s = { 0 };
    const char *slash = memchr(object.p, '/', object.n);
    const char *space = slash ? memrchr(object.p, ' ', (size_t)(slash - object.p)) : NULL;
    if (!findings->scenario || !space)
        return s;
    const struct mst_str kind = { object.p, (size_t)(space - object.p) };
    const struct mst_str name = { slash + 1, (size_t)(object.p + object.n - slash - 1) };
    s.ns = (struct mst_str){ space + 1, (size_t)(slash - space - 1) };
    for (size_t i = 0; i < MST_COUNT(kinds); i++)
        if (mst_str_is(kind, mst_entity_kind_name(kinds[i])))
            s.job = mst_job_of_entity(findings->scenario, kinds[i], s.ns, name);
    (void)mst_map_get(&findings->equal, object, &s.equal);
    return s;
}

static struct mst_finding in_job_words(const struct mst_findings *findings, struct mst_finding f,
                                       struct mst_arena *arena)
{
    const struct subject s = subject_of(findings, f.object);
    if (!s.ns.n)
        return f;
    f.object = s.equal ? mst_equal_pods_title(mst_job_qualified(s.job, s.ns, arena), f.object,
                                              (uint32_t)s.equal, arena)
                       : mst_job_words(findings->scenario, s.ns, f.object, arena);
    f.message = mst_job_words(findings->scenario, s.ns, f.message, arena);
    f.remedy = mst_job_words(findings->scenario, s.ns, f.remedy, arena);
    return f;
}

static size_t word_length(struct mst_str text, size_t at)
{
    const char *space = memchr(text.p + at, ' ', text.n - at);
    return (space ? (size_t)(space - text.p) : text.n) - at;
}

/* Prints "label: text". The first line is already indented. Long words are not split. */
static void print_wrapped(struct mst_str label, struct mst_str text, int indent,
                          struct mst_buf *out)
{
    mst_styled(out, false, MST_STYLE_PLAIN, label);
    mst_buf_text(out, label.n ? ":" : "");
    for (size_t at = 0, column = label.n ? label.n + 1 : 0; at < text.n;) {
        const size_t n = word_length(text, at);
        if (column && column + 1 + n > TEXT_WIDTH) {
            mst_buf_printf(out, "\n%*s", indent, "");
            column = 0;
        } else if (column) {
            mst_buf_char(out, ' ');
            column++;
        }
        mst_styled(out, false, MST_STYLE_PLAIN, (struct mst_str){ text.p + at, n });
        column += n;
        at += n + 1;
    }
    mst_buf_char(out, '\n');
}

static void print_row(const struct mst_findings *findings, uint32_t index, int check_width,
                      bool colours, struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_finding shown = in_job_words(findings, findings->list.v[index], &arena);
    const struct mst_finding *f = &shown;
    const struct mst_str level = mst_str_of(levels[f->level].name);
    const int indent = LEVEL_WIDTH + check_width;
    mst_styled(out, colours, levels[f->level].style, level);
    mst_buf_printf(out, "%*s%-*s ", LEVEL_WIDTH - (int)level.n, "", check_width - 1, f->check);
    print_wrapped(f->object, f->message, indent, out);
    if (!f->remedy.n)
        return;
    mst_buf_printf(out, "%*s", indent, "");
    print_wrapped(MST_STR("Remedy"), f->remedy, indent, out);
}

/* Prints the heading unless the table has one, and returns the width of the column of checks. */
static int begin_table(const struct mst_findings *findings, struct mst_buf *out)
{
    if (findings->check_width)
        return findings->check_width;
    size_t longest = strlen("CHECK");
    for (uint32_t i = 0; i < findings->list.n; i++)
        longest = MST_MAX(longest, strlen(findings->list.v[i].check));
    const int width = (int)longest + COLUMN_GAP;
    if (findings->list.n)
        mst_buf_printf(out, "%-*s%-*sFINDING\n", LEVEL_WIDTH, "LEVEL", width, "CHECK");
    return width;
}

void mst_findings_print_blockers(struct mst_findings *findings, bool colours, struct mst_buf *out)
{
    mst_assert(findings->list.n);
    findings->check_width = begin_table(findings, out);
    for (; findings->printed < findings->list.n; findings->printed++)
        if (findings->list.v[findings->printed].level == MST_FINDING_BLOCKER)
            print_row(findings, findings->printed, findings->check_width, colours, out);
}

void mst_findings_print(const struct mst_findings *findings, bool colours, struct mst_buf *out)
{
    const uint32_t *count = findings->count;
    const int width = begin_table(findings, out);
    for (uint32_t level = 0; level < MST_FINDING_LEVELS; level++)
        for (uint32_t i = level == MST_FINDING_BLOCKER ? findings->printed : 0;
             i < findings->list.n; i++)
            if (findings->list.v[i].level == level)
                print_row(findings, i, width, colours, out);
    mst_buf_printf(out, "%s%u blocker%s, %u warning%s", findings->list.n ? "\n" : "",
                   count[MST_FINDING_BLOCKER], count[MST_FINDING_BLOCKER] == 1 ? "" : "s",
                   count[MST_FINDING_WARNING], count[MST_FINDING_WARNING] == 1 ? "" : "s");
    if (count[MST_FINDING_UNCHECKED])
        mst_buf_printf(out, ", %u unchecked", count[MST_FINDING_UNCHECKED]);
    mst_buf_char(out, '\n');
}

static void write_finding(const struct mst_findings *findings, const struct mst_finding *f,
                          struct mst_json_writer *w)
{
    const struct subject s = subject_of(findings, f->object);
    mst_jw_object_begin(w);
    mst_jw_put_text(w, "level", levels[f->level].name);
    mst_jw_put_text(w, "check", f->check);
    mst_jw_put_str(w, "object", f->object);
    if (s.job.n)
        mst_jw_put_str(w, "job", s.job);
    mst_jw_put_str(w, "message", f->message);
    mst_jw_put_str(w, "remedy", f->remedy);
    mst_jw_object_end(w);
}

void mst_findings_json(const struct mst_findings *findings, struct mst_buf *out)
{
    struct mst_json_writer w = { .out = out, .indent = 2 };
    mst_jw_object_begin(&w);
    mst_jw_put_array(&w, "findings");
    for (uint32_t level = 0; level < MST_FINDING_LEVELS; level++)
        for (uint32_t i = 0; i < findings->list.n; i++)
            if (findings->list.v[i].level == level)
                write_finding(findings, &findings->list.v[i], &w);
    mst_jw_array_end(&w);
    mst_jw_put_object(&w, "summary");
    for (uint32_t level = 0; level < MST_FINDING_LEVELS; level++) {
        mst_jw_key(&w, levels[level].name);
        mst_jw_int(&w, findings->count[level]);
    }
    mst_jw_object_end(&w);
    mst_jw_object_end(&w);
    mst_buf_char(out, '\n');
}

void mst_findings_done(struct mst_findings *findings)
{
    mst_vec_done(&findings->list);
    mst_map_done(&findings->equal);
    mst_arena_done(&findings->arena);
}
