// SPDX-License-Identifier: Apache-2.0
// The tour for beginners. It replaces the headline, and leads through a run step by step. Between
// the steps the cluster runs as usual. A player who acts on the cluster leaves the tour, and plays
// on from there.
import { el, iconButton, keep, kept } from "../../parts/dom.js";
import { hasModifier, textButton } from "../../parts/widgets.js";
import { say } from "../../parts/words.js";
import { outerSite, readAddress, writeAddress } from "./address.js";
import { SINGLE_NODE, STEPS, TourPlan } from "./tour_plan.js";
import "./tour_words.js";

const KEPT_TOUR = "raftlab-playground-tour"; // records that the tour was offered
// a visitor of the site who comes this near to the end may soon want the compiler
const LAST_STEPS = 5;
// have their own keys
const FOR_OTHERS = "dialog[open], .menu, input, select, textarea, [data-place], .link-focus, .word";

// The parts of the tour: { part, steps: their indexes }.
const TOUR_PARTS = STEPS.reduce((parts, { part }, index) => {
	if (part) parts.push({ part, steps: [] });
	parts.at(-1).steps.push(index);
	return parts;
}, []);

export class Tour {
	constructor(game) {
		Object.assign(this, { game, at: -1, isOffered: false, isWelcome: false, began: 0 });
		this.element = el("section", { class: "tour", id: "tour", hidden: true });
		document.addEventListener("keydown", (event) => this.keyDown(event), true);
	}

	get isOpen() {
		return this.at >= 0;
	}

	// Offers the tour to a first-time visitor before anything moves. An embedded page does not,
	// because the outer page has its own reason to show it.
	offer() {
		if (parent !== window || !this.game.rafts.canTour || kept(KEPT_TOUR)) return;
		this.isOffered = true;
		this.began = this.game.now;
		this.game.playing = false;
		this.build();
	}

	// The first picture of the site: the offer, beside a cluster that runs. It stays while the
	// visitor acts.
	welcome() {
		Object.assign(this, { at: -1, isWelcome: true, recording: this.game.recording });
		this.build();
	}

	// Whether the tour leads on to the course.
	get leadsOn() {
		return Boolean(outerSite) && outerSite.text === undefined && !this.game.isLecture;
	}

	keep() {
		this.isOffered = this.isWelcome = false;
		keep(KEPT_TOUR, "1");
	}

	// Opens the tour at a step, counted from 1. Returns whether there is a raft.c that can run it.
	async open(number = 1) {
		if (!this.game.rafts.canTour) {
			this.game.toast.show(say("tour-stuck"));
			return false;
		}
		this.keep();
		await this.game.rafts.useFor(SINGLE_NODE);
		this.plan = new TourPlan(this.game.rafts.engine);
		const exists = number - 1 in STEPS;
		if (!exists) this.game.toast.show(say("tour-no-step", STEPS.length));
		await this.show(exists ? number - 1 : 0);
		return true;
	}

	// Shows a step from its beginning.
	async show(at) {
		const { game } = this;
		const step = this.find(at);
		if (!step) {
			await game.begin(this.plan.steps.at(-1)?.text ?? game.guide.text());
			this.leave();
			game.toast.show(say("tour-stuck"));
			return;
		}
		this.at = at;
		await game.begin(step.text);
		game.halt = step.ends;
		this.recording = game.recording;
		game.announce(`tour=${at + 1}`);
		this.build();
	}

	// Finds a step, if this raft.c reaches it without a crash.
	find(at) {
		try {
			return this.plan.stepAt(at);
		} catch {
			return undefined;
		}
	}

	next() {
		if (this.leadsOn && this.at + 1 >= STEPS.length - LAST_STEPS) outerSite.prepare();
		if (this.at + 1 < STEPS.length) return this.show(this.at + 1);
		return this.leadsOn ? outerSite.openCourse() : this.leave();
	}

	back() {
		return this.at > 0 && this.show(this.at - 1);
	}

	// Leaves the tour. The cluster keeps running from here.
	leave() {
		this.game.playing = true;
		this.close();
	}

	close() {
		const isNamed =
			readAddress().tour !== null ||
			(this.isWelcome && outerSite.isWelcome && !outerSite.parts().length);
		this.keep();
		this.at = -1;
		this.game.halt = Infinity;
		if (isNamed) writeAddress();
		this.build();
	}

