// SPDX-License-Identifier: Apache-2.0
// The courses by name, as ../courses.py describes them: the name for people, whether it is the first one, the sign of its
// files, and what the page fetches when it is chosen: its texts, Python's files, the objects that the student's file is linked
// to, and the module that judges.
export const COURSES = "@COURSES@";

// The name of the course that an address asks for, or else of the one that was chosen last.
export function chosen({ hash }, kept = "") {
	const asked = new URLSearchParams(hash.slice(1)).get("course") ?? kept;
	return Object.hasOwn(COURSES, asked) ? asked : Object.keys(COURSES)[0];
}
