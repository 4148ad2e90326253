# SPDX-License-Identifier: Apache-2.0
#
# Fails if two of its C files declare a static variable of the same name. The compiler reports all
# other clashes in a unit (units.mk), but it would join `static int count;` of both into one.

# Returns the line's declarators, such as `static int a, b`: without sizes, parameters and values.
function declarators(line) {
	gsub(/"[^"]*"|__attribute__/, "", line)
	sub(/\(\*/, " ", line) # a pointer to a function
	while (gsub(/\([^()]*\)|\[[^][]*\]/, "", line))
		continue
	sub(/[;{(].*/, "", line)
	gsub(/=[^,]*|\)/, "", line)
	return line
}

/^static [^{\/]*[=;]/ {
	count = split(declarators($0), names, ",")
	for (i = 1; i <= count; i++) {
		if (!match(names[i], /[A-Za-z_0-9]+ *$/))
			continue
		name = substr(names[i], RSTART)
		sub(/ +$/, "", name)
		if (name in owner && owner[name] != FILENAME) {
			printf "%s:%d: error: %s also declares '%s'\n", FILENAME, FNR, owner[name], name
			has_failed = 1
		}
		owner[name] = FILENAME
	}
}

END {
	exit has_failed
}
