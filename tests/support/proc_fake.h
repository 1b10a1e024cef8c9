/*
 * proc_fake.h - a directory that looks like /proc, for what reads it.
 */
#ifndef MST_PROC_FAKE_H
#define MST_PROC_FAKE_H

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/base.h"

struct proc_fake {
    char root[64];
};

static const char *const proc_fake_files[] = {
    "stat", "self/stat", "self/limits", "self/fd/0", "self/fd/1", "self/fd/2", "self/net/netstat"
};
static const char *const proc_fake_dirs[] = { "self", "self/fd", "self/net" };

void proc_fake_write(const struct proc_fake *fake, const char *name, const char *text);

/*
 * 12.5 s and 3.25 s of processor time, started 42.5 s after 1700000000, 123456789 bytes, 1000
 * pages; three files; 5000000000 bytes came and 77 went.
 */
void proc_fake_init(struct proc_fake *fake);

void proc_fake_done(const struct proc_fake *fake);

#endif
