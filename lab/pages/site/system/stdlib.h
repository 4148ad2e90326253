/* SPDX-License-Identifier: Apache-2.0 */
/*
 * WASI's stdlib.h includes <stdint.h>, but that of Linux does not. So a file that uses uint64_t or
 * INT32_MAX without it must not compile in the page. like_gcc.js defines LAB_LIKE_GCC.
 */
#if defined(LAB_LIKE_GCC) && !defined(_STDINT_H)
#define _STDINT_H
#define __CLANG_STDINT_H
#define uint32_t unsigned /* for arc4random() */
#include_next <stdlib.h>
#undef uint32_t
#undef __CLANG_STDINT_H
#undef _STDINT_H
#else
#include_next <stdlib.h>
#endif
