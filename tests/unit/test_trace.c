/* Reading traces: the forms that files come in, and the messages for those that are ambiguous. */
#include "analysis/outcome.h"
#include "tap.h"
#include "trace/values.h"

struct example {
    const char *text, *want;
    struct mst_trace_options options;
};

#define HEAD "submit,duration,gpus\n"
#define GIB "1073741824"

/* One "submit+duration pods x gpus/cpu/memory" per job and then the remarks, or the first error. */
static void describe(const struct example *example, struct mst_buf *out)
{
    MST_AUTO(mst_trace) trace = { 0 };
    MST_AUTO(mst_diags) diags = { 0 };
    if (!mst_trace_read(&trace, mst_str_of(example->text), &example->options, &diags)) {
        mst_diag_print(&diags.list.v[0], out);
        return;
    }
    for (uint32_t i = 0; i < trace.jobs.n; i++) {
        const struct mst_trace_job *job = &trace.jobs.v[i];
        const struct mst_str team = trace.teams.list.v[job->team].text;
        mst_buf_printf(out, "%s%.10g+%.10g %ux%lld", i ? "; " : "", (double)job->submit_ms / 1e3,
                       (double)job->duration_ms / 1e3, job->pods, (long long)job->amounts[0]);
        if (job->amounts[1] || job->amounts[2])
            mst_buf_printf(out, "/%lld/%lld", (long long)job->amounts[1],
                           (long long)job->amounts[2]);
        if (team.n)
            mst_buf_printf(out, " %.*s", MST_ARG(team));
        if (job->priority)
            mst_buf_printf(out, " p%d", job->priority);
        if (job->limit_s)
            mst_buf_printf(out, " max%u", job->limit_s);
        if (job->waited_ms > 0)
            mst_buf_printf(out, " waited%lld", (long long)job->waited_ms / 1000);
    }
    for (uint32_t i = 0; i < trace.remarks.n; i++)
        mst_buf_printf(out, " [%u@%u %s]", trace.remarks.v[i].rows, trace.remarks.v[i].first_line,
                       trace.remarks.v[i].text);
}

static void check_all(struct mst_test *t, const struct example *examples, size_t count, bool errors)
{
    for (size_t i = 0; i < count; i++) {
        MST_AUTO(mst_buf) got = { 0 };
        t_case(t, examples[i].text);
        describe(&examples[i], &got);
        if (errors)
            got.n = MST_MIN(got.n, strlen(examples[i].want));
        t_str(t, mst_buf_span(&got), examples[i].want);
    }
}

#define E(text, want)                                                                              \
    {                                                                                              \
        text, want,                                                                                \
        {                                                                                          \
            0                                                                                      \
        }                                                                                          \
    }

static void test_layouts(struct mst_test *t)
{
    static const struct example examples[] = {
        E(HEAD "20,5,2\n10,7,1", "0+7 0x1; 10+5 0x2"),
        E("GPUs ; Run Time ;SUBMIT_TIME;\r\n\r\n;;;\r\n 1; 7;10;\r\n", "0+7 0x1"),
        E("submit\tduration\tgpus\r0\t7\t1\r5\t7\t\r",
          "0+7 0x1; 5+7 0x0 [1@3 no GPUs given, read as 0] [1@3 the job requests nothing]"),
        E("Jobs of March\nDate,2026-04-01\n\n" HEAD "0,7,1\n# note\n" HEAD "Total,7,1\n",
          "0+7 0x1 [2@1 above the header] [1@6 comment] [1@7 repeated header] [1@8 total]"),
        E("submit_days,start,end,gpus,team\n46085,46085,46085.5,1,LLM\n46086,46086,46087,1,llm",
          "0+43200 0x1 LLM; 86400+86400 0x1 LLM"),
        E("|submit|duration|gpus|\n|---|---|---|\n|0|7|1|\n", "0+7 0x1"),
        E("team,submit,duration,gpus\n\"a,\"\"b\"\"\nc\",0,7,1\nK\xF6ln,1,,1\nK\xF6ln,2,7,1\n",
          "0+7 0x1 a,\"b\"\nc; 2+7 0x1 K\xC3\xB6ln [1@2 a quoted cell spans several lines] [1@4 no "
          "run time]"),
        E("submit,start,end,gpus,user,account\n5,15,75,1,u,a\nNA,1,2,1,u,a\n",
          "0+60 0x1 a waited10 [1@3 no submit time]"),
        E("submit,duration,gpus,priority,time_limit\n0,90,1,-5,1m\n",
          "0+90 0x1 p-5 max90 [1@2 time limit raised to the run time]"),
        E("submit,start,end,gpus\n1772614800,0,1772614860,1\n1772614800,1772614801,1772614803,1\n",
          "0+2 0x1 waited1 [1@2 never started]"),
        E("submit,start,end,gpus\n2026-03-04,1970-01-01 01:00,2026-03-05,1\n"
          "2026-03-04,2026-03-04,2026-03-05,1\n",
          "0+86400 0x1 [1@2 never started]"),
        E("submit,start,end,gpus\n0,0,5,1\n3,-1,-1,1\n", "0+5 0x1 [1@3 never started]"),
    };
    check_all(t, examples, MST_COUNT(examples), false);
}

