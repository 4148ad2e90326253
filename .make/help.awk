# SPDX-License-Identifier: Apache-2.0
#
# Lists the targets that the comments of makefiles describe:
#
#	## Build             the following targets belong to this group
#	## name: text        a target, with at most 60 characters of text
#	##       more text   its next line
#
# With ### in place of ##, a handout does not list the target.

function add_line(target, text) {
	lines[group] = lines[group] sprintf("  %-17s %s\n", target, text)
}

handout && /^###/ {
	next
}

/^###? [A-Za-z0-9-]+: / {
	target = substr($2, 1, length($2) - 1)
	sub(/^[^:]*: /, "")
	add_line(target, $0)
}

/^###?  / {
	sub(/^#+ +/, "")
	add_line("", $0)
}

/^## [A-Z]/ {
	group = substr($0, 4)
	if (!(group in lines)) {
		groups[++count] = group
		lines[group] = ""
	}
}

END {
	for (i = 1; i <= count; i++)
		if (lines[groups[i]] != "")
			printf "\n%s\n%s", groups[i], lines[groups[i]]
}
