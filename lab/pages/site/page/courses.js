// SPDX-License-Identifier: Apache-2.0
// The courses by name, as ../courses.py describes them. Each has a title, whether it is the first
// course, the sign that identifies its files, and the files that the page fetches for it: texts,
// Python's files, the objects that the student's file is linked to, and the grader's module.
//
// A course that can be taken in Python is listed again, under the name of that file. So it has its
// own address, saved work and links. `of` is the name that both share, and `binding` is the zip of
// the tester for Python.
export const COURSES = "@COURSES@";

// The name of the course in the address, or else of the course that was chosen last.
export function chosen({ hash }, kept = "") {
	const asked = new URLSearchParams(hash.slice(1)).get("course") ?? kept;
	return Object.hasOwn(COURSES, asked) ? asked : Object.keys(COURSES)[0];
}
