/*
 * trace_run.h - muster simulate --trace: replays a history of jobs, once or in several variants.
 */
#ifndef MST_TRACE_RUN_H
#define MST_TRACE_RUN_H

#include "cli/trace_input.h"

#define MST_TRACE_FLAGS                                                                            \
    { .name = "trace",                                                                             \
      .arg = "FILE|-|cluster",                                                                     \
      .file = true,                                                                                \
      .help =                                                                                      \
          "replay a history of jobs and summarise their waits; a CSV file with columns\n"          \
          "such as submit,duration,pods,gpus, the output of Slurm's sacct -P or sacct --json,\n"   \
          "Slurm's job table, the Standard Workload Format (SWF), finished Pods, Jobs,\n"          \
          "JobSets and Kueue Workloads, Prometheus' series of kube-state-metrics, or the\n"        \
          "scheduler's log; cluster reads the finished objects of the kubeconfig's cluster" },     \
        { .name = "size-for",                                                                      \
          .arg = "PERCENT%:WAIT",                                                                  \
          .help = "find the smallest count of the first --nodes at which so many of the trace's\n" \
                  "jobs start within WAIT, as in 90%:2h" },                                        \
        { .name = "compare",                                                                       \
          .arg = "KEY=VALUE,...",                                                                  \
          .repeats = true,                                                                         \
          .help =                                                                                  \
              "replay the trace again with other settings, side by side; nodes=N, nodes=+N,\n"     \
              "nodes=[+]COUNT:ITEM,..., config=FILE, profile=NAME, feature-gates=A=true,\n"        \
              "filename=FILE, queues=FILE, reclaim=MODE, movable=GPUS|all, move-cost=DURATION,\n"  \
              "checkpoint-interval=DURATION, seed=N, or a plugin's argument, as in\n"              \
              "smallJobsFirst=256h or DefaultPreemption.searchBudget=0; may be given more\n"       \
              "than once; the runs use all cores" },                                               \
        { .name = "reruns",                                                                        \
          .arg = "N",                                                                              \
          .help = "repeat each compared run with N other tie-breaks, to tell a gain from chance\n" \
                  "(default 3; with -o json or yaml, 0)" },                                        \
        { .name = "all-jobs",                                                                      \
          .help = "also replay and count the jobs without GPUs of a trace that has GPU jobs" },    \
        { .name = "movable",                                                                       \
          .arg = "GPUS|all",                                                                       \
          .help =                                                                                  \
              "mark the trace's jobs of at most so many GPUs as movable, for a configuration\n"    \
              "that sets consolidateAfter" },                                                      \
        { .name = "move-cost",                                                                     \
          .arg = "DURATION",                                                                       \
          .help = "the work that a job of the trace loses when it is moved or expires (default "   \
                  "10m)" },                                                                        \
        { .name = "checkpoint-interval",                                                           \
          .arg = "DURATION",                                                                       \
          .help = "assume that the trace's jobs save their work at this interval, and resume\n"    \
                  "from there after an eviction (default 0s: they start over)" },                  \
        MST_TRACE_NOTATION_FLAGS

/* Whether one of these flags is given. */
bool mst_trace_wanted(const struct mst_args *args);
/* Returns an exit code. */
int mst_trace_run(const struct mst_args *args);

#endif
