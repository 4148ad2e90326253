# SPDX-License-Identifier: Apache-2.0
#
# To be sourced: Debians of their own, in which systemd is booted. A machine is a layer over a root
# that debootstrap has made once. While it runs, it has no network but its own loopback.
#
#	skip REASON                end this test, and say why
#	needs TOOL...              skip it where no machine can be made
#	check NAME COMMAND...      a check: it counts in $passed or $failed, which shows what it said
#	this_tree                  the files of this tree, committed or not, as a tar
#	$use_installed BIN         a command for a machine in which add_checks DIR has put installed.sh
#	$courses, $unwritten       the names of the courses, and a pattern for the verdict in a new folder of each
#	root=$(debian RELEASE)     a root, kept in $CACHE; with the word `minimal` after it, a root without systemd
#	layer=$(gcc_16)            a layer for a root, kept in $CACHE: GCC 16 as cc and gcc. It needs micromamba.
#	machine DIR ROOT[:ROOT...] a machine in DIR/root that starts as these are, or as it was left
#	boot DIR, halt DIR         switch it on, and off; reboot DIR
#	inside DIR SCRIPT          a shell in it while it runs
#	outside DIR SCRIPT         a shell in its files, with the network of this machine
#	own_network                from now on, `outside` has only a loopback of its own, until leave_own_network
#	leave DIR                  halt it, and keep what was changed in DIR/upper

CACHE=${CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/raftlab}
clean='env -i HOME=/root LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive
	PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'

passed=0 failed=0

skip() {
	echo "skipped: $1"
	echo "0 passed, 0 failed"
	exit
}

needs() {
	[ "$(id -u)" = 0 ] || skip "a system can only be made by root"
	for tool; do
		command -v "$tool" >/dev/null || skip "$tool is not installed (./build.sh --deps test-all)"
	done
}

check() {
	name=$1
	shift
	if "$@" >"$scratch/log" 2>&1; then
		passed=$((passed + 1))
		echo "ok   $release: $name"
	else
		failed=$((failed + 1))
		echo "FAIL $release: $name"
		grep -v "^(Reading" "$scratch/log" | tail -n 20 | sed 's/^/     /'
	fi
}

this_tree() {
	git ls-files -z -co --exclude-standard | xargs -0 sh -c 'for f; do [ ! -e "$f" ] || printf "%s\0" "$f"; done' - |
		tar -c --null -T -
}

add_checks() {
	cp .ci/machines/installed.sh raft/example/counter_main.c "$1/root/opt"
}
use_installed="sh /opt/installed.sh $(sed -n '1s/.*(\(.*\)).*/\1/p' server/debian/changelog) /opt/counter_main.c"

courses=$(python3 -B -c 'from lab.grader import courses; print(*courses.ALL)')
unwritten='not filled in yet|Rule 1 of |not written yet|need more functions|Write that function first'
# Only a course outside raft/ has this file.
solution_of() { echo "lab/courses/$1/$1.c"; }

debian() {
	kept=$CACHE/$1/${2:-base}
	[ "${2:-}" ] && systemd= || systemd=--include=systemd-sysv,dbus
	mkdir -p "$CACHE/$1/debs" && (
		flock 9 # two tests may want it at once
		[ -d "$kept" ] || {
			rm -rf "$CACHE/$1/new" &&
				debootstrap --variant=minbase $systemd --cache-dir="$CACHE/$1/debs" \
					"$1" "$CACHE/$1/new" >&2 &&
				echo force-unsafe-io >"$CACHE/$1/new/etc/dpkg/dpkg.cfg.d/fast" &&
				mv "$CACHE/$1/new" "$kept"
		}
	) 9>"$CACHE/$1/lock" && echo "$kept"
}

