// SPDX-License-Identifier: Apache-2.0
// Talks to the editor beside this page, if the page is in a frame of the lab's site
// (lab/pages/site/page/editor/lines.js).

function isFramed() {
	if (parent === window) return false;
	// A page that is opened from disk has the origin "null", which can't receive messages.
	if (location.origin === "null") return false;
	try {
		return parent.location.origin === location.origin;
	} catch {
		return false; // the parent has another origin
	}
}

export class Beside {
	// answered() is called when the editor has marked the lines. It marks none if raft.c has
	// changed since.
	constructor(answered) {
		this.isThere = isFramed();
		addEventListener("message", ({ source, data }) => {
			if (source === parent && data?.marked) answered();
		});
		addEventListener("pagehide", () => this.mark(""));
	}

	// text: the raft.c that runs here; ran: [[line, times], ...]; wrong: lines with a mistake;
	// show: the line to scroll to, or 0.
	mark(text, { ran = [], wrong = [], show = 0 } = {}) {
		if (this.isThere) parent.postMessage({ mark: { text, ran, wrong, show } }, location.origin);
	}

	// Moves the editor and the keyboard focus to that line.
	go(line) {
		parent.postMessage({ go: line }, location.origin);
	}
}
