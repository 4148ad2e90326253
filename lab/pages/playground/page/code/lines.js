// SPDX-License-Identifier: Apache-2.0
// Shows which lines of raft.c ran at a chosen moment or for a chosen message, and how often. They
// appear in the editor beside this page, or else here. The same happens when a promise breaks or
// raft.c crashes.
//
// Other modules trigger this with events on window: lines:seek, lines:message (its number),
// lines:broken (the steps at fault), lines:fault.
import { eventText } from "../../../viewer/describe.js";
import { el } from "../../../parts/dom.js";
import { ARRIVED } from "../../../parts/kinds.js";
import { lastAtMost } from "../../../parts/sorted.js";
import { closeButton } from "../../../parts/widgets.js";
import { learnWords, say } from "../../../parts/words.js";
import { Beside } from "./beside.js";

const PASSING = 160; // milliseconds to wait, because a drag along the timeline passes many moments
const WITHOUT_CODE = /^\s*[{}\s]*(\/\*.*\*\/\s*)?$/;

learnWords({
	lines: ["Which lines did that?", "是哪些行做的？"],
	"lines-sent": ["It was sent", "它被发送"],
	"lines-arrived": ["It arrived", "它到达"],
	"do-lines": ["Its lines", "相关的行"],
	"lines-none": ["No line of {0} ran.", "{0} 中没有任何一行运行。"],
	"lines-marked": [
		"The editor marks these lines until you edit them. Choose a function to go there.",
		"编辑器中已标出，直到你在那里修改。选择一个函数即可跳到那里。",
	],
	"lines-old": [
		"The raft.c in the editor has changed. Play again to see the lines marked there.",
		"编辑器中的 raft.c 已改变：再次运行后会在那里标出。",
	],
	"lines-wrong": ["{0} last ran here:", "{0} 最后一次运行是在这里："],
	"lines-never": ["{0} has never run: {1}", "{0} 从未运行：{1}"],
	"lines-crash": ["It ended here: {0}", "在这里终止：{0}"],
	"lines-times": ["line {0}, {1} times", "第 {0} 行，{1} 次"],
});

