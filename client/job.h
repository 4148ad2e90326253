/* SPDX-License-Identifier: Apache-2.0 */
/*
 * job: the command that runs under a lock, with all its descendants. A program has only one job.
 *
 * The command stays in our process group, so pipes, the terminal and Ctrl-Z work as without us.
 * There are two rules:
 *
 * 1. We pass a signal on only to a process that has not got it (signal_witness.h).
 * 2. A job that was cut short is over only when all its processes have ended. It is cut short by a
 *    signal, to us or to the command, or by job_stop(). When the command has ended, we end the rest.
 *    We are a subreaper, so a process whose parent ends becomes our child.
 */
#ifndef CLIENT_JOB_H
#define CLIENT_JOB_H

#include <signal.h>

#include "client/subprocess.h"

/* job_signals returns the signals that ask a job to end: SIGINT and SIGTERM; also SIGHUP and
 * SIGQUIT, unless we ignore them, as under nohup(1). */
sigset_t job_signals(void);

/* job_run runs the command, and waits until the job is over. If we are killed meanwhile, the
 * command gets SIGTERM.
 * Requires: job_signals() are blocked.
 * Returns:  the command's result, as subprocess_run() does. */
const char *job_run(struct ctl *ctl, struct subprocess command, int *code);

/* job_takes_signal must get each of those signals that we receive. It does not pass a repeat on.
 * A signal before job_run() makes that call fail.
 * Returns: whether the signal was for the job. Any thread may call it. */
bool job_takes_signal(const siginfo_t *info, bool is_repeat);

/* job_stop sends SIGTERM to all processes of the job. Before job_run(), it makes that call fail.
 * Any thread may call it. */
void job_stop(void);

#endif
