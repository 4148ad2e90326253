#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# finds_test.sh CHECKER: without the commit index in votes, the checker must fail, and print a short run.
output=$("$1" --nodes=2 --sample=54 --commit-in-votes=0)
status=$?
moves=$(echo "$output" | grep -c '^    ')
if [ $status = 1 ] && [ "$moves" -gt 0 ] && [ "$moves" -le 20 ] && echo "$output" | grep -q 'no leader is elected'; then
	echo "1 passed, 0 failed"
else
	echo "$output"
	echo "0 passed, 1 failed"
	exit 1
fi
