/* SPDX-License-Identifier: Apache-2.0 */
/* How an instance of the tester's module ended: with the status of its exit(), or with one of these
 * values, which represent signals. tester.js has the same values. */
#ifndef LAB_PAGES_SITE_FIGURE2_ENDS_H
#define LAB_PAGES_SITE_FIGURE2_ENDS_H

enum { ENDS_SEGV = 256, ENDS_FPE, ENDS_ABORT };

/* ends_signal returns Linux's name of the signal, or NULL if status is not a signal. */
const char *ends_signal(int status);

#endif
