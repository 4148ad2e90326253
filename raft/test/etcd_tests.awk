# SPDX-License-Identifier: Apache-2.0
#
# Says which tests of etcd's raft library have none here:
#	awk -f raft/test/etcd_tests.awk raft/test/etcd_tests.txt FILE_test.c...
# The first file lists the original's. In the others, the comment above a test names the one
# whose meaning it has, as "raft_test.go: TestLeaderElection".

function fail(why)
{
	print "FAIL " FILENAME ":" FNR ": " why
	failed++
}

FNR == 1 { waiting = 0 }

# The list.
FILENAME == ARGV[1] && /^[^#\t]/ { file = $1 }
FILENAME == ARGV[1] && /^\t/ {
	name = $1
	reason = sub(/:$/, "", name)
	if (reason && NF == 1)
		fail("no reason for " name)
	line[file ": " name] = FNR
	if (reason)
		excused[file ": " name] = 1
}
FILENAME == ARGV[1] { next }

# A test in C, below a comment.
/^(\/\*| \*)/ {
	if (match($0, /[a-z_\/]+_test\.go: [A-Za-z0-9_]+/))
		above[++waiting] = substr($0, RSTART, RLENGTH)
	next
}
waiting {
	for (; waiting; waiting--) {
		name = above[waiting]
		if ($0 !~ /^TEST(_TIMEOUT|_SLOW)?\(/)
			fail("no test below the name of " name)
		else if (!(name in line))
			fail("etcd_tests.txt does not have " name)
		else if (name in excused)
			fail("etcd_tests.txt says why there is no " name)
		else
			ported[name] = 1
	}
}

END {
	for (name in line) {
		if (name in ported || name in excused) {
			passed++
		} else {
			print "FAIL raft/test/etcd_tests.txt:" line[name] ": no test has the name of " name " above it"
			failed++
		}
	}
	printf "%d passed, %d failed\n", passed, failed
	exit failed > 0 || passed == 0
}
