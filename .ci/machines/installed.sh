#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# installed.sh VERSION EXAMPLE.c BIN uses an installation without its source tree: the programs in BIN, and the libraft
# that pkg-config finds. It stops at the first command that fails.
set -eux
version=$1 example=$2 bin=$3 server=
scratch=$(mktemp -d)
trap '[ -z "$server" ] || kill $server; wait; rm -rf "$scratch"' EXIT
cd "$scratch"

# Sockets in files collide with no other server.
export ETCDCTL_ENDPOINTS="unix://$scratch/clients"
serve() { # serve DATA_DIR
	"$bin/etcd" --data-dir="$1" --listen-client-urls="$ETCDCTL_ENDPOINTS" --advertise-client-urls="$ETCDCTL_ENDPOINTS" \
		--listen-peer-urls="unix://$scratch/peers" --log-level=error &
	server=$!
	for _ in $(seq 60); do
		! "$bin/etcdctl" endpoint health || return 0
		kill -0 $server
	done
	return 1
}

for command in 'etcd --version' 'etcdctl version' 'etcdutl version'; do
	"$bin"/$command | grep -F "RaftLab Version: $version"
done

serve first
"$bin/etcdctl" put greeting hello
"$bin/etcdctl" snapshot save backup.db
kill $server
wait $server
"$bin/etcdutl" snapshot restore backup.db --data-dir=second
serve second
[ "$("$bin/etcdctl" get greeting --print-value-only)" = hello ]

cc=$(command -v cc || command -v clang-22)
$cc -o shared "$example" $(pkg-config --cflags --libs raft)
ldd shared | grep -F "=> " | grep libraft.so
$cc -static -o static "$example" $(pkg-config --static --cflags --libs raft)
for program in shared static; do
	./$program >output
	[ "$(tail -n 1 output)" = "all agree" ]
done
