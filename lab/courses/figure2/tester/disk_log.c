/* SPDX-License-Identifier: Apache-2.0 */
#include "disk_log.h"

#include <stddef.h>

int disk_log_last(const struct persistent_state *disk)
{
	return disk->last_included_index + disk->log_length;
}

const struct entry *disk_log_entry(const struct persistent_state *disk, int index)
{
	if (index <= disk->last_included_index || index > disk_log_last(disk))
		return NULL;
	return &disk->log[index - disk->last_included_index - 1];
}

int disk_log_term(const struct persistent_state *disk, int index)
{
	const struct entry *entry = disk_log_entry(disk, index);

	if (index == disk->last_included_index)
		return disk->last_included_term;
	return entry ? entry->term : -1;
}

bool disk_log_has(const struct persistent_state *disk, int index, int term)
{
	return index < disk->last_included_index || disk_log_term(disk, index) == term;
}

bool disk_log_is_ahead(const struct persistent_state *disk, int last_index, int last_term)
{
	int own_index = disk_log_last(disk);
	int own_term = disk_log_term(disk, own_index);

	if (own_term != last_term)
		return own_term > last_term;
	return own_index > last_index;
}

int disk_log_change(const struct persistent_state *disk, const struct persistent_state *later)
{
	int begin = disk->last_included_index, index = later->last_included_index;
	const struct entry *old, *new;

	index = (index > begin ? index : begin) + 1;
	while ((old = disk_log_entry(disk, index)) && (new = disk_log_entry(later, index)) &&
		old->term == new->term && old->command == new->command)
		index++;
	return index;
}

int disk_log_lost(const struct persistent_state *disk, const struct persistent_state *later)
{
	int index = later->last_included_index;

	index = index > disk->last_included_index ? index : disk->last_included_index;
	while (index <= disk_log_last(disk) &&
		disk_log_has(later, index, disk_log_term(disk, index)))
		index++;
	return index <= disk_log_last(disk) ? index : 0;
}

int disk_log_find(const struct persistent_state *disk, const struct command *command)
{
	for (int i = 0; i < disk->log_length; i++)
		if (disk->log[i].command == command)
			return disk->last_included_index + 1 + i;
	return 0;
}

bool disk_log_anywhere(const struct cluster *c, int index, int term)
{
	for (int id = 1; id <= c->count; id++)
		if (disk_log_term(&c->server[id].disk.state, index) == term)
			return true;
	return false;
}
