# SPDX-License-Identifier: Apache-2.0
#
# To be sourced after booted.sh: a Debian 13 on an emulated arm64, whose kernel has pages of 16 KiB. It has no network
# but its own loopback. Programs run about 20 times slower than on the host.
#
#	make_guest                 makes the guest, once. $guest/root has its files, for a cross compiler.
#	run_guest SHARE SECONDS    boots it, and runs SHARE/command as a user. The guest sees SHARE as /share.

guest_packages="$(sh build.sh --list build gdb) mawk busybox-static"
guests=$CACHE/arm64
guest=$guests/$(echo "$guest_packages" | cat - .ci/machines/arm64_guest.sh | cksum | tr ' ' -)

guest_apt() {
	apt-get -qq -y -o Dir::State="$work" -o Dir::State::status=/dev/null -o Dir::Cache="$work" \
		-o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts=- -o APT::Architecture=arm64 \
		-o APT::Architectures=arm64 -o APT::Install-Recommends=no -o APT::Sandbox::User=root \
		-o Debug::NoLocking=yes "$@"
}

download_guest() {
	mkdir -p "$work/lists/partial" "$work/archives/partial"
	mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -n 1)
	echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >"$work/sources.list"
	guest_apt update
	guest_apt --download-only install '?essential' $guest_packages
	kernel=$(guest_apt --simulate install linux-image-arm64-16k | grep -om 1 'linux-image-[0-9][^ ]*')
	(cd "$work" && guest_apt download "$kernel")
}

# The packages' own scripts can't run here, so this function makes their links and users.
make_disk() (
	for archive in "$work"/archives/*.deb; do
		dpkg-deb -x "$archive" "$guest/root"
	done
	cd "$guest/root"
	ln -s gcc usr/bin/cc
	ln -s mawk usr/bin/awk
	mkdir -p share home/student
	chown -R 1000:1000 home/student usr/lib/python3.* # Python keeps its bytecode there
	printf '%s\n' root:x:0:0::/root:/bin/sh student:x:1000:1000::/home/student:/bin/sh >etc/passwd
	echo '127.0.0.1 localhost' >etc/hosts
	cat >init <<-'END'
		#!/bin/sh
		export PATH=/usr/bin:/usr/sbin HOME=/home/student LANG=C.UTF-8
		busybox mount -t proc proc /proc
		busybox mount -t sysfs sys /sys
		busybox mount -t devtmpfs dev /dev
		mkdir /dev/pts /dev/shm
		busybox mount -t devpts pts /dev/pts
		busybox mount -t tmpfs shm /dev/shm
		busybox mount -t 9p -o trans=virtio,msize=512000 share /share
		ln -s /proc/self/fd /dev/fd
		busybox ifconfig lo up
		ldconfig
		cd $HOME
		setpriv --reuid 1000 --regid 1000 --clear-groups sh /share/command
		busybox poweroff -f
	END
	chmod +x init
	mke2fs -q -t ext4 -d . "$guest/disk" 6G
)

make_initrd() (
	dpkg-deb -x "$work"/linux-image-*.deb "$work/kernel"
	ln -s usr/lib "$work/kernel/lib"
	cp "$work"/kernel/boot/vmlinuz-* "$guest/kernel"
	version=$(ls "$work/kernel/lib/modules")
	depmod -b "$work/kernel" "$version"

	mkdir -p "$work/initrd/new" "$work/initrd/dev"
	cd "$work/initrd"
	cp "$guest/root/usr/bin/busybox" .
	printf '%s\n' '#!/busybox sh' '/busybox mount -t devtmpfs dev /dev' >init
	modprobe -d "$work/kernel" -S "$version" -aD virtio_mmio virtio_blk crc32c_generic ext4 9pnet_virtio 9p |
		awk '/^insmod/ && !seen[$0]++' | while read -r _ module; do
		xzcat -f "$module" >"${module##*/}"
		echo "/busybox insmod ${module##*/}" >>init
	done
	printf '%s\n' '/busybox mount -t ext4 /dev/vda /new' 'exec /busybox switch_root /new /init' >>init
	chmod +x init
	find . | cpio --quiet -o -H newc >"$guest/initrd"
)

# It stops at the first error only if it is not called as a condition.
make_guest() (
	set -e
	[ ! -e "$guest/complete" ] || exit 0
	rm -rf "$guests"
	work=$guest/work
	download_guest
	make_disk
	make_initrd
	rm -rf "$work"
	: >"$guest/complete"
)

# Like an Apple processor, this one has pointer authentication and no SVE.
run_guest() {
	TMPDIR=$1 timeout --foreground "$2" qemu-system-aarch64 -M virt -cpu max,sve=off,sme=off,pauth-impdef=on \
		-smp 2 -m 4G -nic none -nographic -no-reboot -monitor none \
		-kernel "$guest/kernel" -initrd "$guest/initrd" -append 'quiet loglevel=1 panic=-1' \
		-drive "file=$guest/disk,format=raw,if=none,id=disk,snapshot=on" -device virtio-blk-device,drive=disk \
		-fsdev "local,id=share,path=$1,security_model=none" -device virtio-9p-device,fsdev=share,mount_tag=share </dev/null
}
