#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# like_ubuntu.sh turns the minimal Debian sid in which it runs into a look-alike of Ubuntu 26.04: it gets sudo-rs and
# uutils. cp, mv and rm stay GNU's, as on Ubuntu. ubuntu_test.sh starts it in a machine of its own.
set -eu
[ -e /opt/this-is-a-test-machine ] || {
	echo "like_ubuntu.sh replaces packages of the system. Run ubuntu_test.sh instead." >&2
	exit 1
}
archive=/srv/own
package=/tmp/package

add() {
	apt-get install -qq -y --no-install-recommends "$@"
}

# Makes a package of the folder $package, in our own archive.
pack() { # pack NAME VERSION [FIELD...]
	name=$1 package_version=$2
	shift 2
	mkdir -p $package/DEBIAN $archive
	printf '%s\n' "Package: $name" "Version: $package_version" 'Architecture: amd64' \
		'Maintainer: nobody <nobody@example.org>' "$@" 'Description: a stand-in' >$package/DEBIAN/control
	dpkg-deb -Zgzip -z1 --build $package "$archive/$name.deb"
	rm -r $package
}

# As on Ubuntu, the essential package coreutils is empty, and another package has links to uutils.
install_uutils() {
	add rust-coreutils
	programs=$(dpkg -L coreutils | grep -E '^/usr/s?bin/.')
	for file in $programs; do
		install -D "$file" "$package${file%/*}/gnu${file##*/}"
	done
	pack gnu-coreutils 9
	for file in $programs; do
		name=${file##*/}
		target=../lib/cargo/bin/coreutils/$name
		[ -e "/usr/bin/$target" ] || target=coreutils # Debian has no link for stty, basenc and factor
		case $name in cp | mv | rm) target=gnu$name ;; esac
		mkdir -p "$package${file%/*}"
		ln -s "$target" "$package$file"
	done
	pack coreutils-from-uutils 1 'Replaces: coreutils' 'Pre-Depends: rust-coreutils, gnu-coreutils'
	pack coreutils 99 'Essential: yes' 'Pre-Depends: coreutils-from-uutils'
	for name in gnu-coreutils coreutils-from-uutils coreutils; do
		dpkg -i $archive/$name.deb
	done
}

install_sudo_rs() {
	add sudo-rs
	[ -e /usr/bin/sudo ] || ln -s sudo-rs /usr/bin/sudo
	cat >/etc/sudoers <<-END
		Defaults secure_path="/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin"
		Defaults use_pty
		root ALL=(ALL:ALL) ALL
		@includedir /etc/sudoers.d
	END
	chmod 440 /etc/sudoers
	mkdir -p /etc/sudoers.d
}

# The lists of sid expire within days on a mirror that lags. apt still checks their signatures.
echo 'Acquire::Check-Valid-Until "false";' >/etc/apt/apt.conf.d/old-lists
apt-get update -qq
install_uutils
install_sudo_rs
add python3 curl less procps ca-certificates # every Ubuntu has these
printf '%s\n' 'PRETTY_NAME="like Ubuntu 26.04"' ID=ubuntu ID_LIKE=debian 'VERSION_ID="26.04"' \
	VERSION_CODENAME=resolute >/usr/lib/os-release
