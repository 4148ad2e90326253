#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# install.sh BIN DESTDIR PREFIX [PROGRAM...] installs the programs that exist in BIN,
# with manual pages, completion and a unit for systemd, and lists the missing ones.
# With OPTIMISED=DIR it prefers the programs in DIR. With REMOVE=1 it removes them.
set -eu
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

completion() { # completion PROGRAM SHELL FILE
	"$bin/$1" completion "$2" >"$scratch" 2>/dev/null || return 0
	put 644 "$share/$3" <"$scratch"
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

# Stops the service of this installation before its program is removed.
stop() {
	unit=$units/raftlab-etcd.service
	if [ -z "$stage" ] && [ "$(systemctl show -P FragmentPath raftlab-etcd 2>/dev/null)" = "$unit" ]; then
		systemctl disable --now raftlab-etcd
		[ ! -e "$data" ] || echo "The data of the server stays in $data. To delete it: rm -rf /var/lib/private/${data##*/} $data"
	fi
}

remove() {
	[ "$1" != etcd ] || stop
	rm -f "$destination/bin/$1" "$share/man/man1/$1.1" "$share/bash-completion/completions/$1" \
		"$share/zsh/site-functions/_$1" "$share/fish/vendor_completions.d/$1.fish"
	[ "$1" != etcd ] || {
		rm -f "$units/raftlab-etcd.service" "$beside"
		rmdir "${beside%/*}" 2>/dev/null || true
	}
}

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
