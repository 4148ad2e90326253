/* SPDX-License-Identifier: Apache-2.0 */
/*
 * clang 14 turns setjmp() for WebAssembly into calls of these functions. A newer clang calls the
 * library that the page links (-lsetjmp), and so does longjmp() with both compilers. A function
 * that calls setjmp() keeps a table of which jmp_buf was set at which of its places.
 */
#include <stdint.h>
#include <stdlib.h>

struct jump_place {
	uintptr_t id; /* 0 after the last place */
	uint32_t label;
};

static uint32_t table_size;

uint32_t getTempRet0(void)
{
	return table_size;
}

/* Returns: the table, which may have moved; getTempRet0() has its size. */
struct jump_place *saveSetjmp(
	uintptr_t *env, uint32_t label, struct jump_place *table, uint32_t size)
{
	static uintptr_t last_id;
	uint32_t i = 0;

	while (i + 1 < size && table[i].id)
		i++;
	if (i + 1 >= size) {
		size *= 2;
		table = realloc(table, size * sizeof(*table));
		if (!table)
			abort();
	}
	*env = ++last_id;
	table[i] = (struct jump_place){*env, label};
	table[i + 1].id = 0;
	table_size = size;
	return table;
}

uint32_t testSetjmp(uintptr_t id, const struct jump_place *table, uint32_t size)
{
	for (uint32_t i = 0; i < size && table[i].id; i++)
		if (table[i].id == id)
			return table[i].label;
	return 0;
}
