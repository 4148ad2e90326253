# SPDX-License-Identifier: Apache-2.0
#
# Reads a struct as gdb prints it, with one field on each line. Writes a command of values.gdb for each
# pointer. `root` is the expression that points to the struct.

function plain(word) {
	gsub(/_/, "", word)
	return tolower(word)
}

# Returns: the field that seems to have the length of array number i, as in log_len, n_log or count.
function length_of(i,    j, array, other, is_near) {
	array = plain(name[i])
	for (j = 1; j <= fields; j++) {
		if (value[j] !~ /^[0-9]+,?$/ || owner[j] != owner[i])
			continue
		other = plain(name[j])
		if (other ~ "^(" array "(len|length|count|size)|(n|num)" array ")$")
			return owner[j] name[j]
		# A bare name may count the servers, whose arrays have one more item.
		is_near = j >= i - 2 && j <= i + 2 && array !~ /next|match|vote|peer|progress/
		if (is_near && other ~ /^(len|length|count|size|nentries)$/)
			return owner[j] name[j]
	}
	return ""
}

BEGIN { path[1] = root "->" }

# Each level of braces has its own path. Arrays of structs have none.
{
	gsub(/"([^"\\]|\\.)*"|'.'/, "")
	is_field = $2 == "=" && path[depth] != ""
	if (is_field) {
		fields++
		owner[fields] = path[depth]
		name[fields] = $1
		value[fields] = $3
	}
	inner = is_field && $3 == "{" && $1 !~ /^__/ ? path[depth] $1 "." : ""
	opens = $0 ~ /[{]$/
	depth += gsub(/[{]/, "")
	depth -= gsub(/[}]/, "")
	if (opens && depth > 1)
		path[depth] = inner
}

# With -s, a bad pointer does not stop the other commands.
END {
	for (i = 1; i <= fields; i++)
		if (value[i] ~ /^0x[0-9a-f][0-9a-f]/)
			print "thread apply 1 -q -s raftlab-pointer", owner[i] name[i], length_of(i)
}