# This GCC comes from conda-forge, but uses the system's libraries. Like a GCC that was built from its source, it writes
# no path of its own into programs, and the loader finds its libraries after the system's.
gcc_16() {
	kept=$CACHE/gcc-16
	mkdir -p "$CACHE" && (
		flock 9
		[ ! -x "$kept/usr/local/bin/gcc" ] || exit 0
		rm -rf "$kept" && mkdir -p "$kept/usr/local/bin" &&
			micromamba create -q -y -p "$kept/opt/gcc" --relocate-prefix /opt/gcc -c conda-forge gcc_impl_linux-64=16 >&2 &&
			sed -i 's|%{!static:-rpath /opt/gcc/lib}||' "$kept"/opt/gcc/lib/gcc/*/*/specs &&
			mkdir -p "$kept/etc/ld.so.conf.d" && echo /opt/gcc/lib >"$kept/etc/ld.so.conf.d/zz-gcc.conf" &&
			cd "$kept/usr/local/bin" &&
			printf '%s\n' '#!/bin/sh' 'exec /opt/gcc/bin/x86_64-conda-linux-gnu-gcc --sysroot=/ "$@"' >cc &&
			chmod 755 cc && ln -s cc gcc
	) 9>"$kept.lock" && echo "$kept"
}

machine() {
	mkdir -p "$1/root" "$1/upper" "$1/work" &&
		mount -t overlay -o "lowerdir=$2,upperdir=$1/upper,workdir=$1/work" overlay "$1/root"
}

# What is process 1 in there.
first_process() {
	[ -e "$1/pid" ] || return 0
	for child in $(cat "/proc/$(cat "$1/pid")/task"/*/children); do
		! grep -q '^NSpid:.*	1$' "/proc/$child/status" || echo "$child"
	done 2>/dev/null
}

# container DIR ARGUMENT...: takes the place of the shell that calls it. Where this side has no
# systemd, nobody registers the container or makes a unit for it.
container() {
	files=$1/root name=$(basename "$1")
	shift
	export SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1
	exec systemd-nspawn --quiet --private-network --register=no --keep-unit \
		--machine="$name" --directory="$files" "$@" </dev/null
}

# Ends when all that starts with it has started or failed.
boot() {
	container "$1" --boot >"$1/console" 2>&1 &
	echo $! >"$1/pid"
	for _ in $(seq 3000); do
		first=$(first_process "$1")
		if [ "$first" ] && nsenter -a -t "$first" test -S /run/systemd/private; then
			nsenter -a -t "$first" systemctl is-system-running --wait || true
			return 0
		fi
		sleep 0.2
	done
	tail -n 30 "$1/console"
	return 1
}

halt() {
	first=$(first_process "$1")
	if [ "$first" ]; then
		nsenter -a -t "$first" systemctl --no-block poweroff
		wait "$(cat "$1/pid")"
	fi
	rm -f "$1/pid"
}

reboot() {
	halt "$1" && boot "$1"
}

# Without --foreground, an interrupt does not reach the shell, and the machine then fails to halt.
inside() {
	first=$(first_process "$1")
	[ "$first" ] && timeout --foreground 1800 nsenter -a -t "$first" $clean sh -euc "cd /; $2"
}

network=

own_network() {
	ip netns add raftlab-$$ && network=raftlab-$$ && ip -n $network link set lo up
}

# Also ends the processes that still run in it.
leave_own_network() {
	[ "$network" ] || return 0
	while pids=$(ip netns pids $network) && [ "$pids" ]; do
		kill -KILL $pids 2>/dev/null
		sleep 0.2
	done
	ip netns delete $network
	network=
}

outside() {
	cp /etc/resolv.conf "$1/root/etc/resolv.conf" &&
		${network:+nsenter --net=/run/netns/$network} unshare -m sh -euc 'mount -t proc proc "$0/proc"; mount --rbind /dev "$0/dev"; mount -t tmpfs shm "$0/dev/shm"
			exec chroot "$0" "$@"' "$1/root" $clean sh -euc "cd /; $2"
}

leave() {
	halt "$1"
	! mountpoint -q "$1/root" || umount "$1/root"
}