	// Checks at each moment whether the player has done something else.
	update() {
		const { game } = this;
		if (this.isOpen && game.done.length) {
			this.leave();
		} else if (this.isWelcome && game.isLecture) {
			this.close();
		} else if (
			this.isOpen || this.isWelcome
				? game.recording !== this.recording
				: this.isOffered && (game.playing || game.now > this.began)
		) {
			this.close();
		}
	}

	// ---- drawing

	build() {
		const { element, game, isOpen, isWelcome } = this;
		const had = element.contains(document.activeElement);
		const shown = isOpen || this.isOffered || isWelcome;
		element.hidden = !shown;
		element.setAttribute("aria-label", say("tour"));
		game.root.classList.toggle("touring", isOpen || isWelcome);
		game.root.classList.toggle("welcome", isWelcome);
		game.headline.element.hidden = shown && !isWelcome;
		element.replaceChildren(
			...(isOpen
				? this.step()
				: isWelcome
					? this.invitation()
					: shown
						? this.question()
						: []),
		);
		if (shown && (isOpen || had)) element.querySelector(".main").focus({ preventScroll: true });
		const way = element.querySelector(".tour-where");
		const current = way?.querySelector("[aria-current]");
		way?.scrollTo(current.offsetLeft + (current.offsetWidth - way.clientWidth) / 2, 0);
	}

	text(key, values = [], more = key) {
		return el(
			"div",
			{ class: "tour-text", "aria-live": "polite" },
			el("h2", {}, say(`tour-${key}`, ...values)),
			el("p", {}, say(`tour-${more}-why`, ...values)),
		);
	}

	question() {
		return [
			this.text("offer"),
			el(
				"div",
				{ class: "tour-keys" },
				textButton("tour-play", () => this.leave(), {
					id: "tour-play",
					class: "text-button quiet",
				}),
				textButton("tour-take", () => this.open(), {
					id: "tour-take",
					class: "text-button main",
				}),
			),
		];
	}

	invitation() {
		return [
			this.text("offer", [], "welcome"),
			el(
				"div",
				{ class: "tour-keys" },
				textButton("tour-see", () => this.open(), {
					id: "tour-take",
					class: "text-button main",
				}),
				textButton("tour-to-code", () => outerSite.openCourse(), {
					id: "tour-to-code",
					class: "text-button quiet",
				}),
			),
		];
	}

	// All steps, by part, with a button for each.
	way() {
		const button = (index) =>
			el(
				"button",
				{
					type: "button",
					class: index <= this.at && "done",
					"aria-current": index === this.at && "step",
					"aria-label": say("tour-step", index + 1, STEPS.length),
					onclick: () => this.show(index),
				},
				el("span", {}, String(index + 1)),
			);
		return el(
			"nav",
			{ class: "tour-where", "aria-label": say("tour-steps") },
			TOUR_PARTS.map(({ part, steps }) =>
				el(
					"div",
					{ role: "group", "aria-label": say(`tour-part-${part}`) },
					el("small", { "aria-hidden": "true" }, say(`tour-part-${part}`)),
					steps.map(button),
				),
			),
		);
	}

	step() {
		const { at } = this;
		const { name, values } = this.plan.steps[at];
		const isLast = at + 1 === STEPS.length;
		const leadsOn = isLast && this.leadsOn;
		const other = (word, onclick) =>
			textButton(word, onclick, { id: word, class: "text-button quiet" });
		return [
			this.way(),
			iconButton("close", say("tour-leave"), () => this.leave(), { id: "tour-leave" }),
			this.text(leadsOn ? "end" : name, values),
			el(
				"div",
				{ class: "tour-keys" },
				textButton("tour-back", () => this.back(), {
					id: "tour-back",
					title: "←",
					disabled: at === 0,
				}),
				leadsOn && other("tour-rules", () => outerSite.openRules()),
				isLast &&
					other("tour-mission", () => this.game.beginMission(this.game.missions.first)),
				textButton(
					leadsOn ? "tour-now-write" : isLast ? "tour-play-on" : "tour-next",
					() => this.next(),
					{ id: "tour-next", class: "text-button main", title: "→" },
				),
			),
		];
	}

	keyDown(event) {
		const { key, target } = event;
		const action = {
			ArrowRight: () => this.next(),
			Enter: () => this.next(),
			ArrowLeft: () => this.back(),
			Escape: () => this.leave(),
		}[key];
		if (
			!this.isOpen ||
			!action ||
			hasModifier(event) ||
			target.closest?.(FOR_OTHERS) ||
			(key === "Enter" && target.closest?.("button, a"))
		) {
			return;
		}
		event.preventDefault();
		event.stopPropagation();
		action();
	}
}
