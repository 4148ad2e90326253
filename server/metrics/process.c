/* SPDX-License-Identifier: Apache-2.0 */
/* Metrics of this process, from the kernel. */
#include <dirent.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <unistd.h>

#include "server/base/disk.h"
#include "server/metrics/metrics_internal.h"

enum { PROC_FILE_MAX = 16 << 20 };

/* The n-th word behind the last mark in a file of /proc, as a number; 0 if there is none. */
static double number_behind(const char *path, const char *mark, int n)
{
	struct strbuf text = {0};
	const char *p = NULL;

	disk_read(path, PROC_FILE_MAX, &text);
	for (const char *next = text.data; (next = strstr(next, mark)); next++)
		p = next;
	for (int i = 0; p && i < n; i++)
		p = strchr(p + 1, ' ');
	double number = p ? strtod(p, NULL) : 0;
	strbuf_free(&text);
	return number;
}

/* The field of this number (3 is the first behind the name) of /proc/self/stat. */
static double stat_field(int number)
{
	return number_behind("/proc/self/stat", ")", number - 2);
}

static double ticks(void)
{
	return (double)sysconf(_SC_CLK_TCK);
}

/* /proc counts whole ticks, and so shows 0 for a server that has just started. */
static double cpu_seconds(void)
{
	struct rusage used = {0};
	struct timeval sum;

	getrusage(RUSAGE_SELF, &used);
	timeradd(&used.ru_utime, &used.ru_stime, &sum);
	return (double)sum.tv_sec + (double)sum.tv_usec / 1e6;
}

static double limit(int what)
{
	struct rlimit rl;

	if (getrlimit((__rlimit_resource_t)what, &rl) != 0)
		return 0;
	return rl.rlim_cur == RLIM_INFINITY ? 18446744073709551615.0 : (double)rl.rlim_cur;
}

/* Counts all processes in this one's network namespace: the kernel has no count for one. */
static double network_bytes(bool sent)
{
	return number_behind("/proc/self/net/netstat", "IpExt:", sent ? 8 : 7);
}

static double fd_used(void)
{
	DIR *dir = opendir("/proc/self/fd");
	double n = -3; /* ".", "..", and the directory's own */

	if (!dir)
		n = 0;
	while (dir && readdir(dir))
		n++;
	if (dir)
		closedir(dir);
	return n;
}

#define PUT(fn, value)                                                                             \
	void metrics_fn_##fn(struct strbuf *out, const char *name, struct etcdserver *s)           \
	{                                                                                          \
		(void)s;                                                                           \
		metrics_put(out, name, value);                                                     \
	}
PUT(cpu_seconds, cpu_seconds())
PUT(virtual_size, stat_field(23))
PUT(resident, stat_field(24) * (double)sysconf(_SC_PAGESIZE))
PUT(start_time, number_behind("/proc/stat", "\nbtime", 1) + stat_field(22) / ticks())
PUT(network_in, network_bytes(false))
PUT(network_out, network_bytes(true))
PUT(virtual_max, limit(RLIMIT_AS))
PUT(fd_limit, limit(RLIMIT_NOFILE))
PUT(fd_used, fd_used())
