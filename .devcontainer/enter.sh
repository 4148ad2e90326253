#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# enter.sh COMMAND...: what a container of the Containerfile starts with, as root, in the mounted tree.
set -eu

# Servers in here listen on 127.0.0.1, but a published port leads to one of the container's other addresses.
# In its own session, socat gets no signal from the terminal, such as that of Ctrl-C.
for address in $(hostname -i); do
	case $address in
	127.* | ::1) continue ;;
	*:*) listen=TCP6-LISTEN address="[$address]" ;;
	*) listen=TCP4-LISTEN ;;
	esac
	for port in 2379 2381 2383; do
		setsid socat "$listen:$port,bind=$address,fork,reuseaddr" "TCP4:127.0.0.1:$port" 2>/dev/null &
	done
done

# A commit from Windows loses these bits.
chmod +x build.sh raftLab_test.sh raft/raftLab_test.sh 2>/dev/null || true

exec sh "$(dirname "$0")/shell.sh" . "$@"
