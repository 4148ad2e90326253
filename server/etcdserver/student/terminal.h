/* SPDX-License-Identifier: Apache-2.0 */
/* terminal: in a student's terminal, a few plain lines replace etcd's log at the level info. They
 * fit 80 columns. This file has the greeting and the advice; progress.h and monitor.h find out what
 * the node does. Any thread, after terminal_greet. */
#ifndef SERVER_ETCDSERVER_STUDENT_TERMINAL_H
#define SERVER_ETCDSERVER_STUDENT_TERMINAL_H

#include "server/config/config.h"

/* Constant after terminal_choose. All other functions of this folder require it, unless their
 * comments say otherwise. */
extern bool terminal_is_on;

/* terminal_choose sets terminal_is_on if this is a student's build, stderr is a terminal, and the
 * user has not asked for a certain log. It then changes c's settings for the log. */
void terminal_choose(struct config *c);

/* terminal_greet says which code the node runs. Requires: log_setup has run. */
void terminal_greet(const struct config *c);

/* terminal_print prints whole lines, in order with those of the log. */
void terminal_print(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* terminal_invite prints the command for a first put. */
void terminal_invite(const struct config *c);

/* terminal_explain_bind prints advice for an error of listener_bind, if there is any. */
void terminal_explain_bind(const char *error);

/* terminal_advice returns the lines that say what to do if the student's code fails. The caller frees
 * them. terminal_advise prints them. */
char *terminal_advice(void);
void terminal_advise(void);

#endif
