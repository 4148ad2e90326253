/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads the types in an object file, from the output of readelf.
 */
#ifndef FIGURE2_DWARF_H
#define FIGURE2_DWARF_H

#include <stdbool.h>

/* A debugging information entry (DIE). All stay valid until the process ends. */
struct die {
	char tag[32]; /* without DW_TAG_ */
	char name[64];
	long bytes;
	long number; /* a member's offset, an enumerator's value, or the length of a subrange */
	bool is_unsigned;
	bool is_unreadable; /* a bit field, or a floating-point type */
	long id, type_id, depth;
};

/* dwarf_struct may be called once. Returns: the struct with this name; NULL if it can't be read. */
const struct die *dwarf_struct(const char *object, const char *name);

/* Returns: the type of a member, or of the items of an array or pointer, without typedefs and
 *          qualifiers; NULL for void. */
const struct die *dwarf_type(const struct die *die);

/* Returns: the child after `previous`, or the first one if that is the parent; NULL at the end. */
const struct die *dwarf_child(const struct die *parent, const struct die *previous);

/* Returns: whether a DIE has this tag; false for NULL. */
bool dwarf_is(const struct die *die, const char *tag);

#endif