static void test_resources(struct mst_test *t)
{
    static const struct example examples[] = {
        E("submit,duration,pods,gpus,cpu,memory\n0,1,2,8,500m,512Mi", "0+1 2x16/1000/" GIB),
        E("submit,duration,replicas,total_gpus\n0,1,2.0,8", "0+1 2x8"),
        E("submit,duration,nodes,gpus\n0,1,2,8", "0+1 2x8"),
        E("submit,duration,nodes,GPUs per node\n0,1,2,8", "0+1 2x16"),
        E("submit,duration,cpu_milli,Memory (MiB)\n0,1,250,1 024", "0+1 0x0/250/" GIB),
        E("submit,duration,memory\n0,1,2 GB\n0,1," GIB, "0+1 0x0/0/2000000000; 0+1 0x0/0/" GIB),
        E("submit,duration,pods,amd.com/gpu\n0,1,3,0.5",
          "0+1 3x3 [1@2 fraction of a GPU, rounded up]"),
    };
    check_all(t, examples, MST_COUNT(examples), false);
}

static void test_numbers_and_durations(struct mst_test *t)
{
    static const struct example examples[] = {
        E(HEAD "0,1h30m,1\n0,1.5 hours,1\n0,01:30:00,1\n0,5.4e3,1",
          "0+5400 0x1; 0+5400 0x1; 0+5400 0x1; 0+5400 0x1"),
        E(HEAD "0,1-00:00:01,1\n0,\"1 day, 0:00:01.5\",1\n0,1-02,1",
          "0+86401 0x1; 0+86401.5 0x1; 0+93600 0x1"),
        E("submit_min,duration_h,gpus\n0,01:30,1\n2,2,1", "0+5400 0x1; 120+7200 0x1"),
        E("submit;duration;gpus\n0;1.234;1\n0;2,5;1", "0+1234 0x1; 0+2.5 0x1"),
        E(HEAD "0,\"1,234\",1\n0,\"1,234,567\",1", "0+1234 0x1; 0+1234567 0x1"),
        E(HEAD "11h,1,1\n12h,1,1", "0+1 0x1; 3600+1 0x1"),
        E(HEAD "0,1.234,1", "0+1.234 0x1"),
        { HEAD "0,\"1,234\",1", "0+1.234 0x1", { .decimal = ',' } },
    };
    check_all(t, examples, MST_COUNT(examples), false);
}

