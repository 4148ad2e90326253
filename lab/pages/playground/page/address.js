// SPDX-License-Identifier: Apache-2.0
// Addresses that you can read and write by hand: #mission=figure-8, #bug=3, #nodes=3,
// #show=partition, #tour=8, #ask=votes, #lecture, or a combination such as #lecture&nodes=3.
// link.js packs #r=RUN.
import { outerRoot } from "../../parts/dom.js";

const LECTURE = /^lecture(=|$)/;

// The lab's site, if it shows this page (outer.js). The address is then a part of the site's
// address.
export const outerSite = outerRoot && frameElement.outerSite;

const parts = () => outerSite?.parts() ?? location.hash.slice(1).split("&").filter(Boolean);

export function readAddress() {
	const words = new URLSearchParams(parts().join("&"));
	const bug = words.get("bug");
	const tour = words.get("tour") ?? (words.get("mission") === "tour" ? "" : null);
	return {
		tour,
		ask: words.get("ask"),
		run: words.get("r"),
		mission: words.get("mission") ?? (bug && `bug-${bug}`),
		nodes: words.get("nodes"),
		show: words.get("show"),
		isLecture: words.has("lecture"),
	};
}

// mayPush: whether the site may make a new entry in the history.
function put(all, mayPush) {
	try {
		if (outerSite) outerSite.write(all, mayPush);
		else history.replaceState(null, "", `#${all.join("&")}`);
	} catch {
		// an embedded page may have no address of its own
	}
}

// Records in the address that the page now plays something else: writeAddress("mission=figure-8").
// A run changes with each action, and Back does not go through these.
export function writeAddress(...what) {
	put([...parts().filter((part) => LECTURE.test(part)), ...what], !what[0]?.startsWith("r="));
}

export function writeLecture(is) {
	if (is !== readAddress().isLecture) {
		put([...(is ? ["lecture"] : []), ...parts().filter((part) => !LECTURE.test(part))], true);
	}
}
