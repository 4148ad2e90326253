/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/lookup.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <resolv.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/util.h"

int lookup_host(
	const char *host, const char *port, const struct addrinfo *hints, struct addrinfo **found)
{
	int rc = getaddrinfo(host, port, hints, found);

	if (rc == 0 || (hints->ai_flags & AI_NUMERICHOST) || strcasecmp(host, "localhost") != 0)
		return rc;
	/* With a NULL name and without AI_PASSIVE, getaddrinfo returns the loopback addresses. */
	struct addrinfo loopback = *hints;
	loopback.ai_flags &= ~AI_PASSIVE;
	return getaddrinfo(NULL, port ? port : "0", &loopback, found);
}

const char *lookup_error(int rc)
{
	return rc == EAI_NONAME || rc == EAI_NODATA ? "no such host" : gai_strerror(rc);
}

void lookup_answer_free(struct lookup_answer *answer)
{
	if (answer->addresses)
		freeaddrinfo(answer->addresses);
	for (size_t i = 0; i < answer->n_names; i++)
		free(answer->names[i]);
	free(answer->names);
}

void lookup_addresses(const char *host, struct lookup_answer *answer)
{
	const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};

	answer->error = lookup_host(host, NULL, &hints, &answer->addresses);
	if (answer->error)
		answer->addresses = NULL;
}

/* --- reverse lookups -------------------------------------------------------------------------- */

enum { IPV4_OFFSET = 12 }; /* in an IPv4-mapped address */

/* An IPv4 address becomes IPv4-mapped, so that its two notations are equal. */
static bool parse_address(const char *text, struct in6_addr *ip)
{
	inet_pton(AF_INET6, "::ffff:0.0.0.0", ip);
	return inet_pton(AF_INET, text, ip->s6_addr + IPV4_OFFSET) == 1 ||
	       inet_pton(AF_INET6, text, ip) == 1;
}

static void add_name(struct lookup_answer *answer, const char *name)
{
	answer->names = xreallocarray(answer->names, answer->n_names + 1, sizeof *answer->names);
	answer->names[answer->n_names++] = xstrdup(name);
}

void lookup_names(const char *address, struct lookup_answer *answer)
{
	struct hostent host, *found = NULL;
	struct in6_addr ip;
	char buffer[8192];
	int error;

	if (!parse_address(address, &ip))
		return;
	int family = IN6_IS_ADDR_V4MAPPED(&ip) ? AF_INET : AF_INET6;
	size_t offset = family == AF_INET ? IPV4_OFFSET : 0;
	int rc = gethostbyaddr_r(ip.s6_addr + offset, (socklen_t)(sizeof ip - offset), family,
		&host, buffer, sizeof buffer, &found, &error);
	if (rc != 0 || !found)
		return;
	add_name(answer, found->h_name);
	for (char **alias = found->h_aliases; *alias; alias++)
		add_name(answer, *alias);
}

/* Also true if the file can't be read. */
static bool may_be_in_hosts_file(const struct in6_addr *ip)
{
	FILE *hosts = fopen(_PATH_HOSTS, "re");
	char *line = NULL;
	size_t size = 0;
	bool is_listed = false;

	if (!hosts)
		return errno != ENOENT;
	while (!is_listed && getline(&line, &size, hosts) >= 0) {
		struct in6_addr listed;
		char *field = line + strspn(line, " \t\r");
		field[strcspn(field, " \t\r\n#%")] = 0;
		is_listed = parse_address(field, &listed) && IN6_ARE_ADDR_EQUAL(&listed, ip);
	}
	bool is_absent = !is_listed && feof(hosts);
	free(line);
	fclose(hosts);
	return !is_absent;
}

/* Ownership: the caller frees the result. */
static char *arpa_name(const struct in6_addr *ip)
{
	const uint8_t *v4 = ip->s6_addr + IPV4_OFFSET;
	struct strbuf name = {0};

	if (IN6_IS_ADDR_V4MAPPED(ip))
		return xasprintf("%d.%d.%d.%d.in-addr.arpa", v4[3], v4[2], v4[1], v4[0]);
	for (int i = NS_IN6ADDRSZ - 1; i >= 0; i--)
		strbuf_printf(&name, "%x.%x.", ip->s6_addr[i] % 16u, ip->s6_addr[i] / 16u);
	strbuf_puts(&name, "ip6.arpa");
	return strbuf_take(&name);
}

/* res_hnok alone would accept a label that ends with a hyphen, which Go refuses. */
static bool is_host_name(const char *name)
{
	if (!*name || !res_hnok(name))
		return false;
	return !strstr(name, "-.") && !strstr(name, ".-") && name[strlen(name) - 1] != '-';
}

static void read_ptr_records(const unsigned char *response, int len, struct lookup_answer *answer)
{
	char name[NS_MAXDNAME];
	ns_msg message;
	ns_rr record;

	if (len <= 0 || len > NS_MAXMSG || ns_initparse(response, len, &message) != 0)
		return;
	for (int i = 0; ns_parserr(&message, ns_s_an, i, &record) == 0; i++) {
		if (ns_rr_type(record) != ns_t_ptr)
			continue;
		int used =
			dn_expand(response, response + len, ns_rr_rdata(record), name, sizeof name);
		if (used == ns_rr_rdlen(record) && is_host_name(name))
			add_name(answer, name);
	}
}

void lookup_ptr_records(const char *address, struct lookup_answer *answer)
{
	struct __res_state state = {0};
	struct in6_addr ip;

	if (!parse_address(address, &ip) || may_be_in_hosts_file(&ip))
		return;
	if (res_ninit(&state) != 0)
		return;
	char *name = arpa_name(&ip);
	unsigned char *response = xmalloc(NS_MAXMSG);
	int len = res_nquery(&state, name, ns_c_in, ns_t_ptr, response, NS_MAXMSG);
	read_ptr_records(response, len, answer);
	res_nclose(&state);
	free(response);
	free(name);
}