static void test_dates(struct mst_test *t)
{
    static const char *const pairs[][2] = {
        { "2026-03-04T09:00:00Z", "2026-03-05 10:01:00+01:00" },
        { "2026-03-04 09:00:00 UTC", "2026-03-05 03:31:00 -0530" },
        { "2026/3/4 9:00", "2026.03.05 09:01:00.000" },
        { "12/03/2026 09:00", "13/03/2026 09:01" },
        { "3/12/2026 12:00 AM", "3/13/2026 12:01:00 am" },
        { "04.03.2026 13:00", "05.03.2026 1:01 PM" },
        { "\"Mar 4, 2026 09:00\"", "05-MAR-26 09:01" },
        { "\"Sat, 28 February 2026\"", "2026-03-01 00:01" },
        { "1772614800", "1772701260" },
        { "1772614800000", "1772701260000" },
        { "0", "1d1m" },
    };
    for (size_t i = 0; i < MST_COUNT(pairs); i++) {
        MST_AUTO(mst_buf) text = { 0 };
        mst_buf_printf(&text, HEAD "%s,1,1\n%s,1,1%c", pairs[i][0], pairs[i][1], 0);
        check_all(t, &(struct example)E(text.p, "0+1 0x1; 86460+1 0x1"), 1, false);
        t_case(t, "");
    }
    static const struct example given[] = {
        { HEAD "03/04/26,1,1\n04/04/26,1,1",
          "0+1 0x1; 86400+1 0x1",
          { .order = MST_ORDER_DAY_FIRST } },
        { HEAD "03/04/2026,1,1\n04/04/2026,1,1",
          "0+1 0x1; 2678400+1 0x1",
          { .order = MST_ORDER_MONTH_FIRST } },
    };
    check_all(t, given, MST_COUNT(given), false);
}

static void test_spellings_of_a_date(struct mst_test *t)
{
    enum { DAY = 0, MORNING = 34200000, EVENING = 77400000 }; /* ms into 4 March 2026 */
    static const struct {
        const char *text;
        int64_t ms;
        bool zoned;
    } cases[] = {
        { "2026-03-04", DAY, false },
        { "2026-03-04T09:30", MORNING, false },
        { "2026-03-04 09:30", MORNING, false },
        { "2026-03-04 09:30:00", MORNING, false },
        { "2026-03-04T09:30:00Z", MORNING, true },
        { "2026-03-04T10:30:00+01:00", MORNING, true },
        { "2026-03-04T15:00+05:30", MORNING, true },
        { "2026-03-04 04:30:00-05", MORNING, true },
        { "2026-03-04 10:30:00.25 +0100 CET", MORNING + 250, true },
        { "2026-03-04 09:30:00,123456 UTC", MORNING + 123, true },
        { "Mar/04/2026 09:30", MORNING, false },
        { "Mar. 4 2026", DAY, false },
        { "Wed, 04 Mar 2026 09:30:00 GMT", MORNING, true },
        { "Wed Mar 04 2026 10:30:00 GMT+0100", MORNING, true },
        { "04/03/2026", DAY, false },
        { "4.3.26 21:30", EVENING, false },
        { "4 march 2026, 9:30\xE2\x80\xAFpm", EVENING, false },
        { "March 4, 2026 12:00 AM", DAY, false },
        { "04-MAR-26 09:30:00.000 PM UTC", EVENING, true },
    };
    const struct mst_notation notation = { .order = MST_ORDER_DAY_FIRST, .order_given = true };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct mst_moment moment;
        t_case(t, cases[i].text);
        t_ok(t, !mst_trace_moment(mst_str_of(cases[i].text), &notation, 0, &moment));
        t_int(t, moment.ms, INT64_C(1772582400000) + cases[i].ms);
        t_int(t, moment.kind, cases[i].zoned ? MST_MOMENT_ZONED : MST_MOMENT_LOCAL);
    }
}

/* strptime alone would find a date in most of these. */
static void test_no_date_is_made_of_parts_of_numbers(struct mst_test *t)
{
    static const char *const cases[] = {
        "Mar 2026",
        "Mar 2026 10:00",
        "Mar 45 10:00",
        "2026-03-45",
        "2026-03-45:30",
        "04/03/202",
        "04/03/20261",
        "45/03/2026",
        "43 Mar 10:00",
        "4 @ 2026",
        "Mar 4 09:30",
        "2026-03-04 09:3",
        "2026-03-04 09:75",
        "2026-03-04 24:00",
        "2026-03-04 09:30:60",
        "2026-03-04 09:30:7",
        "2026-03-04 13:30 PM",
        "2026-03-04 09:30+25:00",
        "2026-03-04 09:30+01005",
        "2026-03-04 09:30 UTC+1",
        "2026-03-04 09:30Z PM",
    };
    const struct mst_notation notation = { .order = MST_ORDER_DAY_FIRST, .order_given = true };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct mst_moment moment;
        t_case(t, cases[i]);
        t_ok(t, mst_trace_moment(mst_str_of(cases[i]), &notation, 0, &moment) != NULL);
    }
}

