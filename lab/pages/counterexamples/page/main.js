// SPDX-License-Identifier: Apache-2.0
// The gallery of rules. The address says what it shows:
// #rule=figure-8&switch=on&step=3&lang=zh&theme=dark. Without `rule` it lists all rules, without
// `switch` the rule is off, and without `step` the run plays.
import { copyText, el } from "../../parts/dom.js";
import {
	courseLink,
	keepColours,
	keepLanguage,
	restoreSettings,
	siteLinks,
} from "../../parts/site_links.js";
import { stillness, themeIsDark, toggleTheme } from "../../parts/theme.js";
import {
	brand,
	pageTools,
	textButton,
	Toast,
	versionLabel,
	watchKeys,
} from "../../parts/widgets.js";
import { inLanguage, languageName, say, speak } from "../../parts/words.js";
import { harmPicture } from "./evidence.js";
import { RulePlayer } from "./rule_player.js";
import { RuleScene } from "./rule_scene.js";
import { timed } from "./timing.js";
import "./rules_words.js";

const RULES = JSON.parse(document.getElementById("rules").textContent);
const RULE_GROUP_NAMES = [...new Set(RULES.map(({ group }) => group))];
// The style of a frame that embeds a rule. It is taller on a phone.
const FRAME_STYLE = "max-width: 100%; height: clamp(480px, (600px - 100vw) * 99, 760px); border: 0";
const isEmbedded = window.top !== window;
const page = el("div", { class: isEmbedded ? "page embedded" : "page" });
const toast = new Toast(2500);
const player = new RulePlayer((step) => {
	const address = addressWith({ step: step === undefined ? "" : step + 1 });
	history.replaceState(null, "", address);
});
let shown = {}; // { rule, isOn, theme }

const asked = () => new URLSearchParams(location.hash.slice(1));

// The present address with these changes. An empty value removes its name.
function addressWith(changes) {
	const pairs = Object.entries({
		rule: "",
		switch: "",
		step: "",
		...Object.fromEntries(asked()),
		...changes,
	});
	const kept = pairs.filter(([, value]) => value);
	return `#${new URLSearchParams(kept)}`;
}

const addressOf = (rule) => addressWith({ rule: rule?.name, switch: "", step: "" });

// An embedded page leaves the Back button to the page around it.
function go(address) {
	if (isEmbedded) history.replaceState(null, "", address);
	else history.pushState(null, "", address);
	follow();
}

function linkTo(rule, props, ...children) {
	const onclick = (event) => {
		if (event.ctrlKey || event.metaKey || event.shiftKey) return;
		event.preventDefault();
		go(addressOf(rule));
	};
	return el("a", { href: addressOf(rule), onclick, ...props }, ...children);
}

const flip = () => go(addressWith({ switch: shown.isOn ? "" : "on", step: "" }));
const source = ({ section, figure }) =>
	el("span", { class: "source" }, say(figure ? "rule-figure" : "rule-section", section, figure));
const rulesInGroup = (name) => RULES.filter(({ group }) => group === name);
const ruleGroupHeading = (name) => el("h2", {}, say(`group-${name}`));

function switchGalleryLanguage() {
	const lang = languageName() === "en" ? "zh" : "en";
	history.replaceState(null, "", addressWith({ lang }));
	follow();
	keepLanguage();
}

function topBar() {
	const [language, colours] = pageTools(switchGalleryLanguage);
	colours.addEventListener("click", keepColours);
	const tools = el("div", { class: "tools" }, courseLink("./"), language, colours);
	const bar = el(
		"header",
		{ class: "top" },
		el("a", { class: "brand", href: "./#welcome", "aria-label": "RaftLab" }, brand()),
		el("div", { class: "places" }, siteLinks("./", "place-rules")),
	);

	if (shown.rule) {
		bar.append(linkTo(null, { class: "text-button", id: "all" }, say("rules-all")));
		const props = { id: "embed", title: say("rules-embed") };
		tools.prepend(textButton("rules-embed-short", copyFrame, props));
	}
	bar.append(tools);
	return bar;
}

async function copyFrame() {
	const src = new URL(addressWith({ step: "" }), location).href;
	const frame = el("iframe", {
		src,
		title: inLanguage(shown.rule.title),
		width: 640,
		height: 480,
		loading: "lazy",
		style: FRAME_STYLE,
	});
	const isCopied = await copyText(frame.outerHTML);
	toast.show(say(isCopied ? "copied" : "not-copied"));
}

// The end of the run without the rule.
function cardPicture(rule) {
	const { steps, recording } = timed(rule.off);
	const result = steps.at(-1);
	const scene = new RuleScene(recording, result.to, result, true, rule.off.harm);
	return el("div", { class: "picture is-off", "aria-hidden": "true" }, harmPicture(scene, rule));
}

function galleryCard(rule) {
	const harm = el("b", {}, say(`harm-${rule.off.harm.kind}`));
	return linkTo(
		rule,
		{ class: "card", id: `card-${rule.name}` },
		el("h3", {}, inLanguage(rule.title)),
		el("p", {}, inLanguage(rule.rule), " ", source(rule)),
		el("small", { class: "is-off" }, el("i", { class: "lever" }), say("harm-without"), harm),
		cardPicture(rule),
	);
}

