/* SPDX-License-Identifier: Apache-2.0 */
/*
 * On Linux, uint64_t is unsigned long, so the grader refuses a uint64_t * in place of a
 * raft_index *. In WebAssembly, both types are unsigned long long. This header gives uint64_t a
 * type of its own, with the same size and alignment. It must come before all other headers.
 */
#ifndef LAB_SITE_AS_ON_LINUX_H
#define LAB_SITE_AS_ON_LINUX_H

#ifdef __wasi__
typedef signed _BitInt(64) int64_t;
typedef unsigned _BitInt(64) uint64_t;
/* wasi-libc then leaves these types alone. */
#define __DEFINED_int64_t
#define __DEFINED_uint64_t
#endif

#endif
