# SPDX-License-Identifier: Apache-2.0
#
# run.sh LIBRARY FILE PROGRAM [ARGUMENT...]: starts main.py, with the same settings on every machine.
command -v python3 >/dev/null || {
	echo "python3 is not installed (on Debian: apt install python3)" >&2
	exit 2
}
for name in $(env | sed -n 's/^\(PYTHON[A-Z0-9_]*\)=.*/\1/p'); do
	[ "$name" = PYTHONHOME ] || unset "$name"
done
# The order of a set of strings must repeat. And logging can't read a time zone's file in a test.
export PYTHONHASHSEED=0 TZ=UTC0
# A free-threaded Python would reserve 1 GB of addresses, which is all that a run may have.
export MIMALLOC_ARENA_RESERVE=0
set -- python3 -B -S -X utf8 "${0%/*}/main.py" "$@"
# Before Python 3.12, hash(None) is an address. Containers may not allow fixed addresses.
if setarch -R true 2>/dev/null; then
	exec setarch -R "$@"
fi
exec "$@"