#define T0 "2026-03-04T09:00:00"
#define T1 "2026-03-04T09:01:00"

static void test_sacct(struct mst_test *t)
{
    static const struct example examples[] = {
        E("JobID|JobName|Priority|Submit|Start|End|Elapsed|Timelimit|AllocTRES|\n"
          "7_1|\"x|900|" T0 "|" T1
          "|Unknown|01:05|UNLIMITED|cpu=4,gres/gpu:a=2,gres/gpu=2,gres/gpumem=9G,mem=1G,node=2|\n"
          "7_1.batch|batch||" T1 "|" T1 "|Unknown|01:05||cpu=2,node=1|\n"
          "7_[2-5%1]|x|9|" T0 "|Unknown|Unknown|00:00:00|10:00||\n"
          "8|x|9|" T0 "|None|" T1 "|00:00:00|10:00||\n"
          "9+1|x|9|" T1 "|" T1 "|" T1 "|00:00:00|1-00:00:00|gres/gpu:a=1,gres/gpu:b=2,node=1|\n",
          "0+65 2x2/4000/" GIB
          " waited60; 60+0 1x3 max86400 [1@2 still running, replayed with the run time so far] "
          "[1@3 job step] [2@4 never started] [1@6 part of a heterogeneous job, replayed as a job "
          "of its own] [1@6 GPUs of several models, replayed on any]"),
        E("JobIDRaw|Submit|Eligible|ElapsedRaw|TimelimitRaw|NCPUS|NNodes|ReqMem\n"
          "1|" T0 "|" T1 "|5|2|4|2|256Mc\n2|" T0 "|Unknown|5|2|1K|2|0.50Gn\n",
          "0+5 2x0/1024000/" GIB " max120; 60+5 2x0/4000/" GIB " max120"),
        E("JobID|Submit|Elapsed|ReqTRES\n1|" T0 "|00:00:05|mem=1024,node=1\n1|" T0
          "|00:00:09|mem=1024,node=1\n"
          "1|" T1 "|00:00:03|gres/gpu=1\n",
          "0+9 1x0/0/" GIB "; 60+3 0x1 [1@2 repeated job]"),
        E("JobID|Submit|Start|Elapsed|AllocTRES|ReqTRES\n1|" T0 "|" T1 "|00:00:00||gres/gpu=8\n"
          "2|" T0 "|" T0 "|00:00:05||gres/gpu=2\n",
          "0+5 0x2 [1@2 never started]"),
        E("JobID|Submit|Start|End|AllocTRES\n1|" T0 "|" T1 "|" T1 "|\n2|" T0 "|" T0 "|" T1
          "|gres/gpu=2\n",
          "0+60 0x2 [1@2 never started]"),
        E("JobID|Submit|Elapsed|TotalCPU|ReqCPUS\n1|" T0 "|00:00:05|00:19.500|4\n",
          "0+5 0x0/4000/0"),
    };
    check_all(t, examples, MST_COUNT(examples), false);
}

#define TABLE                                                                                      \
    "id_job;id_user;priority;timelimit;time_submit;time_eligible;time_start;time_end;tres_alloc\n"
#define TWO_IDS TABLE "1;7;9;0;100;100;100;160;4=1,1001=2,1002=3\n"

