/* SPDX-License-Identifier: Apache-2.0 */
/* The tester for Python is compiled with WASI's headers, but calls Pyodide's C library. There,
 * errno is a function. */
#include_next <errno.h>

int *__errno_location(void);
#undef errno
#define errno (*__errno_location())
