// SPDX-License-Identifier: Apache-2.0
// The playground as a part of the lab's site (lab/pages/site/page/explore/playground_frame.js). It
// then has no header, language or colours of its own.
import { outerRoot } from "../../parts/dom.js";
import { toggleTheme } from "../../parts/theme.js";
import { languageName } from "../../parts/words.js";
import { outerSite } from "./sharing/address.js";

// follow() shows what the address names.
export function joinSite(game, follow) {
	const { documentElement: root } = document;
	const { quiz } = game;
	const languagesDiffer = () => root.lang !== outerRoot.lang;
	const themesDiffer = () => root.dataset.theme !== outerRoot.dataset.theme;

	function copyFromSite() {
		const visible = quiz.element.open ? quiz : game;
		if (languagesDiffer()) visible.switchLanguage();
		if (themesDiffer()) toggleTheme();
	}

	function copyToSite() {
		if (languagesDiffer()) outerSite.speak(languageName());
		if (themesDiffer()) outerSite.switchColours();
	}

	copyFromSite();
	new MutationObserver(copyToSite).observe(root, { attributeFilter: ["lang", "data-theme"] });
	// After the questions, the site's header gets the playground's buttons back.
	quiz.element.addEventListener("close", () => {
		if (!quiz.element.open) game.header();
	});
	outerSite.join({ follow, match: copyFromSite, focus: () => game.offerFocus() });
}