static void test_slurm_table(struct mst_test *t)
{
    const struct mst_str ids[] = { MST_STR("gpus=1001"), MST_STR("gpus=1002"), MST_STR("gpus=1003"),
                                   MST_STR("ignore=1001") };
    const struct example examples[] = {
        E(TABLE "1;7;900;2;100;0;105;165;1=4,2=1024,3=18446744073709551614,4=2,5=9,1002=6\n"
                "2.0;8;950;4294967295.0;100;110;110;120;1=1,4=1\n3;8;1;5;100;4294967295;0;130;\n4;"
                "8;1;5;100;100;120;0;1=1\n",
          "0+60 2x6/4000/" GIB
          " 7 max120 waited5; 10+10 1x0/1000/0 8 [1@2 TRES 1002 read as GPUs; if sacctmgr show "
          "tres disagrees, add --trace-column ignore=1002] [1@4 never started] [1@5 no run time]"),
        E("time_submit,time_start,time_end,nodes_alloc,cpus_req,timelimit\n0,0,9,2,8,1",
          "0+9 2x0/8000/0 max60"),
        { TWO_IDS, "0+60 1x3 7", { .renames = ids + 1, .rename_count = 1 } },
        { TWO_IDS, "0+60 1x5 7", { .renames = ids, .rename_count = 2 } },
        { TABLE "1;7;9;0;100;100;100;160;1=1,1001=2",
          "0+60 0x0/1000/0 7",
          { .renames = ids + 3, .rename_count = 1 } },
    };
    const struct example errors[] = {
        E(TWO_IDS, "2:25: error: column tres_alloc: \"4=1,1001=2,1002=3\" has the id 1002, and the "
                   "file also 1001"),
        { TWO_IDS,
          "error: --trace-column gpus=1003: no job has this TRES id",
          { .renames = ids + 2, .rename_count = 1 } },
    };
    check_all(t, examples, MST_COUNT(examples), false);
    check_all(t, errors, MST_COUNT(errors), true);
}

#define SWF_END " 7 3 -1 1 1 -1 -1"
#define SWF_JOB "1 40000 5 60 4 -1 -1 2 90 -1 1" SWF_END

static void test_swf(struct mst_test *t)
{
    const struct mst_str renames[] = { MST_STR("gpus=processors"), MST_STR("team=group_id") };
    const struct example examples[] = {
        E("; Note: submit, duration, gpus\r\r  " SWF_JOB "\r1 40000 5 30 4 -1 -1 2 90 -1 2" SWF_END
          "\r\n2\t40010 -1 1.500 -1 -1 -1 8 -1.0 -1 0" SWF_END
          "\n3 40020 9 0 1 -1 -1 1 9 -1 5" SWF_END "\n4 40020 9 5 0 -1 -1 -1 9 -1 1" SWF_END,
          "0+60 0x0/4000/0 7 max90 waited5; 10+1.5 0x0/8000/0 7 [1@4 partial execution (status 2 "
          "to 4)] [1@5 no allocated processors given, read as those requested] [1@6 never started] "
          "[1@7 no processors]"),
        { SWF_JOB, "0+60 0x4 3 max90 waited5", { .renames = renames, .rename_count = 2 } },
    };
    static const struct example errors[] = {
        E("; Version: 2\n1 0 0 5 1\n", "2: error: the row has 5 fields, and the Standard Workload"),
        E(SWF_JOB "\n2 0 5 60 x -1 -1 2 90 -1 1" SWF_END,
          "2:10: error: column processors: \"x\" is not a number"),
    };
    check_all(t, examples, MST_COUNT(examples), false);
    check_all(t, errors, MST_COUNT(errors), true);
}

#define QUEUE "user,queue,submit,start,duration,gpus\n"

static void test_doubtful_columns(struct mst_test *t)
{
    const struct mst_str renames[] = { MST_STR("team=queue"), MST_STR("ignore=gpu_cards") };
    const struct example examples[] = {
        E(QUEUE "a,3,0,3,9,1\nb,0,1,1,9,1", "0+9 0x1 a waited3; 1+9 0x1 b [2@2 queue holds the "
                                            "wait in seconds, so it is not read as the team]"),
        { QUEUE "a,3,0,3,9,1\nb,0,1,1,9,1",
          "0+9 0x1 3 waited3; 1+9 0x1 0",
          { .renames = renames, .rename_count = 1 } },
        E(QUEUE "a,3,0,3,9,1\nb,1,1,1,9,1", "0+9 0x1 3 waited3; 1+9 0x1 1"),
        E(QUEUE "a,0,0,0,9,1\nb,0,1,1,9,1", "0+9 0x1 0; 1+9 0x1 0"),
        E("submit,run_time,wallclock_req,nodes_req,processors_req,gpus_req\n0,9,60.0,2,8,4",
          "0+9 2x4/8000/0 max60"),
        E("submit,duration,gpus,timelimit\n0,90,1,2\n0,90,1,4294967295",
          "0+90 0x1 max90; 0+90 0x1 [1@2 time limit raised to the run time; if limits are minutes, "
          "add --trace-column time_limit_min=TITLE]"),
        E("submit,duration,cpus,gpu_cards\n0,9,1,4",
          "0+9 0x0/1000/0 [1@2 no GPUs read; if the column gpu_cards gives them, add "
          "--trace-column gpus=TITLE]"),
        { "submit,duration,cpus,gpu_cards\n0,9,1,4",
          "0+9 0x0/1000/0",
          { .renames = renames + 1, .rename_count = 1 } },
        E("JobName|Submit|Elapsed|ReqCPUS|ReqMem|Timelimit|Priority\nrun.sh|" T0
          "|00:09|4|256Mc|01:00|70\nbatch|" T0 "|00:09|4|256Mc||\n",
          "0+9 0x0/4000/" GIB " max60 [1@3 job step] [1@2 no JobID, so steps may count as jobs "
          "unless sacct ran with -X]"),
    };
    check_all(t, examples, MST_COUNT(examples), false);
}

