// SPDX-License-Identifier: Apache-2.0
// The playground as a part of the lab's site (lab/pages/site/page/explore/playground_frame.js). It
// then has no header, language or colours of its own.
import { outerRoot } from "../../parts/dom.js";
import { toggleTheme } from "../../parts/theme.js";
import { languageName } from "../../parts/words.js";
import { outerSite } from "./address.js";

// follow() shows what the address names.
export function joinSite(game, follow) {
	const { documentElement: root } = document;
	const { quiz } = game;
	// Makes language and colours equal on both sides, with the function for each that changes one
	// side.
	const match = (switchLanguage, switchColours) => {
		if (root.lang !== outerRoot.lang) switchLanguage();
		if (root.dataset.theme !== outerRoot.dataset.theme) switchColours();
	};
	const inner = {
		follow,
		match: () => match(() => (quiz.element.open ? quiz : game).switchLanguage(), toggleTheme),
	};
	inner.match();
	new MutationObserver(() =>
		match(() => outerSite.speak(languageName()), outerSite.switchColours),
	).observe(root, { attributeFilter: ["lang", "data-theme"] });
	quiz.element.addEventListener("close", () => !quiz.element.open && game.header());
	outerSite.join(inner);
}
