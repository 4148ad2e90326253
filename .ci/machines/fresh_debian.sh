# SPDX-License-Identifier: Apache-2.0
#
# To be sourced after booted.sh: types commands in a minimal Debian $release that has only git and make. The machine is
# $m, and its /src has this tree, which belongs to $user.

exec 3>&1
scratch=$(mktemp -d /var/tmp/raftlab-XXXXXX) # /tmp may be memory
m=$scratch/none
trap 'leave "$m"; rm -rf "$scratch"' EXIT
trap 'exit 1' HUP INT TERM

tree() {
	base=$(debian "$release" minimal) && machine "$m" "$base" && mkdir "$m/root/origin" &&
		this_tree | tar -x -C "$m/root/origin" && add_checks "$m" &&
		outside "$m" 'apt-get update -q; apt-get install -y -q --no-install-recommends git make
			useradd --create-home student' || return
	if [ "$user" = root ]; then
		outside "$m" 'cd /origin; git init -q; git add -A; git -c user.name=x -c user.email=x@localhost commit -q -m Tree
			git clone -q file:///origin /src'
	else
		outside "$m" "cp -a /origin /src; chown -R $user /src"
	fi
}

# Without --foreground, timeout makes a process group of its own, which an interrupt does not reach.
as() { # as USER FOLDER COMMAND
	outside "$m" "cd $2; HOME=~$1 exec setpriv --reuid $1 --regid $1 --clear-groups timeout --foreground 7200 $3"
}

as_user() { # as_user COMMAND
	as "$user" /src "$1"
}

# Reports the command's time, and leaves its output in $scratch/said.
typed() { # typed COMMAND
	began=$(date +%s)
	as_user "$1" >"$scratch/said" 2>&1
	status=$?
	echo "$release, as $user: \`$1\` took $(($(date +%s) - began)) s: $(tail -n 1 "$scratch/said")" >&3
	# check shows only the last lines, and the logs go with the machine.
	[ $status = 0 ] || grep -v '^ok \|^  [A-Z]*  *[a-z]*/' "$scratch/said" | tail -n 200 | sed 's/^/     /' >&3
	return $status
}

start() { # start COURSE
	as_user "./raftLab_test.sh start $1 ~$user/my-$1" &&
		as "$user" "~$user/my-$1" ./raftLab_test.sh | grep -E "$unwritten"
}

solve() { # solve COURSE
	as "$user" "~$user/my-$1" "cp /src/$(solution_of "$1") ." && as "$user" "~$user/my-$1" ./raftLab_test.sh
}

solve_courses() {
	for course in $courses; do
		check "start $course" start "$course"
		[ ! -f "$(solution_of "$course")" ] || check "the solution of $course" solve "$course"
	done
}
