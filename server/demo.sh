#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `make demo`: starts a node, puts a key and gets it.
# usage: demo.sh DIR, the directory of etcd and etcdctl
set -eu
bin=$1
# The user's variables are meant for another etcd.
unset $(env | LC_ALL=C sed -n 's/^\(ETCD\(CTL\)\{0,1\}_[A-Za-z0-9_]*\)=.*/\1/p')
export ETCDCTL_DIAL_TIMEOUT=60s # an emulated processor needs seconds for a connection
dir=$(mktemp -d 2>/dev/null || mktemp -d "$bin/demo.XXXXXX")
pid=
trap '[ -z "$pid" ] || kill "$pid" 2>/dev/null || true; wait; rm -rf "$dir"' EXIT
trap 'exit 1' HUP INT TERM

say() { printf '\n$ %s\n' "$*"; }

# Prints why the demo still waits, unless it has just printed the same reason.
shown=
show_reason() {
	[ "$1" = "$shown" ] || printf 'waiting for the node: %s\n' "$1"
	shown=$1
}

# If a port is in use, the node logs that and exits. Then the next port is tried.
port=$((20000 + $$ % 20000))
for try in 1 2 3 4 5 6 7 8 9 10; do
	client=http://127.0.0.1:$port
	peer=http://127.0.0.1:$((port + 1))
	: >"$dir/log"
	"$bin/etcd" --data-dir "$dir/data" --listen-client-urls $client --advertise-client-urls $client \
		--listen-peer-urls $peer --initial-advertise-peer-urls $peer >"$dir/log" 2>&1 &
	pid=$!
	start=$(date +%s)
	seconds=0
	while [ $seconds -lt 120 ] && kill -0 $pid 2>/dev/null; do
		if grep -q 'there is no leader' "$dir/log"; then
			grep 'there is no leader' "$dir/log"
			echo 'The node has no leader, so it can store nothing. Are all blanks filled in? Run ./raftLab_test.sh.'
			exit 1
		fi
		if grep -q 'serving client traffic' "$dir/log"; then
			reason=$("$bin/etcdctl" --endpoints $client --command-timeout $((seconds + 1))s endpoint health 2>&1) && break 2
		else
			reason=$(tail -n 1 "$dir/log")
		fi
		seconds=$(($(date +%s) - start))
		[ $seconds -lt 3 ] || show_reason "${reason:-it has logged nothing yet}"
		sleep 0.1
	done
	kill -KILL $pid 2>/dev/null || true
	wait $pid 2>/dev/null || true
	pid=
	# Retry only if the port was in use.
	[ $try -lt 10 ] && grep -q 'cannot listen' "$dir/log" || {
		echo 'The node does not serve clients. Its log ends with:'
		tail -n 3 "$dir/log"
		exit 1
	}
	port=$((port + 2))
done

say "$bin/etcd --data-dir $dir/data --listen-client-urls $client --advertise-client-urls $client ..."
echo "started, process $pid"
export ETCDCTL_ENDPOINTS=$client ETCDCTL_COMMAND_TIMEOUT=60s
say "$bin/etcdctl put greeting 'hello, raft'"
"$bin/etcdctl" put greeting 'hello, raft'
say "$bin/etcdctl get greeting"
"$bin/etcdctl" get greeting
kill $pid
wait $pid
pid=
printf '\nThe node has stopped. Next, run three of them, and watch one take over from another: make cluster\n'
