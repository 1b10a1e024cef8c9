/*
 * login.h - lends the command's terminal to the kubeconfig's exec plug-in.
 *
 * Owns:       the plug-in's credentials and the terminal's saved modes. Both belong to the process,
 *             because --watch connects anew in each round and ends in a signal handler.
 */
#ifndef MST_LOGIN_H
#define MST_LOGIN_H

#include "cli/command.h"
#include "client/client.h"

/* Returns what this command can share with a plug-in. */
struct mst_exec_console mst_login_console(const struct mst_args *args);
/* Makes a client use the credentials of the process, and report the runs of its plug-in. */
void mst_login_attach(struct mst_client_options *options);
/* While a plug-in runs, a status line would overwrite its prompt. */
bool mst_login_running(void);
/* Restores the terminal if a plug-in is running, which may have turned echo off. Signal-safe. */
void mst_login_abandon(void);

#endif
