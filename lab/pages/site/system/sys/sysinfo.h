/* SPDX-License-Identifier: Apache-2.0 */
#ifndef LAB_SITE_SYSINFO_H
#define LAB_SITE_SYSINFO_H

/* A page's worker has one processor. */
static inline int get_nprocs(void)
{
	return 1;
}

#endif
