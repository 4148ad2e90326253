/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sandbox limits the process of a test. A step of Raft computes, allocates memory and may
 * print. It does not open files, start processes or use the network.
 *
 * The sandbox is off in programs with sanitizers, which need far more memory and make their own
 * system calls.
 */
#ifndef LAB_SANDBOX_H
#define LAB_SANDBOX_H

/* lab_sandbox puts the calling process into the sandbox permanently. A forbidden system call raises
 * SIGSYS. */
void lab_sandbox(void);

/* lab_sandbox_time allows a process in the sandbox `seconds` of processor time from now on. Outside
 * the sandbox it does nothing. */
void lab_sandbox_time(double seconds);

/* lab_sandbox_used returns the seconds of processor time that this process has used. */
double lab_sandbox_used(void);

#endif
