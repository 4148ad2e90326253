/* SPDX-License-Identifier: Apache-2.0 */
/* Random numbers from a seed, the same on every machine: SplitMix64 (Steele, Lea, Flood 2014). */
#ifndef RAFT_SIMULATION_RNG_H
#define RAFT_SIMULATION_RNG_H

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
struct rng {
	uint64_t state;
};

static inline uint64_t rng_next(struct rng *rng)
{
	return splitmix_next(&rng->state);
}

/* rng_below returns a number in [0, n). Requires: 0 < n < 2^32. */
static inline uint32_t rng_below(struct rng *rng, uint32_t n)
{
	return (uint32_t)(((rng_next(rng) >> 32) * n) >> 32);
}

/* rng_chance returns true in per_mille of a thousand cases. */
static inline bool rng_chance(struct rng *rng, unsigned per_mille)
{
	return rng_below(rng, 1000) < per_mille;
}

/* rng_mod also returns a number in [0, n), as a remainder. The same seed gives other numbers than
 * with rng_below, and the tests of the courses are tuned to these. Requires: n > 0. */
static inline uint64_t rng_mod(struct rng *rng, uint64_t n)
{
	return rng_next(rng) % n;
}

#endif
