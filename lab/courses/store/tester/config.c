/* SPDX-License-Identifier: Apache-2.0 */
#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- Given functions ---- */

int shard_of(const char *key)
{
	unsigned hash = 2166136261u;

	for (; *key; key++)
		hash = (hash ^ (unsigned char)*key) * 16777619u;
	return (int)(hash % SHARDS);
}

static char digit_of(int number)
{
	return (char)(number < 10 ? '0' + number : 'a' + number - 10);
}

static int number_of(char digit)
{
	return digit < 'a' ? digit - '0' : digit - 'a' + 10;
}

/* Such as "3 111222333111". */
void config_write(const struct config *config, char value[VALUE_ROOM])
{
	int at = snprintf(value, VALUE_ROOM, "%d ", config->num);
	bool is_wide = false;

	for (int i = 0; i < SHARDS; i++)
		is_wide |= config->group[i] >= GROUP_BASE;
	for (int i = 0; i < SHARDS; i++) {
		if (is_wide)
			value[at++] = digit_of(config->group[i] / GROUP_BASE % GROUP_BASE);
		value[at++] = digit_of(config->group[i] % GROUP_BASE);
	}
	value[at] = '\0';
}

struct config config_read(const char *value)
{
	struct config config = {0};
	char *end;
	int digits;

	config.num = (int)strtol(value, &end, 10);
	digits = (int)strlen(end) - 1;
	if (digits != SHARDS && digits != 2 * SHARDS)
		config_refuse(value);
	for (int i = 0; i < digits; i++) {
		int *g = &config.group[digits == SHARDS ? i : i / 2];

		*g = *g * GROUP_BASE + number_of(end[1 + i]);
	}
	return config;
}

/* ---- The next configuration ---- */

static int shards_of(const struct config *config, int g)
{
	int count = 0;

	for (int i = 0; i < SHARDS; i++)
		count += config->group[i] == g;
	return count;
}

bool config_has(const struct config *config, int g)
{
	return shards_of(config, g) > 0;
}

/* extreme returns the group with the most or the fewest shards. It skips the group `not`, and
 * groups without shards. */
static int extreme(const struct config *config, int not, int sign)
{
	int found = 0;

	for (int g = 1; g <= MAX_GROUPS; g++)
		if (g != not && config_has(config, g) &&
			(!found || sign * (shards_of(config, g) - shards_of(config, found)) > 0))
			found = g;
	return found;
}

static void move_one(struct config *config, int from, int to)
{
	int i = 0;

	while (config->group[i] != from)
		i++;
	config->group[i] = to;
}

struct config config_with(struct config config, int g)
{
	config.num++;
	for (int most; (most = extreme(&config, g, 1)) &&
		       shards_of(&config, most) > shards_of(&config, g) + 1;)
		move_one(&config, most, g);
	return config;
}

struct config config_without(struct config config, int g)
{
	config.num++;
	while (config_has(&config, g))
		move_one(&config, g, extreme(&config, g, -1));
	return config;
}
