#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# prepare.sh RELEASE downloads etcd's own end-to-end tests from Debian's unstable release, and compiles them with the
# Go compiler of that release. It installs nothing. ../fetch_etcd.sh unpacks the programs that they were written for,
# and tests/ beside their bin/ has afterwards:
#
#	theirs.test the tests, a program that runs those that you name
#	ours.test   the same for programs that report the version RELEASE
#	fixtures/   the files that the tests read
#	version     of all that
#
# It takes some minutes and 3 GB, of which 100 MB stay. The tests stay until unstable has a newer etcd.
set -eu
release=$1
sh "$(dirname "$0")/../fetch_etcd.sh" unstable
cd "${XDG_CACHE_HOME:-$HOME/.cache}/raftlab/etcd/unstable"
exec 9>lock
flock 9
version="$(cat version), ours $release"
[ "$version" != "$(cat tests/version 2>/dev/null)" ] || exit 0

export APT_CONFIG="$PWD/apt/apt.conf"
rm -rf tests
mkdir tests
cd tests
top=$PWD
# Of all that these packages depend on, Go's sources and compiler are enough.
apt-get -s install golang-etcd-server-dev golang-any golang-github-creack-pty-dev |
	awk '$1 == "Inst" && $2 ~ /^golang-/ { print $2 }' | xargs apt-get -qq download
for package in *.deb; do
	dpkg-deb -x "$package" root
	rm "$package"
done

sources=$top/root/usr/share/gocode
tests=$sources/src/go.etcd.io/etcd/tests
cp -r "$tests/fixtures" .
# Debian's builders leave out some tests for what they lack themselves.
grep -rl 'Skip("Debian' "$tests" | xargs -r sed -i '/^	t\.Skip("Debian/d'
go=$(find "$top/root/usr/lib" -maxdepth 1 -name 'go-1.*' | sort -V | tail -n 1)
compile() { # compile FILE [LINKER_FLAGS]. The tests mostly wait, so the compiler need not inline.
	env -i PATH="$PATH" HOME="$top/cache" GOROOT="$go" GOPATH="$sources" GOCACHE="$top/cache" GOENV=off \
		GO111MODULE=off GOTOOLCHAIN=local GOPROXY=off CGO_ENABLED=0 GOGC=400 "$go/bin/go" test -c -vet=off \
		-gcflags='all=-l -dwarf=false' -ldflags="-s -w ${2:-}" -o "$1" go.etcd.io/etcd/tests/e2e
}
compile theirs.test
compile ours.test "-X go.etcd.io/etcd/api/version.Version=$release"
rm -rf root cache
echo "$version" >version
