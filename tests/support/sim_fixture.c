/*
 * sim_fixture.c - see sim_fixture.h.
 */
#include "sim_fixture.h"

void fixture_init(struct fixture *f, const char *suffix, const char *text)
{
    *f = (struct fixture){ .syms = mst_syms_new(), .registry = mst_plugins_registry() };
    mst_gates_default(&f->config.gates, false);
    mst_config_default(&f->config, &f->registry);
    snprintf(f->path, sizeof(f->path), "/tmp/muster-test-XXXXXX%s", suffix);
    int fd = mkstemps(f->path, (int)strlen(suffix));
    mst_assert(fd >= 0);
    mst_assert(write(fd, text, strlen(text)) == (ssize_t)strlen(text));
    close(fd);
    const char *paths[] = { f->path };
    f->loaded = mst_scenario_load(&f->scenario, f->syms, &f->config.gates, f->config.upstream,
                                  paths, 1, &f->diags);
    unlink(f->path);
}

void fixture_done(struct fixture *f)
{
    mst_scenario_done(&f->scenario);
    mst_config_done(&f->config);
    mst_diags_done(&f->diags);
    mst_syms_free(f->syms);
}

void fixture_diags(const struct fixture *f, struct mst_buf *out)
{
    for (uint32_t i = 0; i < f->diags.list.n; i++) {
        struct mst_diag diag = f->diags.list.v[i];
        diag.file = MST_STR("FILE");
        mst_diag_print(&diag, out);
    }
}

struct mst_run_options fixture_options(struct fixture *f)
{
    return (struct mst_run_options){ .scenario = &f->scenario,
                                     .config = &f->config,
                                     .registry = &f->registry,
                                     .until_ns = MST_NEVER };
}
