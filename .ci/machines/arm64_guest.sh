# SPDX-License-Identifier: Apache-2.0
#
# To be sourced after booted.sh: a Debian 13 on an emulated arm64. It has no network but its own loopback. Programs run
# about 20 times slower than on the host.
#
#	make_guest               makes the guest, once. $guest/root has its files, for a cross compiler.
#	run_guest KERNEL SHARE   boots it, and runs the script SHARE/KERNEL.sh as a user. The guest sees SHARE as /share.
#	                         The kernel arm64 has pages of 4 KiB, and arm64-16k of 16 KiB. Both may run at once.

guest_packages="$(CC=clang-22 sh build.sh --list build gdb) mawk busybox-static"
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
}

# The packages' own scripts can't run here, so this function makes their links and users.
make_disk() (
	for archive in "$work"/archives/*.deb; do
		dpkg-deb -x "$archive" "$guest/root"
	done
	cd "$guest/root"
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
		setpriv --reuid 1000 --regid 1000 --clear-groups sh "/share/$flavour.sh"
		busybox poweroff -f
	END
	chmod +x init
	mke2fs -q -t ext4 -d . "$guest/disk" 6G
)

make_kernel() ( # make_kernel KERNEL
	package=$(guest_apt --simulate install "linux-image-$1" | grep -om 1 'linux-image-[0-9][^ ]*')
	version=${package#linux-image-}
	mkdir -p "$work/$1/initrd/new" "$work/$1/initrd/dev"
	cd "$work/$1"
	guest_apt download "$package"
	dpkg-deb -x ./*.deb files
	ln -s usr/lib files/lib
	cp files/boot/vmlinuz-* "$guest/$1.kernel"
	depmod -b files "$version"

	cd initrd
	cp "$guest/root/usr/bin/busybox" .
	printf '%s\n' '#!/busybox sh' '/busybox mount -t devtmpfs dev /dev' >init
	modprobe -d "$work/$1/files" -S "$version" -aD virtio_mmio virtio_blk crc32c_generic ext4 9pnet_virtio 9p |
		awk '/^insmod/ && !seen[$0]++' | while read -r _ module; do
		xzcat -f "$module" >"${module##*/}"
		echo "/busybox insmod ${module##*/}" >>init
	done
	printf '%s\n' '/busybox mount -t ext4 /dev/vda /new' 'exec /busybox switch_root /new /init' >>init
	chmod +x init
	find . | cpio --quiet -o -H newc >"$guest/$1.initrd"
)

# It stops at the first error only if it is not called as a condition.
make_guest() (
	set -e
	[ ! -e "$guest/complete" ] || exit 0
	rm -rf "$guests"
	work=$guest/work
	download_guest
	make_disk
	make_kernel arm64
	make_kernel arm64-16k
	rm -rf "$work"
	: >"$guest/complete"
)

# Like an Apple processor, this one has pointer authentication and no SVE.
run_guest() {
	TMPDIR=$2 timeout --foreground 6000 qemu-system-aarch64 -M virt -cpu max,sve=off,sme=off,pauth-impdef=on \
		-m 3G -nic none -nographic -no-reboot -monitor none \
		-kernel "$guest/$1.kernel" -initrd "$guest/$1.initrd" -append "quiet loglevel=1 panic=-1 flavour=$1" \
		-drive "file=$guest/disk,format=raw,if=none,id=disk,snapshot=on" -device virtio-blk-device,drive=disk \
		-fsdev "local,id=share,path=$2,security_model=none" -device virtio-9p-device,fsdev=share,mount_tag=share </dev/null
}
