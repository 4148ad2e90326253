/* SPDX-License-Identifier: Apache-2.0 */
#include "server/takeover/restored_wal.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/sendfile.h>
#include <unistd.h>

#include "server/base/dirs.h"
#include "server/base/log.h"
#include "server/base/util.h"
#include "server/takeover/data_dir.h"
#include "server/wal/wal_internal.h"
#include "server/wal/wal_probe.h"

enum { CHUNK_BYTES = 8 << 20 };

static bool copy_durably(int from, int to)
{
	off_t offset = 0;
	ssize_t n;

	do
		n = TEMP_FAILURE_RETRY(sendfile(to, from, &offset, CHUNK_BYTES));
	while (n > 0);
	return n == 0 && TEMP_FAILURE_RETRY(fsync(to)) == 0;
}

/* Copies, because --wal-dir is usually on another file system. */
static enum wal_error move_segment(
	const struct wal_segment *seg, const char *dir, struct wal_fault *fault)
{
	char *path = wal_segment_path(dir, seg->seq, seg->index);
	char *tmp = xasprintf("%s.tmp", path);
	int fd = TEMP_FAILURE_RETRY(open(tmp, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
	enum wal_error err = WAL_OK;

	if (fd < 0 || !copy_durably(seg->fd, fd) || rename(tmp, path) != 0 || !dirs_sync(dir))
		err = wal_fault_errno(fault, path, "cannot write");
	else if (unlink(seg->path) != 0 || !dirs_sync_name(seg->path))
		err = wal_fault_errno(fault, seg->path, "cannot remove");
	if (fd >= 0)
		close(fd);
	unlink(tmp);
	free(tmp);
	free(path);
	return err;
}

static char *move(const char *from, const char *to)
{
	struct wal_segments segs;
	struct wal_probe log = {0};
	struct wal_fault fault;
	char *error;

	bool is_unused = wal_segments_find(from, 0, true, &segs, &fault) == WAL_OK && segs.n == 1 &&
			 wal_probe_read(from, &log) && wal_probe_just_restored(&log);
	if (is_unused)
		error = data_dir_make(to);
	else
		error = xasprintf("there is no WAL at %s, but there is one at %s: start without "
				  "--wal-dir, or move the files of that WAL to %s",
			to, from, to);
	if (!error && move_segment(&segs.v[0], to, &fault) != WAL_OK)
		error = xasprintf("cannot move the restored WAL to --wal-dir: %s", fault.text);
	wal_segments_drop(&segs, segs.n);
	if (!error)
		log_info("moved the restored WAL to --wal-dir", LOG_STR("from", from),
			LOG_STR("to", to));
	return error;
}

char *restored_wal_move(const struct data_paths *p)
{
	struct data_paths inner = data_paths_in(p->member, NULL);
	char *error = NULL;

	if (!wal_exists(p->wal) && wal_exists(inner.wal))
		error = move(inner.wal, p->wal);
	data_paths_free(&inner);
	return error;
}
