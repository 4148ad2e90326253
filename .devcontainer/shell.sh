#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# raftlab-shell [FOLDER [COMMAND...]] runs bash, or the command, as the owner of the mounted tree. Each shell of the
# container starts here: the first through enter.sh, and the others through `docker exec`. Both begin in that tree.
set -eu

# For lab/base/container.py. An engine names the host after the container's id.
[ -e /run/.containerenv ] && engine=podman || engine=docker
export RAFTLAB_SHELL="$engine exec -it $(uname -n) raftlab-shell"

owner=$(stat -c %u:%g .)
cd "${1:-.}"
[ $# -ge 2 ] || set -- . bash
shift

# Many engines show the tree as root's, whoever owns it outside.
if [ "${owner%:*}" = 0 ] || [ "$(id -u)" != 0 ]; then
	exec "$@"
fi
if ! grep -q "^student:x:$owner:" /etc/passwd; then
	sed -i "s/^student:x:[0-9]*:[0-9]*/student:x:$owner/" /etc/passwd
	chown -R "$owner" /home/student
fi
HOME=/home/student exec setpriv --reuid "${owner%:*}" --regid "${owner#*:}" --clear-groups "$@"