static void test_renames(struct mst_test *t)
{
    const struct mst_str renames[] = { MST_STR("duration_min=how long"), MST_STR("ignore=gpu"),
                                       MST_STR("team=user") };
    const struct example example = {
        "submit,duration,How Long,gpu,gpus,team,user\n0,1,2,a100,4,t,u",
        "0+120 0x4 u",
        { .renames = renames, .rename_count = 3 }
    };
    const struct example missing = {
        HEAD "0,1,1",
        "1: error: --trace-column duration_min=how long: the header has no such title",
        { .renames = renames, .rename_count = 1 }
    };
    check_all(t, &example, 1, false);
    check_all(t, &missing, 1, true);
}

static void test_errors(struct mst_test *t)
{
    static const struct example examples[] = {
        E("gpus,submit,duration\n\n1, 03/04/2026,1",
          "3:4: error: column submit: \"03/04/2026\" may be day/month or month/day, and no other "
          "row decides; add --trace-format day-first or"),
        E(HEAD "13/04/2026,1,1\n04/14/2026,1,1",
          "3:1: error: column submit: \"04/14/2026\" has day and month in another order"),
        E(HEAD "26/03/04,1,1", "2:1: error: column submit: \"26/03/04\" has a short year"),
        E(HEAD "2026-02-30,1,1", "2:1: error: column submit: \"2026-02-30\" is not a day"),
        E(HEAD "2026-02-03 09:00 CET,1,1",
          "2:1: error: column submit: \"2026-02-03 09:00 CET\" ends in unknown text"),
        E(HEAD T0 ",1,1\n" T0 "Z,1,1",
          "3:1: error: column submit: \"" T0 "Z\" mixes times with and without a zone"),
        E(HEAD T0 ",1,1\n5,1,1", "3:1: error: column submit: \"5\" mixes dates with numbers"),
        E(HEAD "09:00:00,1,1", "2:1: error: column submit: \"09:00:00\" is not a time"),
        E(HEAD "46085.375,1,1",
          "2: error: column submit: the times may be seconds or a spreadsheet's days"),
        E(HEAD "20260304,1,1", "2: error: column submit: the times may be seconds or YYYYMMDD"),
        E(HEAD "0,1,1\n1772614800,1,1",
          "3: error: column submit: this job is over 20 years after that of line 2"),
        E(HEAD "0,01:30,1", "2:3: error: column duration: \"01:30\" may be hours and minutes"),
        E(HEAD "0,-5,1", "2:3: error: column duration: \"-5\" is negative"),
        E(HEAD "0,1h30,1", "2:3: error: column duration: \"1h30\" is not a duration"),
        E(HEAD "0,\"1,234\",1", "2:3: error: column duration: \"1,234\" may have a decimal mark or "
                                "a thousands separator"),
        E("submit;duration;gpus\n0;1.234;1",
          "2:3: error: column duration: \"1.234\" may have a decimal mark"),
        E("submit;duration;gpus\n0;1,5;1\n0;1.5;1",
          "3:3: error: column duration: \"1.5\" has another decimal mark"),
        E(HEAD "0,1,two", "2:5: error: column gpus: \"two\" is not a number"),
        E(HEAD "0,1,5,1", "2:7: error: the row has 4 cells and the header 3"),
        E(HEAD "0,1", "2:3: error: the row has 2 cells and the header 3"),
        E(HEAD "0,\"1,1\n0,1,1", "2:3: error: this quote is not closed"),
        E("submit,duration,memory\n0,1,64", "2:5: error: column memory: \"64\" has no unit"),
        E("submit,duration,gpus,pods\n0,1,1,1.5",
          "2:7: error: column pods: \"1.5\" must give a whole number"),
        E("submit,start,end,gpus\n0,9,5,1", "2:5: error: column end: \"5\" is before the start"),
        E("submit,start,end,gpus\n0,0,9000000000,1",
          "2:5: error: column end: \"9000000000\" is over 100 years"),
        E("submit,end,gpus\n0,9,1", "1: error: no column gives the run time"),
        E("submit,duration,gpu,gpus\n0,9,1,1",
          "1:21: error: the columns \"gpu\" and \"gpus\" both give the GPUs"),
        E("JobID|Submit|Elapsed|AllocTRES\n1|" T0 "|00:01|cpu=1,gres+",
          "2:29: error: column AllocTRES: \"cpu=1,gres+\" is not a whole list"),
        E("JobID|JobName|Partition|Account|AllocCPUS|State|ExitCode\n",
          "1: error: no column gives the submit time; export with sacct"),
        E("JobID     Submit\n", "error: the columns are not separated"),
        E(HEAD, "error: no jobs below the header"),
        E("0,1,1\n", "error: no header found"),
        E("\x1F\x8B", "error: the file is compressed"),
    };
    check_all(t, examples, MST_COUNT(examples), true);
}

