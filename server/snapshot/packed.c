/* SPDX-License-Identifier: Apache-2.0 */
#include "server/snapshot/packed.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "server/base/util.h"

/* The magic numbers of each format, as in file(1). */
static const struct packer {
	size_t at, len;
	const char *magic, *name, *undo;
} packers[] = {
	{0, 2, "\x1f\x8b", "gzip", "gzip -d"},
	{0, 2, "\x1f\x9d", "compress", "gzip -d"},
	{0, 3, "BZh", "bzip2", "bzip2 -d"},
	{0, 6,
		"\xfd"
		"7zXZ",
		"xz", "xz -d"},
	{0, 3, "]\0\0", "lzma", "xz -d --format=lzma"},
	{0, 4, "\x28\xb5\x2f\xfd", "zstd", "zstd -d"},
	{0, 4, "\x04\x22\x4d\x18", "lz4", "lz4 -d"},
	{0, 4, "\x02\x21\x4c\x18", "lz4", "lz4 -d"},
	{0, 4, "\x89LZO", "lzop", "lzop -d"},
	{0, 4, "LZIP", "lzip", "lzip -d"},
	{0, 4, "PK\3\4", "zip", "unzip"},
	{0, 6, "7z\xbc\xaf\x27\x1c", "7-Zip", "7z x"},
	{0, 4, "Rar!", "rar", "unrar x"},
	{257, 5, "ustar", "tar", "tar -xf"},
	{0, 8, "Salted__", "openssl enc", "openssl enc -d"},
	{0, 19, "age-encryption.org/", "age", "age -d"},
	{0, 26, "-----BEGIN AGE ENCRYPTED F", "age", "age -d"},
	{0, 21, "-----BEGIN PGP MESSAG", "gpg", "gpg -d"},
	{0, 3, "\x8c\x0d\x04", "gpg", "gpg -d"},
	{0, 4, "\x85\x01\x0c\x03", "gpg", "gpg -d"},
	{0, 4, "\x85\x02\x0c\x03", "gpg", "gpg -d"},
};

const char *packed_by(const void *head, size_t len, const char **undo)
{
	for (size_t i = 0; i < sizeof packers / sizeof *packers; i++) {
		const struct packer *p = &packers[i];
		if (p->at + p->len > len ||
			memcmp((const char *)head + p->at, p->magic, p->len) != 0)
			continue;
		*undo = p->undo;
		return p->name;
	}
	return NULL;
}

char *packed_refuse(const char *path)
{
	const char *name, *undo;
	char head[512];
	struct stat st;

	if (stat(path, &st) == 0 && !S_ISREG(st.st_mode) && !S_ISDIR(st.st_mode))
		return xasprintf(
			"%s is not a regular file: save its contents to a file, and use that "
			"file",
			path);
	int fd = TEMP_FAILURE_RETRY(open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK));
	if (fd < 0)
		return NULL;
	ssize_t len = TEMP_FAILURE_RETRY(pread(fd, head, sizeof head, 0));
	close(fd);
	name = len > 0 ? packed_by(head, (size_t)len, &undo) : NULL;
	return name ? xasprintf(
			      "%s was made by %s, and is not a snapshot yet: unpack it first, with "
			      "`%s`",
			      path, name, undo)
		    : NULL;
}
