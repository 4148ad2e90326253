// SPDX-License-Identifier: Apache-2.0
// Shares a run: as a link, as a file, and as the command that replays it natively, for example in a
// debugger.
import { el, saveFile } from "../../parts/dom.js";
import { copyButton, textButton } from "../../parts/widgets.js";
import { say } from "../../parts/words.js";
import { blanks } from "../../stage/missing.js";
import { outerSite, writeAddress } from "./address.js";
import { Dialog } from "./dialog.js";
import { linkReaches, linkTo, packText, pageWith } from "./link.js";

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

	async open() {
		const { game } = this;
		const reaches = linkReaches();
		const text = () => game.cluster.engine.text();
		const field = (id, key, value) =>
			el(
				"div",
				{ class: "field" },
				el("h3", {}, say(key)),
				el(
					"div",
					{ class: "command" },
					el("code", { id, tabindex: "0" }, value),
					copyButton(() => value, game.toast, { id: `copy-${id}` }),
				),
			);
		const savePage = async () => saveFile(await pageWith(text()), PAGE_FILE, "text/html");
		game.hold(this.element.id, true); // while the link is made
		const { link, about, remarks } = await this.link(reaches, text());
		this.show(
			"share",
			el("p", {}, about),
			link && field("link", "link-to-run", link),
			...remarks.map((remark) => el("p", { class: "reaches" }, remark)),
			el(
				"div",
				{ class: "row" },
				textButton("save-page", savePage, {
					id: "save-page",
					class: reaches === "all" ? "text-button" : "text-button main",
				}),
				textButton("save-file", () => saveFile(text(), FILE), { id: "save" }),
				textButton("open-file", () => this.file.click(), { id: "open" }),
				this.file,
			),
			el("p", {}, say("open-why")),
			field("command", "replay-native", `build/sim --replay ${FILE} --trace run.html`),
		);
	}

	// Returns { link, about, remarks }. If a student's raft.c runs in the lab's site, the link must
	// contain that code.
	async link(reaches, text) {
		if (outerSite?.share && this.game.rafts.name === "raft") {
			return outerSite.share({
				text: outerSite.text,
				empty: blanks.empty,
				run: { text, time: this.game.time },
			});
		}
		return {
			link: reaches !== "nobody" && (await linkTo(text)),
			about: say("share-why"),
			remarks: reaches === "all" ? [] : [say(`link-reaches-${reaches}`)],
		};
	}

	async read() {
		const [file] = this.file.files;
		this.file.value = "";
		if (file && (await this.game.begin(await file.text(), false))) this.element.close();
	}

	// Cancels a pending remember(), because the address is about to name something else.
	forget() {
		this.later = clearTimeout(this.later);
		delete document.documentElement.dataset.address;
	}

	// Records the player's actions in the address.
	remember() {
		clearTimeout(this.later);
		document.documentElement.dataset.address = "behind";
		const own = (this.later = setTimeout(async () => {
			const packed = await packText(this.game.cluster.engine.text());
			if (own !== this.later)
			// the player acted again while the run was being packed
			{
				return;
			}
			writeAddress(`r=${packed}`);
			delete document.documentElement.dataset.address;
		}, REMEMBERED));
	}
}
