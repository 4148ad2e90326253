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
import { brand, pageTools, textButton, Toast, watchKeys } from "../../parts/widgets.js";
import { inLanguage, languageName, say, speak } from "../../parts/words.js";
import { RulePlayer } from "./rule_player.js";
import "./rules_words.js";

const RULES = JSON.parse(document.getElementById("rules").textContent);
// taller on a phone
const FRAME_STYLE = "max-width: 100%; height: clamp(480px, (600px - 100vw) * 99, 760px); border: 0";
const isEmbedded = window.top !== window;
const page = el("div", { class: isEmbedded ? "page embedded" : "page" });
const toast = new Toast(2500);
const player = new RulePlayer((step) =>
	history.replaceState(null, "", addressWith({ step: step + 1 })),
);
let shown = {}; // { rule, isOn }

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
	return `#${new URLSearchParams(pairs.filter(([, value]) => value))}`;
}

const addressOf = (rule) => addressWith({ rule: rule?.name, switch: "", step: "" });

// An embedded page leaves the Back button to the page around it.
function go(address) {
	history[isEmbedded ? "replaceState" : "pushState"](null, "", address);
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
const inGroups = (make) =>
	[...new Set(RULES.map(({ group }) => group))].map((name) =>
		make(
			say(`group-${name}`),
			RULES.filter(({ group }) => group === name),
		),
	);

function topBar() {
	const otherLanguage = () => {
		history.replaceState(
			null,
			"",
			addressWith({ lang: languageName() === "en" ? "zh" : "en" }),
		);
		follow();
		keepLanguage();
	};
	const [language, colours] = pageTools(otherLanguage);
	colours.addEventListener("click", keepColours);
	return el(
		"header",
		{ class: "top" },
		el("a", { class: "brand", href: "./#welcome", "aria-label": "RaftLab" }, brand()),
		el("div", { class: "places" }, siteLinks("./", "place-rules")),
		shown.rule && linkTo(null, { class: "text-button", id: "all" }, say("rules-all")),
		el(
			"div",
			{ class: "tools" },
			shown.rule &&
				textButton("rules-embed-short", copyFrame, {
					id: "embed",
					title: say("rules-embed"),
				}),
			courseLink("./"),
			language,
			colours,
		),
	);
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
	toast.show(say((await copyText(frame.outerHTML)) ? "copied" : "not-copied"));
}

function galleryView() {
	const card = (rule) =>
		linkTo(
			rule,
			{ class: "card", id: `card-${rule.name}` },
			el("h3", {}, inLanguage(rule.title)),
			el("i", { class: "lever", title: say("rule-remove") }),
			el("p", {}, inLanguage(rule.rule), " ", source(rule)),
			el("small", {}, say("harm-without"), el("b", {}, say(`harm-${rule.off.harm.kind}`))),
		);
	return el(
		"main",
		{ class: "gallery" },
		el("h1", { tabindex: "-1" }, say("rules")),
		el("p", { class: "intro" }, say("rules-intro")),
		asked().has("rule") && el("p", { class: "unknown", role: "alert" }, say("rules-unknown")),
		el(
			"div",
			{ class: "groups" },
			inGroups((name, rules) => el("section", {}, el("h2", {}, name), rules.map(card))),
		),
		el(
			"p",
			{ class: "remark" },
			say("rules-paper"),
			" ",
			el("a", { href: "./", target: isEmbedded && "_blank" }, say("rules-write")),
		),
	);
}

function ruleList() {
	const item = (rule) =>
		linkTo(
			rule,
			{ id: `to-${rule.name}`, "aria-current": rule === shown.rule && "page" },
			inLanguage(rule.title),
		);
	return el(
		"nav",
		{ "aria-label": say("rules-all") },
		inGroups((name, rules) => [el("h2", {}, name), ...rules.map(item)]).flat(),
	);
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

function ruleView({ rule, isOn }) {
	const title = inLanguage(rule.title);
	return el(
		"main",
		{ class: isOn ? "rule" : "rule is-off" },
		el(
			"header",
			{},
			el("h1", { tabindex: "-1" }, title),
			el("p", {}, inLanguage(rule.rule), " ", source(rule)),
			el(
				"button",
				{
					type: "button",
					role: "switch",
					id: "switch",
					"aria-checked": String(isOn),
					"aria-label": title,
					onclick: flip,
				},
				el("i", { class: "lever" }),
				say(isOn ? "rule-on" : "rule-off"),
			),
		),
		player.stage.element,
		player.evidence,
		player.caption,
		el("div", { class: "controls" }, player.controls(), onward(shown)),
	);
}

// After a flip of the switch, the run plays again from the first step that the rule changes.
function start(before, step) {
	const { on, off } = shown.rule;
	const isFlipped = before.rule === shown.rule && before.isOn !== shown.isOn;
	const first = isFlipped
		? Math.min(
				player.step,
				on.captions.findIndex(([english], i) => english !== off.captions[i][0]),
			)
		: 0;
	player.load(shown.rule, shown.isOn);
	if (step) player.rest(step - 1);
	else if (stillness.matches) player.rest(first);
	else player.play(first);
}

// Shows what the address asks for.
function follow(event) {
	const address = asked();
	const before = shown;
	const focused = document.activeElement?.id;
	shown = {
		rule: RULES.find(({ name }) => name === address.get("rule")),
		isOn: address.get("switch") === "on",
	};
	speak(address.get("lang") ?? undefined);
	if (
		address.get("theme") !== before.theme &&
		address.get("theme") === (themeIsDark() ? "light" : "dark")
	) {
		toggleTheme();
	}
	shown.theme = address.get("theme");
	if (shown.rule && (event || before.rule !== shown.rule || before.isOn !== shown.isOn)) {
		start(before, parseInt(address.get("step"), 10));
	}
	document.title = [shown.rule && inLanguage(shown.rule.title), say("rules")]
		.filter(Boolean)
		.join(" – ");
	page.replaceChildren(
		...[
			!isEmbedded && topBar(),
			shown.rule ? ruleView(shown) : galleryView(),
			shown.rule && !isEmbedded && ruleList(),
		].filter(Boolean),
	);
	player.frames.wake();
	if ("rule" in before && document.hasFocus()) {
		(
			document.getElementById(shown.rule ? focused : `card-${before.rule?.name}`) ??
			document.getElementById(focused) ??
			page.querySelector("h1")
		).focus();
	}
}

watchKeys(
	{
		ArrowLeft: () => player.choose(player.step - 1),
		ArrowRight: () => player.choose(player.step + 1),
		" ": () => player.toggle(),
		Home: () => player.replay(),
		End: () => player.choose(Infinity),
		s: flip,
		t: toggleTheme,
	},
	({ key, target }) => (!shown.rule && key !== "t") || (key === " " && target.matches("button")),
);
addEventListener("popstate", follow);
restoreSettings();
document.body.append(page, toast.element);
follow();
