#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# install.sh BIN DESTDIR PREFIX [PROGRAM...] installs the programs that exist in BIN,
# with manual pages, completion and a unit for systemd, and lists the missing ones.
# With OPTIMISED=DIR it prefers the programs in DIR. With REMOVE=1 it removes them.
set -eu
umask 022 # all users must be able to enter the new folders
bin=$1 stage=$2 prefix=$3 share=$2$3/share left_out= data=/var/lib/raftlab-etcd
units=$2$3/lib/systemd/system
beside=$units/etcd.service.d/raftlab.conf
destination=$2$3
shift 3

put() { # put MODE FILE: writes standard input to FILE, atomically
	mkdir -p "$(dirname "$2")"
	cat >"$2.new"
	chmod "$1" "$2.new"
	mv -f "$2.new" "$2"
}

prune() { # prune TOP FOLDER...: removes the empty ones among these folders and their parents below TOP
	(cd "$1" && shift && rmdir -p "$@") 2>/dev/null || true
}

completion() { # completion PROGRAM SHELL FILE
	"$bin/$1" completion "$2" >"$scratch" 2>/dev/null || return 0
	put 644 "$share/$3" <"$scratch"
}

# Succeeds if a program loads libraries that build.sh has unpacked into a user's cache.
needs_cache() {
	readelf -d "$bin/$1" "${OPTIMISED:-$bin}/$1" 2>/dev/null | grep -q 'PATH.*/raftlab/packages/'
}

add() {
	from=${OPTIMISED:-$bin}
	[ -x "$from/$1" ] || from=$bin
	put 755 "$destination/bin/$1" <"$from/$1"
	sh server/manual.sh "$bin" "$1" >"$scratch"
	put 644 "$share/man/man1/$1.1" <"$scratch"
	if [ "$1" = etcd ]; then
		path=$(printf %s "$prefix/bin/etcd" | sed 's/[%\\"]/\\&/g; s/\\%/%%/g; s/[&|\\]/\\&/g')
		sed "s|@ETCD@|\"$path\"|" server/raftlab-etcd.service.in >"$scratch"
		put 644 "$units/raftlab-etcd.service" <"$scratch"
		put 644 "$beside" <server/beside-etcd.conf
	else
		completion "$1" bash "bash-completion/completions/$1"
		completion "$1" zsh "zsh/site-functions/_$1"
		completion "$1" fish "fish/vendor_completions.d/$1.fish"
	fi
}

unit_in_use() {
	systemctl show -P FragmentPath raftlab-etcd 2>/dev/null || true
}

remove_unit() {
	rm -f "$units/raftlab-etcd.service" "$beside"
	prune "$destination/lib" systemd/system/etcd.service.d
}

# Stops the service of this installation, and removes it. If the Debian package has a unit of the same name, that unit
# takes over: it is enabled and started if ours was.
remove_service() {
	if [ "$stage" ] || [ "$(unit_in_use)" != "$units/raftlab-etcd.service" ]; then
		remove_unit
		return
	fi
	enabled=$(systemctl is-enabled raftlab-etcd) || true
	active=$(systemctl is-active raftlab-etcd) || true
	systemctl disable --now raftlab-etcd
	remove_unit
	systemctl daemon-reload
	other=$(unit_in_use)
	if [ "$other" ]; then
		echo "The service raftlab-etcd is now that of $other."
		[ "$enabled" != enabled ] || systemctl enable raftlab-etcd
		case $active in active | activating) systemctl start --no-block raftlab-etcd ;; esac
	elif [ -e "$data" ]; then
		echo "The data of the server stays in $data. To delete it: rm -rf /var/lib/private/${data##*/} $data"
	fi
}

remove() {
	[ "$1" != etcd ] || remove_service
	rm -f "$destination/bin/$1" "$share/man/man1/$1.1" "$share/bash-completion/completions/$1" \
		"$share/zsh/site-functions/_$1" "$share/fish/vendor_completions.d/$1.fish"
	prune "$share" bash-completion/completions zsh/site-functions fish/vendor_completions.d
	prune "$share/man" man1
}

for program; do
	if [ -z "${REMOVE:-}" ] && needs_cache "$program"; then
		echo "install: $bin/$program needs libraries in a user's cache, which may be deleted at any time." >&2
		echo "Let root install them (sudo ./build.sh --deps), and type the command again. Or use the programs in $bin/." >&2
		exit 1
	fi
done

scratch=$(mktemp)
trap 'rm -f "$scratch"' EXIT
for program; do
	if [ "${REMOVE:-}" ]; then
		remove "$program"
	elif [ -x "$bin/$program" ]; then
		add "$program"
		echo "installed $destination/bin/$program"
	else
		left_out="$left_out $program"
	fi
done
[ -z "$left_out" ] || echo "left out, since not built (run ./build.sh first):$left_out"
