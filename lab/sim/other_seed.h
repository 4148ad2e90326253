/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Another run for one that stays long however much is taken out of it: the same mistake makes other
 * seeds fail, too, and some of those runs get short.
 */
#ifndef LAB_SIM_OTHER_SEED_H
#define LAB_SIM_OTHER_SEED_H

#include "lab/sim/args.h"
#include "lab/sim/run.h"

/* A run of more events is too long to be understood. */
#define TOO_LONG 40

/* find_other_seed looks among the seeds behind that of run for one whose run fails and gets less than
 * half as long. Returns: that run, as it was; NULL if there is none. The caller frees it with run_free(). */
struct run *find_other_seed(const struct args *a, const struct run *run);

#endif
