#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# unpack_packages.sh FOLDER PACKAGE... gets Debian packages for a user without root. build.sh calls it. apt downloads
# them from the system's sources, with the dependencies that the system lacks, and checks their signatures.
#
#	FOLDER/archives/            the downloads
#	FOLDER/root/                all of them, unpacked. This folder is complete, or does not exist.
#	FOLDER/root/wanted          the packages that this call and the earlier ones have asked for
#	FOLDER/root/unpacked        the names of the archives that it contains
#	FOLDER/root/launchers/      a script for each program; .make/requirements.sh puts them into the PATH
#	FOLDER/root/compile.flags   options for the compiler, to be given as @FILE
#	FOLDER/root/link.flags      further options, for a program that loads the unpacked libraries
set -eu
export LC_ALL=C
folder=$1
shift
root=$folder/root
work=$folder/work
new=$work/root
old=$folder/old # the earlier root, while the new one takes its place
elsewhere='Set XDG_CACHE_HOME to another folder, and type the command again.'

fail() {
	printf 'build.sh: %s\n' "$1" >&2
	exit 1
}

own_apt() {
	apt-get -y -qq -c "$work/apt.conf" -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work" \
		-o "Dir::Cache::Archives=$folder/archives" "$@"
}

# fail_after OUTPUT MESSAGE shows a program's output. Outputs stay in variables, because a full disk takes no log.
fail_after() {
	printf '%s\n' "$1" >&2
	case $1 in
	*'No space left'* | *'uota exceeded'* | *'enough free space'* | *'Wrote only'*)
		fail "there is not enough room in $folder. $elsewhere" ;;
	esac
	fail "$2"
}

# Names a cause only if apt's $output shows it. The errors in $of_update may be those of an unrelated source.
download_failed() {
	evidence=$output
	ls "$work/lists" | grep -q Packages || evidence=$of_update
	case $evidence in
	*'nmet dependencies'* | *'Held packages'*)
		message="apt reports a held, broken or missing package: see above. Ask your administrator, or use conda:
    conda env create -f lab/environment.yml && conda activate raftlab" ;;
	*'Could not resolve'* | *'failure resolving'* | *'Could not connect'* | *'Unable to connect'* | *'Connection failed'*)
		message="apt can't reach its source. Check your network, and type the command again." ;;
	*) message="apt can't get the packages: see its message above." ;;
	esac
	fail_after "$(printf '%s\n' "$of_update" "$output")" "$message"
}

# `apt-get install` leaves the packages of a source `file:` where they are.
copy_local_archives() { # copy_local_archives ARCHIVE...
	names=
	for archive; do
		[ -f "$folder/archives/$archive" ] || names="$names ${archive%%_*}"
	done
	[ -n "$names" ] || return 0
	output=$(cd "$work" && own_apt download $names 2>&1) || download_failed
	mv "$work"/*.deb "$folder/archives"
}

download() {
	mkdir -p "$work/lists/partial" "$folder/archives/partial"
	# The system's hooks need root, and we need only the lists of packages.
	cat >"$work/apt.conf" <<-'END'
		#clear APT::Update;
		#clear DPkg;
		Acquire::Languages "none";
		Acquire::GzipIndexes "true";
		Dir::Cache::srcpkgcache "";
		Acquire::IndexTargets::deb::DEP-11::DefaultEnabled "false";
		Acquire::IndexTargets::deb::Contents-deb::DefaultEnabled "false";
		APT::Install-Recommends "false";
		Debug::NoLocking "true";
	END
	# A source that fails may be one that we don't need.
	of_update=$(own_apt update 2>&1) || true
	# With -qq, apt would not name the unmet dependencies.
	output=$(own_apt -o quiet=1 --print-uris install "$@" 2>&1) || download_failed
	archives=$(printf '%s\n' "$output" | awk '/^\047/ { print $2 }')
	megabytes=$(printf '%s\n' "$output" | awk '/^\047/ { bytes += $3 } END { printf "%d", (bytes + 999999) / 1000000 }')
	printf 'Without root: downloading %s MB of packages, to unpack them into %s\n' "$megabytes" "$folder"
	output=$(own_apt --download-only install "$@" 2>&1) || download_failed
	copy_local_archives $archives
	output=$(own_apt autoclean 2>&1) || download_failed
	rm -rf "$work/lists" "$work/pkgcache.bin"
}

# The links of a root that was moved still lead to its former place.
can_extend_root() {
	[ -z "$damaged" ] && [ -f "$root/unpacked" ] && grep -qsxF -e "$(quoted "-L$libraries")" "$root/link.flags"
}

# The new root begins as hard links to the old one, and so takes no room. From here on, a file may be replaced, but
# never overwritten in place. On a file system without hard links, all archives are unpacked again.
begin_root() {
	if can_extend_root && cp -al "$root" "$new" 2>/dev/null; then
		rm -rf "$new/wanted" "$new/unpacked" "$new/launchers" "$new"/*.flags
		cat "$root/unpacked" >"$new/unpacked"
	else
		rm -rf "$new"
		mkdir -p "$new/usr/bin" "$new/usr/lib/$triplet"
		ln -s usr/bin usr/lib "$new"
		: >"$new/unpacked"
	fi
}

# tar unlinks an existing file first. If dpkg-deb fails, tar may see a complete archive, so a file marks its success.
extract() { # extract ARCHIVE
	{ dpkg-deb --fsys-tarfile "$1" && : >"$work/complete"; } |
		tar -x --ignore-zeros -f - -C "$new" --keep-directory-symlink --exclude=./usr/share/man \
			--exclude=./usr/share/locale || return
	rm "$work/complete" 2>/dev/null
}

unpack() {
	for archive in "$folder"/archives/*.deb; do
		name=${archive##*/}
		case $name in
		libc6_* | libc-bin_*) continue ;; # an update of libc does not fit the system's loader
		esac
		! grep -qxF "$name" "$new/unpacked" || continue
		output=$(extract "$archive" 2>&1) || fail_after "$output" "can't unpack $archive"
		echo "$name" >>"$new/unpacked"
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

