// SPDX-License-Identifier: Apache-2.0
// Talks to the editor beside this page, if the page is in a frame of the lab's site (lab/pages/site/page/lines.js).

function isFramed() {
	try {
		// Of a page that nobody has served it is "null", to which nothing can be sent.
		return parent !== window && location.origin !== "null" && parent.location.origin === location.origin;
	} catch { // a page of somebody else
		return false;
	}
}

export class Beside {
	// answered() is called when lines are marked there: they are not if raft.c has other ones by now.
	constructor(answered) {
		this.isThere = isFramed();
		addEventListener("message", ({ source, data }) => source === parent && data?.marked && answered());
		addEventListener("pagehide", () => this.mark(""));
	}

	// text: the raft.c that runs here; ran: [[line, times], ...]; wrong: lines with a mistake; show: the line to be seen, or 0.
	mark(text, { ran = [], wrong = [], show = 0 } = {}) {
		if (this.isThere)
			parent.postMessage({ mark: { text, ran, wrong, show } }, location.origin);
	}

	// Goes to that line, with the keyboard.
	go(line) {
		parent.postMessage({ go: line }, location.origin);
	}
}
