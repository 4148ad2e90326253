// SPDX-License-Identifier: Apache-2.0
// The tour for beginners. It replaces the headline, and leads through a run step by step. Between the steps the cluster
// runs as usual. A player who acts on the cluster leaves the tour, and plays on from there.
import { el, icon, iconButton, keep, kept } from "../../parts/dom.js";
import { hasModifier, textButton } from "../../parts/widgets.js";
import { say } from "../../parts/words.js";
import { ALONE, STEPS, TourPlan } from "./tour_plan.js";
import "./tour_words.js";

const KEPT_TOUR = "raftlab-playground-tour"; // records that the tour was offered
const FOR_OTHERS = "dialog[open], .menu, input, select, textarea, [data-place], .link-focus, .word"; // have their own keys

// Reports whether an address asks for the tour: #tour, or #mission=tour.
export function asksForTour(hash) {
	return /[#&](mission=)?tour(=|&|$)/.test(hash);
}

export class Tour {
	constructor(game) {
		Object.assign(this, { game, at: -1, isOffered: false, began: 0 });
		this.element = el("section", { class: "tour", id: "tour", hidden: true });
		document.addEventListener("keydown", (event) => this.keyDown(event), true);
	}

	get isOpen() {
		return this.at >= 0;
	}

	// Offers the tour to a first-time visitor before anything moves. An embedded page does not, because the outer page
	// has its own reason to show it.
	offer() {
		if (parent !== window || !this.game.rafts.canTour || kept(KEPT_TOUR))
			return;
		this.isOffered = true;
		this.began = this.game.now;
		this.game.playing = false;
		this.build();
	}

	keep() {
		this.isOffered = false;
		keep(KEPT_TOUR, "1");
	}

	// Opens the tour at its beginning. Returns whether there is a raft.c that can run it.
	async open() {
		if (!this.game.rafts.canTour) {
			this.game.toast.tell(say("tour-stuck"));
			return false;
		}
		this.keep();
		await this.game.rafts.useFor(ALONE);
		this.plan = new TourPlan(this.game.rafts.engine);
		await this.show(0);
		return true;
	}

	// Shows a step from its beginning.
	async show(at) {
		const { game } = this, step = this.plan.steps[at] ?? this.find();
		if (!step) {
			await game.begin(this.plan.steps.at(-1)?.text ?? game.guide.text());
			this.leave();
			game.toast.tell(say("tour-stuck"));
			return;
		}
		this.at = at;
		await game.begin(step.text);
		game.halt = step.ends;
		this.recording = game.recording;
		this.build();
	}

	// Finds the next step, if this raft.c reaches it without a crash.
	find() {
		try {
			return this.plan.find();
		} catch {
			return undefined;
		}
	}

	next() {
		return this.at + 1 < STEPS.length ? this.show(this.at + 1) : this.leave();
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
		this.keep();
		this.at = -1;
		this.game.halt = Infinity;
		this.build();
	}

	// Checks at each moment whether the player has done something else.
	update() {
		const { game } = this;
		if (this.isOpen && game.done.length)
			this.leave();
		else if (this.isOpen ? game.recording !== this.recording : this.isOffered && (game.playing || game.now > this.began))
			this.close();
	}

	// ---- drawing

	build() {
		const { element, game, isOpen } = this, had = element.contains(document.activeElement), shown = isOpen || this.isOffered;
		element.hidden = !shown;
		element.setAttribute("aria-label", say("tour"));
		game.root.classList.toggle("touring", isOpen);
		game.headline.element.hidden = shown;
		element.replaceChildren(...(isOpen ? this.step() : shown ? this.question() : []));
		if (shown && (isOpen || had))
			element.querySelector(".main").focus({ preventScroll: true });
	}

	text(key, values = []) {
		return el("div", { class: "tour-text", "aria-live": "polite" }, el("h2", {}, say(`tour-${key}`, ...values)), el("p", {}, say(`tour-${key}-why`, ...values)));
	}

	question() {
		return [this.text("offer"), el("div", { class: "tour-keys" },
			textButton("tour-play", () => this.leave(), { id: "tour-play" }),
			el("button", { type: "button", class: "text-button main", id: "tour-take", onclick: () => this.open() }, say("tour-take")))];
	}

	step() {
		const { at } = this, { name, values } = this.plan.steps[at], isLast = at + 1 === STEPS.length, where = say("tour-step", at + 1, STEPS.length);
		return [this.text(name, values), iconButton("close", say("tour-leave"), () => this.leave(), { id: "tour-leave" }), el("div", { class: "tour-keys" },
			el("span", { class: "tour-where", role: "img", "aria-label": where, title: where }, ...STEPS.map((_, i) => el("i", { class: i <= at ? "done" : "" }))),
			textButton("tour-back", () => this.back(), { id: "tour-back", title: "←", disabled: at === 0 }),
			isLast && textButton("tour-mission", () => this.game.beginMission(this.game.missions.first), { id: "tour-mission" }),
			el("button", { type: "button", class: "text-button main", id: "tour-next", title: "→", onclick: () => this.next() }, say(isLast ? "tour-play-on" : "tour-next"), !isLast && icon("next")))];
	}

	keyDown(event) {
		const { key, target } = event, deed = { ArrowRight: () => this.next(), Enter: () => this.next(), ArrowLeft: () => this.back(), Escape: () => this.leave() }[key];
		if (!this.isOpen || !deed || hasModifier(event) || target.closest?.(FOR_OTHERS) || (key === "Enter" && target.closest?.("button, a")))
			return;
		event.preventDefault();
		event.stopPropagation();
		deed();
	}
}
