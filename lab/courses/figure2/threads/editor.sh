# SPDX-License-Identifier: Apache-2.0
#
# editor.sh FILE STEP PROGRAM [ARGUMENT...] prints gdb's commands for .vscode/prepare.sh.
#
# debug_moment() is inside the runtime, but an editor shows the innermost frame. So a first run finds
# the thread's place in the student's FILE, and the commands stop there.
file=$1 step=$2
shift 2

stack_at_step() {
	gdb -batch -nh -x "${0%/*}/threads.gdb" -ex 'tbreak debug_moment' -ex run -ex 'backtrace 24' \
		-ex 'printf "thread=%s\n", ::this_thread->name' \
		-ex 'printf "condition=this_thread->id == %d && this_node->id == %d\n", ::this_thread->id, ::this_node->id' \
		-ex threads \
		-ex 'printf "offset=%ld\n", (char *)$pc - (char *)&student_text' \
		--args "$@" --debug "$step" </dev/null 2>/dev/null
}

# The thread may have been paused since it began its line. This prints the step at which it did.
step_of_line() {
	gdb -batch -nh -ex "break $file:$line if this_thread && $(found '^condition=\(.*\)') && !(\$began = thread_steps)" \
		-ex 'tbreak debug_moment' -ex run -ex 'printf "\nbegan=%lu\n", $began' \
		--args "$@" --debug "$step" </dev/null 2>/dev/null | LC_ALL=C sed -n 's/^began=//p'
}

# found PATTERN prints the group of its first match.
found() {
	printf '%s\n' "$stack" | LC_ALL=C sed -n "s/$1/\1/p" | head -n 1
}

stack=$(stack_at_step "$@")
# A test can fail while no thread runs. Then the step before it has the last thread that ran.
if [ -z "$(found '^thread=\(\w\+\)$')" ]; then
	step=$((step - 1))
	stack=$(stack_at_step "$@")
fi
line=$(found "^#.* at $file:\([0-9]*\)\$")
thread=$(found '^thread=\(\w\+\)$')

if [ -n "$line" ] && [ -n "$(found '^#.* \(thread_wait\) .*')" ]; then
	# The thread wakes up, and returns to this address. Such a breakpoint can't wait for the program.
	printf 'file %s\n' "$(printf %s "$PWD/$1" | sed "s/[ '\"\\]/\\\\&/g")"
	echo "tbreak *((char *)&student_text + $(found '^offset=\(.*\)')) if thread_steps >= $step"
elif [ -n "$line" ]; then
	began=$(step_of_line "$@")
	echo "tbreak $file:$line if thread_steps >= ${began:-$step}"
elif [ -n "$thread" ]; then
	echo "tbreak $file:$thread if thread_steps >= $step"
fi
echo 'tbreak verdict_end' # in case the run ends without that stop
