#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# enter.sh COMMAND...: what a container of the Containerfile starts with, as root, in the mounted tree.
set -eu

# Servers in here listen on 127.0.0.1, but a published port leads to one of the container's other addresses.
for address in $(hostname -i); do
	case $address in
	127.* | ::1) continue ;;
	*:*) listen=TCP6-LISTEN address="[$address]" ;;
	*) listen=TCP4-LISTEN ;;
	esac
	for port in 2379 2381 2383; do
		socat "$listen:$port,bind=$address,fork,reuseaddr" "TCP4:127.0.0.1:$port" 2>/dev/null &
	done
done

# A commit from Windows loses these bits.
chmod +x build.sh raftLab_test.sh raft/raftLab_test.sh 2>/dev/null || true

# What is written belongs to whom the tree belongs to. Many engines show it as root's, whoever's it is outside.
owner=$(stat -c %u:%g .)
[ "${owner%:*}" != 0 ] || exec "$@"
sed -i "s/^student:x:[0-9]*:[0-9]*/student:x:$owner/" /etc/passwd
chown -R "$owner" /home/student
HOME=/home/student exec setpriv --reuid "${owner%:*}" --regid "${owner#*:}" --clear-groups "$@"