// Returns the functions of a text in order, as { name, line } with their first lines.
function functionsOf(text) {
	return text
		.split("\n")
		.map((line, i) => ({ name: /^\w[^;=]*?\b(\w+)\(/.exec(line)?.[1], line: i + 1 }))
		.filter(({ name }) => name);
}

export class Lines {
	constructor(game) {
		this.game = game;
		this.source = JSON.parse(document.getElementById("source").textContent);
		this.texts = ["", ...this.source.text.split("\n")];
		this.functions = functionsOf(this.source.text);
		this.element = el("section", {
			class: "lines",
			id: "lines",
			"aria-labelledby": "lines-title",
		});
		this.beside = new Beside(() => this.draw({ marked: true }));
		this.close();

		const on = (name, answer) =>
			addEventListener(`lines:${name}`, ({ detail }) => this.soon(() => answer(detail)));
		on("seek", () => this.showTime());
		// The answer comes a moment later, when another run may have begun.
		on("message", (number) => {
			if (this.run.messages[number]) this.ofMessage(number);
		});
		on("broken", (steps) => {
			if (this.run.failure) this.ofSteps(steps);
		});
		on("fault", (fault) => this.ofFault(fault));

		const observer = new MutationObserver(() => this.draw());
		observer.observe(document.documentElement, { attributeFilter: ["lang"] });
	}

	soon(answer) {
		clearTimeout(this.later);
		this.later = setTimeout(answer, PASSING);
	}

	// ---- requests

	get run() {
		return this.game.recording.run;
	}

	showTime() {
		const { game, run } = this;
		const time = game.steps[0]?.to ?? game.time;
		let event = Math.max(0, lastAtMost(run.times, time));
		// Skip the ticks of spare nodes.
		while (event > 0 && !game.scene.nodes[run.place[event]].isSeen) event--;
		if (game.playing) this.close();
		else this.show({ event });
	}

	ofMessage(number) {
		const m = this.run.messages[number];
		const hasArrived = m.delivery === ARRIVED && m.end >= 0;
		this.show({
			event: hasArrived ? m.end : m.sentEvent,
			reason: () => say(hasArrived ? "lines-arrived" : "lines-sent"),
		});
	}

	// Shows where these steps last ran, or else where they are in the file. Without steps, shows
	// what broke the promise.
	ofSteps(names) {
		const { run } = this;
		const steps = this.engine.steps.filter(({ name }) => names.includes(name));
		const isIn = ({ file, line }) =>
			steps.some((step) => step.file === file && step.first <= line && line <= step.last);
		const ran = this.ranUntil(run.count - 1).filter(isIn);
		const last = Math.max(...ran.map(({ event }) => event));
		const list = names.join(say("comma"));
		const wrong = ran.filter(({ event }) => event === last).map(({ line }) => line);

		if (wrong.length) {
			this.show({
				event: Math.max(0, last - run.starts),
				wrong,
				reason: () => say("lines-wrong", list),
			});
		} else if (steps.length) {
			this.show({
				wrong: [steps[0].first],
				reason: () => say("lines-never", list, `${steps[0].file}:${steps[0].first}`),
			});
		} else {
			this.show({ event: run.failure.event });
		}
	}

	ofFault({ file, line }) {
		if (line && file === this.source.path) {
			this.show({ wrong: [line], reason: () => say("lines-crash", `${file}:${line}`) });
		}
	}

	// ---- finding the lines

	get engine() {
		return this.game.cluster.engine;
	}

	// The engine counts each node's start as an event. The run merges these into its event 0.
	#engineEvent(event) {
		return event === 0 ? 0 : event + this.run.starts;
	}

	// The lines of the player's file that ran up to an event, as Engine.ran() gives them. The
	// replay may crash.
	ranUntil(event) {
		try {
			const all = this.engine.ran(this.#engineEvent(event));
			const own = all.filter(({ file }) => file === this.source.path);
			return own.filter(({ line }) => !WITHOUT_CODE.test(this.texts[line]));
		} catch {
			return [];
		}
	}

	#ranAt(event) {
		return this.ranUntil(event).filter((line) => line.event === this.#engineEvent(event));
	}

	// event: the event whose lines are shown; wrong: lines with a mistake; reason(): the text above
	// the lines.
	show({ event, wrong = [], reason = () => "" }) {
		if (this.game.rafts.name !== "raft") {
			// another raft.c is running, and its source is not shown here
			this.close();
			return;
		}

		const onlyWrong = wrong.map((line) => ({ line, times: 0 }));
		const ran = event === undefined ? onlyWrong : this.#ranAt(event);
		const own = ran.find(({ line }) =>
			wrong.length ? wrong.includes(line) : this.stepAt(line),
		);
		this.shown = { run: this.run, event, wrong, reason, ran };
		this.beside.mark(this.source.text, {
			ran: ran.map(({ line, times }) => [line, times]),
			wrong,
			show: own?.line ?? 0,
		});
		this.draw({ marked: false });
	}

	stepAt(line) {
		return this.engine.steps.find(
			({ file, first, last }) => file === this.source.path && first <= line && line <= last,
		)?.name;
	}

	close() {
		this.shown = null;
		this.element.hidden = true;
		this.beside.mark(this.source.text);
	}

	// ---- the panel

	// marked: whether the editor shows the lines.
	draw({ marked = this.marked } = {}) {
		this.marked = marked;
		if (!this.shown) return;

		const title = el("h2", { id: "lines-title" }, say("lines"));
		const close = closeButton(() => this.close());
		const content = [el("header", {}, title, close), el("p", {}, this.#introduction())];
		if (this.beside.isThere) {
			content.push(el("p", { class: "soft" }, say(marked ? "lines-marked" : "lines-old")));
		}

		const { ran } = this.shown;
		if (!ran.length) content.push(el("p", {}, say("lines-none", this.source.path)));
		for (const group of this.byFunction(ran)) {
			content.push(marked ? this.drawName(group) : this.drawLines(group));
		}

		this.element.replaceChildren(...content);
		this.element.hidden = false;
		this.game.card.after(this.element);
	}

	#introduction() {
		const { run, event, reason } = this.shown;
		if (event === undefined) return reason();
		const ticks = (run.times[event] / run.tick).toFixed(1);
		const what = `${say("tick-at", ticks)}: ${eventText(run, event)}`;
		return reason() ? `${reason()} ${what}` : what;
	}

	byFunction(ran) {
		const found = new Map();
		for (const one of ran) {
			const wholeFile = { name: this.source.path, line: 1 };
			const head = this.functions.findLast(({ line }) => line <= one.line) ?? wholeFile;
			if (!found.has(head)) found.set(head, []);
			found.get(head).push(one);
		}

		const groups = [...found].map(([{ name }, lines]) => {
			const steps = lines.map(({ line }) => this.stepAt(line)).filter(Boolean);
			return { name, lines, steps: [...new Set(steps)] };
		});
		return groups.sort((a, b) => this.#rank(b) - this.#rank(a));
	}

	// Functions with mistakes come first, then functions with steps of the lab.
	#rank({ lines, steps }) {
		let rank = 0;
		if (lines.some(({ line }) => this.shown.wrong.includes(line))) rank += 2;
		if (steps.length > 0) rank += 1;
		return rank;
	}

	drawName({ name, lines, steps }) {
		const first = lines.find(({ line }) => this.stepAt(line)) ?? lines[0];
		return el(
			"button",
			{ type: "button", class: "function", onclick: () => this.beside.go(first.line) },
			el("code", {}, `${name}()`),
			el("small", {}, steps.join(say("comma"))),
		);
	}

	drawLines({ name, lines, steps }) {
		const stepNames = el("small", {}, steps.join(say("comma")));
		const summary = el("summary", {}, el("code", {}, `${name}()`), " ", stepNames);
		const items = lines.map((line) => this.#drawLine(line));
		return el("details", { open: steps.length > 0 }, summary, el("ol", {}, items));
	}

	#drawLine({ line, times }) {
		const count = times ? `${times}×` : "";
		return el(
			"li",
			{ class: this.shown.wrong.includes(line) && "wrong" },
			el("span", { class: "times", title: say("lines-times", line, times) }, count),
			el("span", { class: "number-of-line" }, line),
			el("code", {}, this.texts[line].replace(/\t/g, "  ")),
		);
	}
}
