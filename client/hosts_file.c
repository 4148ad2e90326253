/* SPDX-License-Identifier: Apache-2.0 */
#include "client/hosts_file.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "client/endpoint.h"
#include "client/http_proxy.h"

static const char hosts_file_blanks[] = " \t\r\n";

static bool hosts_file_is_address(const char *text)
{
	struct in6_addr address;

	return inet_pton(AF_INET, text, &address) == 1 || inet_pton(AF_INET6, text, &address) == 1;
}

/* hosts_file_line_names looks at a line of /etc/hosts: an address, and its names. */
static bool hosts_file_line_names(char *line, const char *host)
{
	char *rest;
	const char *address = strtok_r(line, hosts_file_blanks, &rest);

	if (!address || !hosts_file_is_address(address))
		return false;
	for (const char *name; (name = strtok_r(NULL, hosts_file_blanks, &rest));)
		if (strcasecmp(name, host) == 0)
			return true;
	return false;
}

/* hosts_file_line_avoids_files looks for a line of nsswitch.conf that lacks "files", or has "dns"
 * before it. */
static bool hosts_file_line_avoids_files(char *line, const char *database)
{
	char *rest;
	const char *word = strtok_r(line, " \t:", &rest);

	if (!word || strcmp(word, database) != 0)
		return false;
	while ((word = strtok_r(NULL, hosts_file_blanks, &rest)) && strcmp(word, "files") != 0)
		if (strcmp(word, "dns") == 0)
			return true;
	return !word;
}

/* hosts_file_has_line tells whether a line of a file matches, without its comment. */
static bool hosts_file_has_line(
	const char *path, bool (*matches)(char *line, const char *word), const char *word)
{
	FILE *file = fopen(path, "re");
	char *line = NULL;
	size_t size = 0;
	bool found = false;

	if (!file)
		return false;
	while (!found && getline(&line, &size, file) >= 0) {
		line[strcspn(line, "#")] = '\0';
		found = matches(line, word);
	}
	free(line);
	fclose(file);
	return found;
}

/* hosts_file_name_of returns the name that a connection to the endpoint must look up, or NULL. */
static const char *hosts_file_name_of(struct pool *p, const char *endpoint)
{
	static const char dns[] = "dns:///";
	const char *target, *port;

	if (endpoint_target(p, endpoint, &target) || strncmp(target, dns, strlen(dns)) != 0)
		return NULL;
	const char *server = target + strlen(dns);
	const struct http_proxy *proxy = http_proxy_find(p, server);
	const char *host = endpoint_host(p, proxy ? proxy->address : server, &port);
	bool has_zone = strchr(host, '%') != NULL; /* fe80::1%eth0 */

	return has_zone || hosts_file_is_address(host) ? NULL : host;
}

bool hosts_file_decides(struct pool *p, const char *const *endpoints, size_t n)
{
	bool has_other_name = false;

	for (size_t i = 0; i < n; i++) {
		const char *name = hosts_file_name_of(p, endpoints[i]);

		if (!name)
			continue;
		if (!hosts_file_has_line(_PATH_HOSTS, hosts_file_line_names, name))
			return false;
		if (strcmp(name, "localhost") != 0)
			has_other_name = true;
	}
	return has_other_name &&
	       !hosts_file_has_line(_PATH_NSSWITCH_CONF, hosts_file_line_avoids_files, "hosts");
}
