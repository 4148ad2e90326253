/* SPDX-License-Identifier: Apache-2.0 */
#include_next <unistd.h>

#include "forbidden.h"

#ifndef LAB_SITE_UNISTD_H
#define LAB_SITE_UNISTD_H

/* Allowed, but its result has no meaning here. */
int getpid(void);
int getppid(void);

#define isatty(fd) 0 /* the page has no terminal */

#endif