function galleryView() {
	const unknown = el("p", { class: "unknown", role: "alert" }, say("rules-unknown"));
	const groups = RULE_GROUP_NAMES.map((name) =>
		el("section", {}, ruleGroupHeading(name), rulesInGroup(name).map(galleryCard)),
	);
	const toLab = el("a", { href: "./", target: isEmbedded ? "_blank" : null }, say("rules-write"));
	return el(
		"main",
		{ class: "gallery" },
		el("h1", { tabindex: "-1" }, say("rules")),
		el("p", { class: "intro" }, say("rules-intro")),
		asked().has("rule") ? unknown : null,
		el("div", { class: "groups" }, groups),
		el("p", { class: "remark" }, say("rules-paper"), " ", toLab),
		versionLabel(),
	);
}

function ruleList() {
	const nav = el("nav", { "aria-label": say("rules-all") });
	for (const name of RULE_GROUP_NAMES) {
		nav.append(ruleGroupHeading(name));
		for (const rule of rulesInGroup(name)) {
			const link = linkTo(rule, { id: `to-${rule.name}` }, inLanguage(rule.title));
			if (rule === shown.rule) link.setAttribute("aria-current", "page");
			nav.append(link);
		}
	}
	nav.append(versionLabel());
	return nav;
}

// The filled button leads from the failure to the rule, and from there to the next rule.
function onward({ rule, isOn }) {
	const next = RULES[RULES.indexOf(rule) + 1];
	const props = { class: "text-button onward", id: "onward" };
	if (!isOn) return textButton("rule-restore", flip, props);
	if (isEmbedded) {
		return el("a", { ...props, href: addressOf(null), target: "_blank" }, say("rules-all"));
	}
	return textButton(next ? "rule-next" : "rules-all", () => go(addressOf(next)), props);
}

function ruleSwitch(title, isOn) {
	const props = {
		type: "button",
		role: "switch",
		id: "switch",
		"aria-checked": String(isOn),
		"aria-label": title,
		onclick: flip,
	};
	return el("button", props, el("i", { class: "lever" }), say(isOn ? "rule-on" : "rule-off"));
}

function ruleView({ rule, isOn }) {
	const title = inLanguage(rule.title);
	const heading = el("h1", { tabindex: "-1" }, title);
	const statement = el("p", {}, inLanguage(rule.rule), " ", source(rule));
	return el(
		"main",
		{ class: isOn ? "rule" : "rule is-off" },
		el("header", {}, heading, statement, ruleSwitch(title, isOn)),
		player.stage.element,
		player.evidence,
		player.caption,
		player.spoken,
		el("div", { class: "controls" }, player.controls(), onward(shown)),
	);
}

// After a flip of the switch, the run plays again from the first step that the rule changes.
function start(before, step) {
	const { on, off } = shown.rule;
	const isFlipped = before.rule === shown.rule && before.isOn !== shown.isOn;
	const firstChanged = on.captions.findIndex(([english], i) => english !== off.captions[i][0]);
	const first = isFlipped ? Math.min(player.step, firstChanged) : 0;

	player.load(shown.rule, shown.isOn);
	if (step) player.rest(step - 1);
	else if (stillness.matches) player.rest(first);
	else player.play(first);
}

function renderRulesPage() {
	if (shown.rule) {
		document.title = `${inLanguage(shown.rule.title)} – ${say("rules")}`;
		page.replaceChildren(ruleView(shown));
	} else {
		document.title = say("rules");
		page.replaceChildren(galleryView());
	}

	if (isEmbedded) return;
	page.prepend(topBar());
	if (shown.rule) page.append(ruleList());
}

// Gives the focus back to the element with this id. In the gallery, the card of the rule that the
// user has left gets it.
function refocusRulesPage(id, previousRule) {
	const card = document.getElementById(`card-${previousRule?.name}`);
	const target = card ?? document.getElementById(id) ?? page.querySelector("h1");
	target.focus();
}

// Shows what the address asks for. event is given if the browser has changed the address.
function follow(event) {
	const address = asked();
	const before = shown;
	const focused = document.activeElement?.id;
	shown = {
		rule: RULES.find(({ name }) => name === address.get("rule")),
		isOn: address.get("switch") === "on",
		theme: address.get("theme"),
	};

	speak(address.get("lang") ?? undefined);
	const otherTheme = themeIsDark() ? "light" : "dark";
	if (shown.theme !== before.theme && shown.theme === otherTheme) toggleTheme();

	const isOtherRun = before.rule !== shown.rule || before.isOn !== shown.isOn;
	if (shown.rule && (event || isOtherRun)) start(before, parseInt(address.get("step"), 10));

	renderRulesPage();
	player.frames.wake();
	const isFirstView = !("rule" in before);
	if (!isFirstView && document.hasFocus()) refocusRulesPage(focused, before.rule);
}

function rulesPageIgnores({ key, target }) {
	// Keys of one character act only on the picture, so that dictated words trigger nothing.
	if (key.length === 1 && target !== player.stage.element) return true;
	return !shown.rule;
}

const RULES_PAGE_KEYS = {
	ArrowLeft: () => player.choose(player.step - 1),
	ArrowRight: () => player.choose(player.step + 1),
	" ": () => player.toggle(),
	Home: () => player.replay(),
	End: () => player.choose(Infinity),
	s: flip,
	t: toggleTheme,
};

watchKeys(RULES_PAGE_KEYS, rulesPageIgnores);
addEventListener("popstate", follow);
restoreSettings();
document.body.append(page, toast.element);
follow();
