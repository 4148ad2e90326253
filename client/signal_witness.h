/* SPDX-License-Identifier: Apache-2.0 */
/*
 * signal_witness: shows which signals were sent to our whole process group.
 *
 * The receiver of a signal can't tell whether the rest of its group has got it, too. The witness is
 * an idle child in our group that blocks all signals. A signal to the group stays pending there,
 * and /proc shows that. The witness runs another program than ours, so `kill $(pidof etcdctl)`
 * does not reach it.
 */
#ifndef CLIENT_SIGNAL_WITNESS_H
#define CLIENT_SIGNAL_WITNESS_H

#include <stdint.h>
#include <sys/types.h>

struct signal_witness {
	pid_t pid; /* 0: there is none, so no signal is seen */
	int input; /* the witness ends when this pipe is closed */
};

/* Ownership: the caller ends the witness with signal_witness_stop(). */
struct signal_witness signal_witness_start(void);

void signal_witness_stop(struct signal_witness *w);

/* signal_witness_peek returns the signals that w has got, as a set of signal_bit(). It does not
 * allocate, so a child may call it after fork(). */
uint64_t signal_witness_peek(const struct signal_witness *w);

/* signal_witness_take also makes w forget those signals. That changes its pid. */
uint64_t signal_witness_take(struct signal_witness *w);

/* signal_witness_note_end must be called for each child that the caller has reaped. */
void signal_witness_note_end(struct signal_witness *w, pid_t reaped);

#endif
