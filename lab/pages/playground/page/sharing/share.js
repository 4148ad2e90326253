// SPDX-License-Identifier: Apache-2.0
// Shares a run: as a link, as a file, and as the command that replays it natively, for example in a
// debugger.
import { el, saveFile } from "../../../parts/dom.js";
import { copyButton, textButton } from "../../../parts/widgets.js";
import { say } from "../../../parts/words.js";
import { blanks } from "../../../stage/missing.js";
import { stoppedAt } from "../../../stage/recording.js";
import { outerSite, writeAddress } from "./address.js";
import { Dialog } from "../dialog.js";
import { linkReaches, linkTo, packText, pageWith } from "./link.js";
import { withView } from "./run_view.js";

const FILE = "run.sim";
const PAGE_FILE = "raft-run.html";
const REMEMBERED = 500; // milliseconds after the last action

export class ShareDialog extends Dialog {
	constructor(game) {
		super(game, "share-dialog");
		this.file = el("input", {
			type: "file",
			accept: ".sim,text/plain",
			class: "unseen",
			id: "file",
			"aria-label": say("open-file"),
			tabindex: "-1",
			onchange: () => this.read(),
		});
	}

	#runText() {
		return this.game.cluster.engine.text();
	}

	// A shared run ends at the moment in view.
	#textInView() {
		const { isPast, time } = this.game;
		return isPast ? stoppedAt(this.#runText(), Math.floor(time)) : this.#runText();
	}

	#sharedText() {
		return withView(this.#textInView(), this.game.viewAt(this.game.time));
	}

	// The reader's own address needs a view only if the run has brought one.
	#rememberedText() {
		const { game } = this;
		const text = this.#runText();
		return game.keepsWholeLogs ? withView(text, game.viewAt(game.now)) : text;
	}

	// A value with a title, and a button that copies it.
	#field(id, title, value) {
		const code = el("code", { id, tabindex: "0" }, value);
		const copy = copyButton(() => value, this.game.toast, { id: `copy-${id}` });
		const command = el("div", { class: "command" }, code, copy);
		return el("div", { class: "field" }, el("h3", {}, say(title)), command);
	}

	#fileButtons(reaches) {
		const savePage = async () => {
			const page = await pageWith(this.#sharedText());
			saveFile(page, PAGE_FILE, "text/html");
		};
		const savePageClass = reaches === "all" ? "text-button" : "text-button main";
		return el(
			"div",
			{ class: "row" },
			textButton("save-page", savePage, { id: "save-page", class: savePageClass }),
			textButton("save-file", () => saveFile(this.#sharedText(), FILE), { id: "save" }),
			textButton("open-file", () => this.file.click(), { id: "open" }),
			this.file,
		);
	}

	async open() {
		const reaches = linkReaches();
		this.game.hold(this.element.id, true); // while the link is made
		const { link, about, remarks } = await this.link(reaches);
		if (this.game.isPast) remarks.unshift(say("share-past"));
		this.show(
			"share",
			el("p", {}, about),
			link && this.#field("link", "link-to-run", link),
			...remarks.map((remark) => el("p", { class: "reaches" }, remark)),
			this.#fileButtons(reaches),
			el("p", {}, say("open-why")),
			this.#field("command", "replay-native", `build/sim --replay ${FILE} --trace run.html`),
		);
	}

	// Returns { link, about, remarks }. If a student's raft.c runs in the lab's site, the link must
	// contain that code.
	async link(reaches) {
		if (outerSite?.share && this.game.rafts.name === "raft") {
			return outerSite.share({
				text: outerSite.text,
				empty: blanks.empty,
				run: { text: this.#textInView(), time: this.game.time },
			});
		}
		return {
			link: reaches === "nobody" ? "" : await linkTo(this.#sharedText()),
			about: say("share-why"),
			remarks: reaches === "all" ? [] : [say(`link-reaches-${reaches}`)],
		};
	}

	async read() {
		const [file] = this.file.files;
		this.file.value = "";
		if (!file) return;
		const hasBegun = await this.game.begin(await file.text(), false);
		if (hasBegun) this.element.close();
	}

	// Cancels a pending remember(), because the address is about to name something else.
	forget() {
		clearTimeout(this.later);
		this.later = undefined;
		delete document.documentElement.dataset.address;
	}

	// Records the player's actions in the address.
	remember() {
		clearTimeout(this.later);
		document.documentElement.dataset.address = "behind";
		const timer = setTimeout(async () => {
			const packed = await packText(this.#rememberedText());
			if (timer !== this.later) return; // the player acted again during the packing
			writeAddress(`r=${packed}`);
			delete document.documentElement.dataset.address;
		}, REMEMBERED);
		this.later = timer;
	}
}