# Prints each argument on a line, as one word for the compiler and for the shell.
quoted() {
	printf '%s\n' "$@" | sed 's/[][[:space:]"#$&'\''()*;<>?\\`{|}~!]/\\&/g'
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

# Prints the line of a launcher that shows clang the C library, and GCC's start files if the system lacks them.
clang_line() {
	options="\"@\$unpacked/compile.flags\" \"-L\$unpacked/usr/lib/$triplet\""
	for file in "$new/usr/lib/gcc/$triplet"/*/crtbegin.o; do
		[ ! -f "$file" ] || options="$options \"--gcc-toolchain=\$unpacked/usr\""
	done
	echo "set -- --start-no-unused-arguments $options --end-no-unused-arguments \"\$@\""
}

write_launchers() {
	mkdir "$new/launchers"
	for name in $(ls "$new/usr/bin"); do
		case $name in
		clang-22) write_launcher clang-22 clang-22 "$(clang_line)" ;;
		openssl) write_launcher openssl openssl 'export OPENSSL_CONF="${OPENSSL_CONF:-$unpacked/etc/ssl/openssl.cnf}"' ;;
		*) write_launcher "$name" "$name" ;;
		esac
	done
}

# Also repairs the remains of a run that was killed.
clean_up() {
	if [ -d "$old" ] && [ ! -d "$root" ]; then
		mv "$old" "$root"
	fi
	rm -rf "$old" "$work"
}

case $folder in
[!/]* | *[:\;]*) fail "a search path can't contain the folder $folder. $elsewhere" ;;
esac
mkdir -p "$folder" && [ -w "$folder" ] || fail "can't write to $folder. $elsewhere"
# build.sh asks only for missing packages, so any that the root has are damaged. While we wait, it may get sound ones.
damaged=$(printf '%s\n' "$@" | grep -xFf "$root/wanted" 2>/dev/null) || true
exec 9>"$folder/lock"
flock -n 9 || {
	echo "waiting: another build.sh downloads packages"
	flock 9
}
trap clean_up EXIT
trap 'exit 1' HUP INT TERM
clean_up
mkdir "$work"
install -m 755 /dev/null "$work/program"
[ -x "$work/program" ] || fail "programs may not run in $folder. $elsewhere"

libc=$(ldd /bin/sh | grep -o '/[^ ]*/libc\.so')
triplet=$(basename "${libc%/*}")
libraries=$root/usr/lib/$triplet
wanted=$(printf '%s\n' "$@" $(cat "$root/wanted" 2>/dev/null) | sort -u)

download $wanted
begin_root
echo "$wanted" >"$new/wanted"
unpack
repoint_links
repoint_linker_scripts
write_flags
write_launchers
sync -f "$new"
[ ! -d "$root" ] || mv "$root" "$old"
mv "$new" "$root"
clean_up
echo "They take $(du -sm "$folder" | cut -f 1) MB, and all your folders of RaftLab use them. To use their programs yourself, type:"
printf '    export PATH="$PATH":%s\n' "$(quoted "$root/launchers")"
