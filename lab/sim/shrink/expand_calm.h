/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A calm at the end of a run is one action that is made of many. If one of those breaks
 * something, they are what is of interest.
 */
#ifndef LAB_SIM_SHRINK_EXPAND_CALM_H
#define LAB_SIM_SHRINK_EXPAND_CALM_H

#include "lab/sim/run.h"

/* expand_calm puts in place of a calm in which run fails all that happens in it, if it fails in
 * the same way then. */
void expand_calm(struct run *run);

#endif
