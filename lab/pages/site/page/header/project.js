// SPDX-License-Identifier: Apache-2.0
// The link to the project, which the teacher sets with `make site PROJECT_URL=...` (html_pages.py).
import { el, icon } from "../../../parts/dom.js";
import { learnWords, say } from "../../../parts/words.js";

learnWords({ project: ["Project", "项目主页"] });

export const projectAddress = () => document.querySelector("meta[name=project]")?.content;

// Returns null if the teacher has set no address.
export function projectLink() {
	const href = projectAddress();
	if (!href) return null;
	const props = {
		class: "text-button",
		href,
		target: "_blank",
		rel: "noopener",
		"data-name": "project",
	};
	return el("a", props, say("project"), icon("open"));
}
