#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# manual.sh BIN PROGRAM writes the program's manual page: its purpose, and the commands
# and flags from its --help.
set -eu
usage='.RI [ command ]
.RI [ flags ]'
case $2 in
etcd)
	usage='.RI [ flags ]'
	what='key\-value store that survives failures'
	about='.B etcd
stores keys and values, notifies watchers of each change, and serves the clients of etcd 3.
Every acknowledged write is on disk.
.PP
Without flags it serves clients at http://127.0.0.1:2379 and keeps its data in
.IR default.etcd .
SIGTERM stops it.
As a systemd service, it notifies systemd when it is ready and when it stops.' ;;
etcdctl)
	what='client of etcd'
	about='.B etcdctl
reads, writes and watches keys, and manages members, users, leases and snapshots.
It connects to the server at 127.0.0.1:2379 unless
.B \-\-endpoints
names others.
.PP
.B etcdctl
.I command
.B \-\-help
describes one command.' ;;
*)
	what='works on the files of etcd'
	about=".B $2
works on data directories and snapshots while no server uses them.
.PP
.B $2
.I command
.B \\-\\-help
describes one command." ;;
esac
release=$("$1/etcd" --version 2>/dev/null | sed -n 's/^RaftLab Version: //p' || true)
cat <<END
.TH $(echo "$2" | tr a-z A-Z) 1 "" "RaftLab $release" "User Commands"
.SH NAME
$2 \\- $what
.SH SYNOPSIS
.B $2
$usage
.SH DESCRIPTION
$about
END
"$1/$2" --help | awk '
	function text(s) {
		gsub(/\\/, "\\e", s)
		gsub(/-/, "\\-", s)
		return s ~ /^[.\047]/ ? "\\&" s : s
	}
	/^(Member|COMMANDS|Available Commands):$/ { begun = 1 }
	!begun || /^[ \t]*$/ { next }
	/^[^ \t].*:$/ { sub(/:$/, ""); print ".SH " toupper(text($0)); next }
	/^[^ \t]/ { print ".PP"; print text($0); next }
	{
		sub(/^[ \t]+/, "")
		# A tab, several spaces or a line break separates a term from its description.
		if (match($0, /\t+|   *[^ \t]/) || /^-/) {
			at = RSTART ? RSTART : length($0) + 1
			print ".TP"
			print ".B " text(substr($0, 1, at - 1))
			$0 = substr($0, at)
			sub(/^[ \t]+/, "")
		}
		if ($0 != "")
			print text($0)
	}'
cat <<'END'
.SH SEE ALSO
.BR etcd (1),
.BR etcdctl (1),
.BR etcdutl (1)
END
