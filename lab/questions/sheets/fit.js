// SPDX-License-Identifier: Apache-2.0
// Gives each page the largest type with which it fits on the paper. A page that is too long even in
// the smallest type continues on the next piece of paper.
const HEIGHT = (252 / 25.4) * 96; // of the text on Letter, in pixels
const SIZES = [9.75, 9.5, 9, 8.5, 8.25, 8, 7.5]; // in points

const isTooLong = (page) =>
	page.lastElementChild.getBoundingClientRect().bottom -
		page.firstElementChild.getBoundingClientRect().top >
	HEIGHT;

let pages = [...document.querySelectorAll(".page")];
for (const size of SIZES) {
	for (const page of pages) page.style.fontSize = `${size}pt`;
	pages = pages.filter(isTooLong);
}
