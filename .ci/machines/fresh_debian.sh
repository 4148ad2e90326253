# SPDX-License-Identifier: Apache-2.0
#
# To be sourced after booted.sh: types commands in a minimal Debian $release, as $user. The machine is $m. Its /origin is
# a git repository of this tree, and the README's `git clone` makes $src of it.

exec 3>&1
scratch=$(mktemp -d /var/tmp/raftlab-XXXXXX) # /tmp may be memory
m=$scratch/none
trap 'leave_own_network; leave "$m"; rm -rf "$scratch"' EXIT
trap 'exit 1' HUP INT TERM

# The machine has no git yet, so this side makes the repository.
tree() { # tree [DEBIAN]
	[ "$user" = root ] && home=/root || home=/home/$user
	src=$home/raftlab
	base=$(debian "${1:-$release}" minimal) && machine "$m" "$base" && mkdir "$m/root/origin" &&
		this_tree | tar -x -C "$m/root/origin" && add_checks "$m" && (
		cd "$m/root/origin" && git init -q && git add -A -f &&
			git -c user.name=x -c user.email=x@localhost commit -q -m Tree
	) && outside "$m" "useradd --create-home student; chown -R $user /origin"
}

allow_sudo() { # allow_sudo COMMANDS: these need no password
	outside "$m" "command -v sudo || { apt-get update -q; apt-get install -y -q sudo; }
		echo '$user ALL=NOPASSWD: $1' >/etc/sudoers.d/$user"
}

# Without --foreground, timeout makes a process group of its own, which an interrupt does not reach.
as() { # as USER FOLDER COMMAND
	outside "$m" "cd $2; HOME=~$1 exec setpriv --reuid $1 --regid $1 --clear-groups timeout --foreground 7200 $3"
}

as_user() { # as_user COMMAND
	as "$user" "$src" "$1"
}

# Reports the time since $began, and the output in $scratch/said. Returns: STATUS.
report() { # report COMMAND STATUS
	echo "$release, as $user: \`$1\` took $(($(date +%s) - began)) s: $(tail -n 1 "$scratch/said" | sed 's/.*\r//')" >&3
	# check shows only the last lines, and the logs go with the machine.
	[ "$2" = 0 ] || grep -v '^ok \|^  [A-Z]*  *[a-z]*/' "$scratch/said" | tail -n 200 | sed 's/^/     /' >&3
	return "$2"
}

# Leaves the command's output in $scratch/said.
typed() { # typed COMMAND
	began=$(date +%s)
	as_user "$1" >"$scratch/said" 2>&1
	report "$1" $?
}

stops_in_gdb() { # stops_in_gdb ARGUMENTS
	printf '%s\n' backtrace quit | as_user "./raftLab_test.sh gdb $1" >"$scratch/said" 2>&1
	cat "$scratch/said"
	grep -q '#0 .*raft/raft\.c' "$scratch/said"
}

start() { # start COURSE
	as_user "./raftLab_test.sh start $1 ~$user/my-$1" &&
		as "$user" "~$user/my-$1" ./raftLab_test.sh | grep -E "$unwritten"
}

solve() { # solve COURSE
	as "$user" "~$user/my-$1" "cp $src/$(solution_of "$1") ." && as "$user" "~$user/my-$1" ./raftLab_test.sh
}

solve_courses() {
	for course in $courses; do
		[ "$course" != blanks ] || continue # the README has solved it
		check "start $course" start "$course"
		[ ! -f "$(solution_of "$course")" ] || check "the solution of $course" solve "$course"
	done
}
