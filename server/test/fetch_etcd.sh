#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# fetch_etcd.sh [SUITE...] unpacks the etcd of these Debian releases (trixie and unstable, if you name none) for the
# tests, which find it with releases.py. It installs nothing. ~/.cache/raftlab/etcd/SUITE has afterwards:
#
#	bin/          etcd, etcdctl and etcdutl
#	version       the version of their packages
#	apt/apt.conf  for APT_CONFIG: an apt that knows only this release, and believes that nothing is installed
#
# Programs that it has unpacked before stay until the release has newer ones, also if the archive can't be reached.
set -eu
if [ $# != 1 ]; then
	[ $# != 0 ] || set -- trixie unstable
	status=0
	for suite; do sh "$0" "$suite" || status=1; done
	exit $status
fi
suite=$1
top=${XDG_CACHE_HOME:-$HOME/.cache}/raftlab/etcd/$suite
mkdir -p "$top"
cd "$top"
exec 9>lock
flock 9

give_up() { # give_up REASON
	[ ! -e version ] || exit 0
	echo "can't fetch the etcd of Debian $suite: $1" >&2
	exit 1
}

command -v apt-get >/dev/null || give_up "there is no apt-get"
# shellcheck disable=SC2016 # apt expands it
archive=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' 'Label: Debian' | head -n 1)
[ "$archive" ] || give_up "apt knows no archive of Debian; run apt-get update"

mkdir -p apt/lists/partial apt/archives/partial
[ -e apt/status ] || : >apt/status
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $archive $suite main" >apt/sources.list
cat >apt/apt.conf <<END
Dir::Etc { Parts "/dev/null"; SourceParts "/dev/null"; SourceList "$top/apt/sources.list"; };
Dir::State "$top/apt";
Dir::State::status "$top/apt/status";
Dir::Cache "$top/apt";
APT::Install-Recommends "false";
Acquire::Check-Valid-Until "false";
Acquire::Languages "none";
APT::Sandbox::User "$(id -un)";
END
export APT_CONFIG="$top/apt/apt.conf"
apt-get -qq update >apt/log 2>&1 || give_up "$(tail -n 1 apt/log)"
version=$(apt-cache show --no-all-versions etcd-server 2>/dev/null | sed -n 's/^Version: //p')
[ "$version" ] || give_up "apt finds no package etcd-server. $(tail -n 1 apt/log)"
[ "$version" != "$(cat version 2>/dev/null)" ] || exit 0

rm -rf new
mkdir -p new bin
(cd new && apt-get -qq download etcd-server etcd-client) >apt/log 2>&1 || give_up "$(tail -n 1 apt/log)"
for package in new/*.deb; do
	dpkg-deb -x "$package" new
done
mv new/usr/bin/* bin
rm -rf new
echo "$version" >version
