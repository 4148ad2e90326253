#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# deb_test.sh [RELEASE...] builds the Debian packages in a root of each release, and installs,
# upgrades, removes and purges them where that release's systemd is booted (booted.sh). What is
# fetched for that, and the packages of the last release, stay in ~/.cache/raftlab.
# DEBS=dir: it installs the packages that stand in dir/RELEASE, and builds none.
# It installs what GCC 16 has built, and also builds without that compiler.
# It needs root, debootstrap, micromamba and systemd-nspawn, and says so where they are missing.
set -u
CDPATH= cd "$(dirname "$0")/../.."
. .ci/machines/booted.sh
released=c205191b # the test upgrades from the packages of this commit
needs debootstrap micromamba systemd-nspawn nsenter

scratch=$(mktemp -d /var/tmp/raftlab-XXXXXX) # /tmp may be memory
m=$scratch/raftlab # the machine
finish() {
	leave "$m"
	leave "$scratch/ready"
	leave "$builder"
	rm -rf "$scratch"
}
builder=$scratch/none
trap finish EXIT
trap 'exit 1' HUP INT TERM

# --- building --------------------------------------------------------------------------------

# Builds the packages of a tree that comes from standard input. If `make deb` prints a command, this types it.
build() { # build DIR [DEB_BUILD_OPTIONS COMPILER]
	rm -rf "$builder/root/src" && mkdir "$builder/root/src" && tar -x -C "$builder/root/src" &&
		outside "$builder" "export DEB_BUILD_OPTIONS='${2:-}' ${3:+CC=$3}"'
			apt-get update -q; apt-get install -y -q --no-install-recommends make; cd /src
			make deb || {
				make deb 2>&1 | sed -n "s/^    //p; s/^deb: .* sudo apt-get/apt-get -y/p" >/tmp/needed
				sh -ex /tmp/needed
				make deb
			}' &&
		mkdir -p "$1" && rm -f "$1"/*.deb && cp "$builder"/root/src/build/deb/*.deb "$1" && rm -f "$1"/*dbgsym*
}

build_this() {
	this_tree | build "$scratch/new"
}

build_without_gcc_16() {
	this_tree | build "$scratch/by-clang" noautodbgsym
}

build_released() {
	[ -e "$CACHE/$release/$released" ] ||
		{ git archive $released | build "$CACHE/$release/old" 'noopt nocheck noautodbgsym' /usr/bin/gcc &&
			touch "$CACHE/$release/$released"; }
}

quiet() {
	outside "$builder" 'apt-get install -y -q --no-install-recommends lintian
		lintian --allow-root --fail-on error,warning /src/build/deb/*.deb'
}

# --- machines --------------------------------------------------------------------------------

# What all machines begin with: what apt will want there, since they have no network.
prepare() {
	machine "$scratch/ready" "$base" && mkdir -p "$scratch/ready/root/debs" "$scratch/ready/root/src" &&
		cp -r "$scratch/new" "$CACHE/$release/old" "$scratch/ready/root/debs" &&
		this_tree | tar -x -C "$scratch/ready/root/src" && add_checks "$scratch/ready" &&
		echo '127.0.0.1 localhost' >"$scratch/ready/root/etc/hosts" &&
		outside "$scratch/ready" 'apt-get update -q
			apt-get install -y -q --no-install-recommends --download-only /debs/old/*.deb
			apt-get install -y -q --no-install-recommends --download-only /debs/new/*.deb etcd-server etcd-client pkg-config' &&
		shorten_lists "$scratch/ready/root/var" && leave "$scratch/ready"
}

# apt reads its lists at each call, which takes longer than the installation. This keeps only the downloaded packages.
shorten_lists() { # shorten_lists VAR
	downloaded=" $(ls "$1/cache/apt/archives" | sed 's/_.*//' | tr '\n' ' ')"
	for list in "$1"/lib/apt/lists/*_Packages; do
		awk -v RS= -v ORS='\n\n' -v kept="$downloaded" 'index(kept, " " $2 " ")' "$list" >"$scratch/list" &&
			mv "$scratch/list" "$list" || return
	done
	rm -f "$1"/lib/apt/lists/*Translation* "$1"/cache/apt/*.bin
}

fresh() {
	leave "$m"
	rm -rf "$m"
	machine "$m" "$scratch/ready/upper:$base" && boot "$m"
}

# The words of the scripts below.
words='
	install() { apt-get install -y -q --no-install-recommends --allow-downgrades "$@"; }
	ours=$(ls /debs/new/raftlab-[sc]*.deb) before=$(ls /debs/old/raftlab-[sc]*.deb)
	not() { ! "$@"; } # a mere ! would not end the script
	runs() { systemctl is-active raftlab-etcd; systemctl is-enabled raftlab-etcd; }
	well() { [ -z "$(systemctl --failed --no-legend)" ]; }
	rests() { not systemctl is-active raftlab-etcd; }
	has() { [ "$(etcdctl get k --print-value-only)" = "$1" ]; }
	data() { etcdctl get --prefix ""; etcdctl get k --rev=2; etcdctl lease list; etcdctl user list; etcdctl member list; }
	unpack() { for d in $ours; do dpkg-deb -x $d /built; done; }
	by_make() { # by_make PROGRAMS: what make install does with them, in /usr/local
		(cd /src && sh server/install.sh "$1" "" /usr/local etcd etcdctl etcdutl)
		systemctl daemon-reload
	}
'
does() { # does NAME SCRIPT: in the machine
	check "$1" inside "$m" "$words $2"
}

install_and_remove() {
	check "boot" fresh
	does "runs once it is installed, also without /etc/hosts" 'rm /etc/hosts; install $ours; runs; etcdctl put k v'
	check "reboot" reboot "$m"
	does "runs after a reboot" 'runs; has v'
	does "remove, and install again" 'apt-get remove -y raftlab-server; rests; install $ours; runs; has v'
	does "disabled, it stays so" 'systemctl disable --now raftlab-etcd; install --reinstall $ours; rests
		apt-get remove -y raftlab-server; install $ours; rests; not systemctl is-enabled raftlab-etcd'
	does "masked, it stays so" 'systemctl mask raftlab-etcd; install --reinstall $ours; rests
		apt-get remove -y raftlab-server; install $ours; rests; [ "$(systemctl is-enabled raftlab-etcd)" = masked ]'
	does "enabled again" 'systemctl unmask raftlab-etcd; systemctl enable --now raftlab-etcd; has v'
	does "all packages" 'install /debs/new/*.deb pkg-config; useradd --create-home student'
	does "the programs and libraft" "runuser -u student -- $use_installed /usr/bin"
	does "a lab" 'raftlab-lab --version | grep -F "RaftLab $(dpkg-query -f \${Version} -W raftlab-lab)"
		cd /home/student; runuser -u student raftlab-lab; cd my-blanks
		runuser -u student ./raftLab_test.sh | grep "not filled in yet"
		cp /src/raft/raft.c raft; runuser -u student ./raftLab_test.sh'
	for course in $courses; do
		does "the course $course" "cd /home/student; runuser -u student -- raftlab-lab --course $course new-$course
			cd new-$course; runuser -u student ./raftLab_test.sh | grep -E '$unwritten'"
		[ -f "$(solution_of "$course")" ] || continue
		does "the solution of $course" "cd /home/student/new-$course; cp /src/$(solution_of "$course") .
			runuser -u student ./raftLab_test.sh"
		with_threads=lab/courses/$course/${course}_threads.c
		[ -f "$with_threads" ] || continue
		does "$course with threads" "cd /home/student/new-$course; cp /src/$with_threads $course.c
			runuser -u student ./raftLab_test.sh"
	done
	does "purge keeps the database" 'apt-get purge -y "raftlab-*" "libraftlab*" >/tmp/said; rests
		grep "database stays in /var/lib/.*raftlab-etcd" /tmp/said; install $ours; runs; has v'
	does "purge leaves nothing else" 'systemctl stop raftlab-etcd; rm -r /var/lib/raftlab-etcd/default
		apt-get purge -y "raftlab-*"; rests; not getent passwd raftlab-etcd
		[ -z "$(find /etc /usr /var/lib -path /var/lib/dpkg -prune -o -path /var/lib/apt -prune -o -name "*raftlab*" -print)" ]'
	does "make uninstall stops the service, and leaves only the data" 'find /usr/local /etc/systemd >/tmp/before
		unpack; by_make /built/usr/lib/raftlab/bin; systemctl enable --now raftlab-etcd; etcdctl put k v
		make -C /src uninstall | grep -o "rm -rf .*" >/tmp/advice; rests; well
		find /usr/local /etc/systemd | diff /tmp/before -; [ -d /var/lib/raftlab-etcd/default ]; sh /tmp/advice'
	does "install after a purge" 'install $ours; runs; not has v'
}

upgrade() {
	check "boot" fresh
	does "the release before" 'install $before; systemctl enable --now raftlab-etcd; etcdctl put k old; etcdctl put k v
		etcdctl put leased v --lease=$(etcdctl lease grant 3600 | cut -d " " -f 2); etcdctl user add ann:secret
		data >/var/tmp/data; echo "# mine" >>/etc/default/raftlab-etcd'
	does "upgrade" 'install $ours; runs; data | diff /var/tmp/data -; grep "^# mine" /etc/default/raftlab-etcd
		cmp /proc/$(systemctl show -P MainPID raftlab-etcd)/exe /usr/bin/raftlab-etcd; etcdctl put k new'
	does "downgrade" 'install $before; runs; has new'
	does "upgrade a disabled one" 'systemctl disable --now raftlab-etcd; install $ours; rests'
}

from_make_install() {
	check "boot" fresh
	does "make install, twice" 'install $ours; apt-get purge -y "raftlab-*"
		unpack; by_make /built/usr/lib/raftlab/bin; by_make /built/usr/lib/raftlab/bin
		systemctl enable --now raftlab-etcd; etcdctl put k made'
	does "packages beside it" 'install $ours; runs; has made'
	does "packages in its place" 'REMOVE=1 by_make /; systemctl restart raftlab-etcd; runs; has made'
	check "reboot" reboot "$m"
	does "and back" 'runs; has made; by_make /built/usr/lib/raftlab/bin; systemctl restart raftlab-etcd; has made
		apt-get purge -y "raftlab-*"; runs; hash -r; has made; systemctl restart raftlab-etcd; has made'
	check "reboot without packages" reboot "$m"
	does "packages after make uninstall" 'runs; has made; REMOVE=1 by_make /; install $ours; runs; hash -r; has made'
}

beside_etcd() {
	check "boot" fresh
	does "Debian's etcd-server after ours" 'install $ours; etcdctl put k ours
		install etcd-server etcd-client >/tmp/said; grep "has etcd.s ports" /tmp/said; has ours
		well; journalctl -u etcd | grep "has the ports of etcd"'
	check "reboot" reboot "$m"
	does "ours has the ports" 'runs; has ours; well; not systemctl is-active etcd'
	does "each has ports" 'settings=/etc/systemd/system/etcd.service.d; mkdir $settings
		printf "[Service]\nExecStart=\nExecStart=/usr/bin/etcd --listen-peer-urls=http://127.0.0.1:3380 %s\n" \
			"--listen-client-urls=http://127.0.0.1:3379 --advertise-client-urls=http://127.0.0.1:3379" >$settings/mine.conf
		systemctl daemon-reload; systemctl start etcd; systemctl is-active etcd; runs; rm -r $settings'
	does "in its place" 'apt-get purge -y etcd-server etcd-client; hash -r; etcd --version | grep RaftLab; has ours'

	check "boot" fresh
	does "Debian's etcd-server before ours" 'install etcd-server etcd-client; etcdctl put k theirs; install $ours; rests; has theirs
		etcd --version | not grep RaftLab; well; raftlab-etcd --version | grep RaftLab'
	does "ours does not get the ports" 'not systemctl enable --now raftlab-etcd'
	does "it does once theirs is masked" 'systemctl mask --now etcd; systemctl restart raftlab-etcd; runs; not has theirs
		systemctl stop raftlab-etcd; rm -r /var/lib/raftlab-etcd/default; systemctl unmask etcd'
	check "reboot" reboot "$m"
	does "theirs has the ports" 'has theirs'
	does "both" 'sed -i "s/^#ETCD/ETCD/" /etc/default/raftlab-etcd; systemctl restart raftlab-etcd; runs; has theirs
		raftlab-etcdctl --endpoints=127.0.0.1:12379 put k ours'
}

[ $# -gt 0 ] || set -- trixie
for release; do
	check "a root" debian "$release"
	base=$(debian "$release")
	if [ "${DEBS:-}" ]; then
		cp -r "$DEBS/$release" "$scratch/new"
	else
		exec 8>"$CACHE/$release/build.lock" && flock 8
		builder=$CACHE/$release/build
		check "GCC 16" gcc_16
		check "a root to build in" machine "$builder" "$(gcc_16):$base"
		check "make deb" build_this
		check "lintian" quiet
		check "packages of the release before" build_released
		leave "$builder"
		builder=$scratch/plain
		check "a root without GCC 16" machine "$builder" "$base"
		check "make deb gets clang 22" build_without_gcc_16
		leave "$builder"
		builder=$scratch/none
	fi
	check "a machine" prepare
	# Booted machines share the control group of their caller, so two would stop each other's services.
	exec 8>"$CACHE/booted.lock" && flock 8
	install_and_remove
	upgrade
	from_make_install
	beside_etcd
	leave "$m"
	exec 8>&-
	rm -rf "$m" "$scratch/ready" "$scratch/new"
done

echo "$passed passed, $failed failed"
[ $failed -eq 0 ]
