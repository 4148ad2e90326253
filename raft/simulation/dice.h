/* SPDX-License-Identifier: Apache-2.0 */
/* Random numbers from a seed, the same on every machine: SplitMix64 (Steele, Lea, Flood 2014). */
#ifndef RAFT_SIMULATION_DICE_H
#define RAFT_SIMULATION_DICE_H

#include <stdbool.h>
#include <stdint.h>

/* splitmix_spread mixes the bits of x: each of them changes about half of the result's bits. */
static inline uint64_t splitmix_spread(uint64_t x)
{
	x = (x ^ (x >> 30)) * 0xbf58476d1ce4e5b9;
	x = (x ^ (x >> 27)) * 0x94d049bb133111eb;
	return x ^ (x >> 31);
}

/* splitmix_next returns the next number of a sequence. Every state can begin a sequence. */
static inline uint64_t splitmix_next(uint64_t *state)
{
	return splitmix_spread(*state += 0x9e3779b97f4a7c15);
}

/* Set state to the seed. */
struct dice {
	uint64_t state;
};

static inline uint64_t dice_next(struct dice *d)
{
	return splitmix_next(&d->state);
}

/* dice_below returns a number in [0, n). Requires: 0 < n < 2^32. */
static inline uint32_t dice_below(struct dice *d, uint32_t n)
{
	return (uint32_t)(((dice_next(d) >> 32) * n) >> 32);
}

/* dice_chance returns true in per_mille of a thousand cases. */
static inline bool dice_chance(struct dice *d, unsigned per_mille)
{
	return dice_below(d, 1000) < per_mille;
}

/* dice_rest also returns a number in [0, n), as the rest of a division. The same seed gives other
 * numbers than with dice_below, and the tests of the courses are tuned to these. Requires: n > 0. */
static inline uint64_t dice_rest(struct dice *d, uint64_t n)
{
	return dice_next(d) % n;
}

#endif
