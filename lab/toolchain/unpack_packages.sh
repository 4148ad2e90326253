#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# unpack_packages.sh FOLDER PACKAGE... gets Debian packages for a user without root. build.sh calls it. apt downloads
# them from the system's sources, with the dependencies that the system lacks, and checks their signatures.
#
#	FOLDER/archives/            the downloads
#	FOLDER/root/                all of them, unpacked. This folder is complete, or does not exist.
#	FOLDER/root/wanted          the packages that this call and the earlier ones have asked for
#	FOLDER/root/launchers/      a script for each program; lab/requirements.sh puts them into the PATH
#	FOLDER/root/compile.flags   options for the compiler, to be given as @FILE
#	FOLDER/root/link.flags      further options, for a program that loads the unpacked libraries
set -eu
folder=$1
shift
root=$folder/root
work=$folder/work
new=$work/root

fail() {
	printf 'build.sh: %s\n' "$1" >&2
	exit 1
}

own_apt() {
	LC_ALL=C apt-get -y -qq -c "$work/apt.conf" -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work" \
		-o "Dir::Cache::Archives=$folder/archives" "$@"
}

download_failed() {
	cat "$work/log" >&2
	fail "the download has failed. Check your network, and type the command again."
}

download() {
	mkdir -p "$work/lists/partial" "$folder/archives/partial"
	# The system's hooks need root, and we need only the lists of packages.
	cat >"$work/apt.conf" <<-'END'
		#clear APT::Update;
		#clear DPkg;
		Acquire::Languages "none";
		Acquire::IndexTargets::deb::DEP-11::DefaultEnabled "false";
		Acquire::IndexTargets::deb::Contents-deb::DefaultEnabled "false";
		APT::Install-Recommends "false";
		Debug::NoLocking "true";
	END
	# A source that fails may be one that we don't need.
	own_apt update >"$work/log" 2>&1 || true
	own_apt --print-uris install "$@" >"$work/uris" 2>>"$work/log" || download_failed
	megabytes=$(awk '{ bytes += $3 } END { printf "%d", (bytes + 999999) / 1000000 }' "$work/uris")
	printf 'Without root: downloading %s MB of packages, to unpack them into %s\n' "$megabytes" "$folder"
	own_apt --download-only install "$@" >>"$work/log" 2>&1 || download_failed
	own_apt autoclean >>"$work/log" 2>&1 || download_failed
}

unpack() {
	mkdir -p "$new/usr/bin" "$new/usr/lib/$triplet"
	ln -s usr/bin usr/lib "$new"
	for archive in "$folder"/archives/*.deb; do
		case ${archive##*/} in
		libc6_* | libc-bin_*) continue ;; # an update of libc does not fit the system's loader
		esac
		dpkg-deb --fsys-tarfile "$archive" >"$work/files.tar" &&
			tar -xf "$work/files.tar" -C "$new" --keep-directory-symlink --exclude=./usr/share/man \
				--exclude=./usr/share/locale || fail "can't unpack $archive. Is the disk or your quota full?"
	done
}

# A link such as libssl.so leads to a file that is either unpacked or installed.
repoint_links() {
	find "$new/usr" -type l \( -lname '/*' -o -xtype l \) | while IFS= read -r link; do
		target=$(readlink "$link")
		case $target in
		/*) ;;
		*) target=$(realpath -ms "$(dirname "${link#"$new"}")/$target") ;;
		esac
		if [ -e "$new$target" ] || [ -L "$new$target" ]; then
			target=$root$target
		fi
		ln -sfn "$target" "$link"
	done
}

# libc.so and libm.a are scripts for the linker. Without a path, it searches for the archives that they name.
repoint_linker_scripts() {
	for script in "$new/usr/lib/$triplet"/libc.so "$new/usr/lib/$triplet"/libm.a; do
		if [ -f "$script" ] && grep -Iq 'GNU ld script' "$script"; then
			sed -i "s|/usr/lib/$triplet/\([^ ]*\.a\)|\1|g" "$script"
		fi
	done
}

# Prints each argument on a line, as one word for gcc and for the shell.
quoted() {
	printf '%s\n' "$@" | LC_ALL=C sed 's/[][[:space:]"#$&'\''()*;<>?\\`{|}~!]/\\&/g'
}

# Unlike a RUNPATH, an RPATH also applies to the libraries that our libraries need.
write_flags() {
	quoted "-B$libraries" -idirafter "$root/usr/include/$triplet" -idirafter "$root/usr/include" >"$new/compile.flags"
	quoted "-L$libraries" -Wl,--disable-new-dtags -Xlinker -rpath -Xlinker "$libraries" >"$new/link.flags"
}

write_launcher() { # write_launcher NAME PROGRAM [LINE...]
	launcher=$new/launchers/$1
	program=$2
	shift 2
	cat >"$launcher" <<-END
		#!/bin/sh
		unpacked=$(quoted "$root")
		export LD_LIBRARY_PATH="\${LD_LIBRARY_PATH:+\$LD_LIBRARY_PATH:}\$unpacked/usr/lib/$triplet:\$unpacked/usr/lib"
		case :\$PATH: in *":\$unpacked/launchers:"*) ;; *) export PATH="\$PATH:\$unpacked/launchers" ;; esac
		$(printf '%s\n' "$@")
		exec "\$unpacked/usr/bin/$program" "\$@"
	END
	chmod +x "$launcher"
}

write_launchers() {
	mkdir "$new/launchers"
	for name in $(ls "$new/usr/bin"); do
		case $name in
		gcc)
			# The system may have a part of gcc: desktops install its preprocessor.
			write_launcher gcc gcc 'set -- -B/usr/lib/gcc/ -B/usr/libexec/gcc/ "@$unpacked/compile.flags" "$@"' \
				'case $* in *-fsanitize=*) set -- "@$unpacked/link.flags" "$@" ;; esac'
			ln -s gcc "$new/launchers/cc" ;;
		openssl) write_launcher openssl openssl 'export OPENSSL_CONF="${OPENSSL_CONF:-$unpacked/etc/ssl/openssl.cnf}"' ;;
		*) write_launcher "$name" "$name" ;;
		esac
	done
}

elsewhere='Set XDG_CACHE_HOME to another folder, and type the command again.'
case $folder in
[!/]* | *[:\;]*) fail "a search path can't contain the folder $folder. $elsewhere" ;;
esac
mkdir -p "$folder" && [ -w "$folder" ] || fail "can't write to $folder. $elsewhere"
exec 9>"$folder/lock"
flock -n 9 || {
	echo "waiting: another build.sh downloads packages"
	flock 9
}
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
rm -rf "$work"
mkdir -p "$new"
install -m 755 /dev/null "$work/program"
[ -x "$work/program" ] || fail "programs may not run in $folder. $elsewhere"

libc=$(ldd /bin/sh | grep -o '/[^ ]*/libc\.so')
triplet=$(basename "${libc%/*}")
libraries=$root/usr/lib/$triplet
printf '%s\n' "$@" $(cat "$root/wanted" 2>/dev/null) | sort -u >"$new/wanted"

download $(cat "$new/wanted")
unpack
repoint_links
repoint_linker_scripts
write_flags
write_launchers
sync -f "$new"
[ ! -d "$root" ] || mv "$root" "$work/old"
mv "$new" "$root"
rm -rf "$work"
echo "They take $(du -sm "$folder" | cut -f 1) MB, and all your folders of RaftLab use them. To use their programs yourself, type:"
printf '    export PATH="$PATH":%s\n' "$(quoted "$root/launchers")"
