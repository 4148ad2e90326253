/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/file_lock.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

enum file_lock_result file_lock(const char *path, int flags, enum file_lock_mode mode, int *fd)
{
	int operation = mode == FILE_LOCK_SHARED ? LOCK_SH : LOCK_EX;

	*fd = TEMP_FAILURE_RETRY(open(path, flags | O_CLOEXEC));
	if (*fd < 0)
		return FILE_LOCK_CANNOT_OPEN;
	if (TEMP_FAILURE_RETRY(flock(*fd, operation | LOCK_NB)) == 0)
		return FILE_LOCK_HELD;
	return errno == EWOULDBLOCK ? FILE_LOCK_BUSY : FILE_LOCK_UNSUPPORTED;
}