static void test_waits_by_nearest_rank(struct mst_test *t)
{
    MST_AUTO(mst_trace) trace = { 0 };
    MST_AUTO(mst_diags) diags = { 0 };
    MST_AUTO(mst_buf) text = { 0 };
    MST_AUTO(mst_outcome) recorded = { 0 };
    mst_buf_text(&text, "submit,start,duration,gpus,team\n0,,1,33,odd\n");
    for (int i = 200; i > 0; i--)
        mst_buf_printf(&text, "0,%d,1,%d,%s\n", i, i > 150 ? 5 : 4, i % 2 ? "odd" : "even");
    t_ok(t, mst_trace_read(&trace, mst_buf_span(&text), &(struct mst_trace_options){ 0 }, &diags));
    mst_outcome_recorded(&trace, &recorded);
    const struct mst_wait_summary waits = recorded.waits;
    t_int(t, waits.all.jobs, 201);
    t_int(t, waits.all.started, 200);
    t_int(t, waits.all.mean_ms, 100500);
    t_int(t, waits.all.median_ms, 100000);
    t_int(t, waits.all.p99_ms, 198000);
    t_int(t, waits.sizes[2].longest_ms, 150000);
    t_int(t, waits.sizes[3].median_ms, 175000);
    t_int(t, waits.sizes[5].started, 0);
    t_int(t, waits.teams[0].mean_ms, 100000);
    t_int(t, waits.teams[1].mean_ms, 101000);
}

static void test_slices_keep_their_sum(struct mst_test *t)
{
    MST_AUTO(mst_outcome) outcome = { 0 };
    mst_outcome_pass(&outcome, 1500, 2, 1);
    mst_outcome_pass(&outcome, 1000000, 8, 0);
    t_int(t, outcome.slice_ms, 4000);
    t_int(t, outcome.slices[0].running, 1500 * 2 + 2500 * 8);
    t_int(t, outcome.slices[0].waiting, 1500);
    t_int(t, outcome.slices[249].running, 4000 * 8);
    t_int(t, outcome.slices[250].running, 0);
}

MST_TEST_MAIN(T(test_layouts), T(test_resources), T(test_numbers_and_durations), T(test_dates),
              T(test_spellings_of_a_date), T(test_no_date_is_made_of_parts_of_numbers),
              T(test_sacct), T(test_slurm_table), T(test_swf), T(test_doubtful_columns),
              T(test_renames), T(test_errors), T(test_waits_by_nearest_rank),
              T(test_slices_keep_their_sum))
