// SPDX-License-Identifier: Apache-2.0
// The page: the steps of a course and their verdicts on one side, the editor on the other.
import { chosen, COURSES } from "./courses.js";
import { Desk, joined } from "./desk.js";
import { Lab } from "./lab.js";
import { isLasting, Saves } from "./saves.js";
import { LANGUAGE } from "./site_words.js";
import { el, keep, kept, saveFile } from "../../parts/dom.js";
import { inLanguage, languageName, say, speak } from "../../parts/words.js";
import { Side } from "./side.js";
import { askVersions, openFile } from "./files.js";

class Page {
	#saves = null; #later = 0; #unkept = null; #found = null;
	#isKept = true; // whether the editor's text is stored

	// name is a key of courses.js. course has the course's texts.
	constructor(name, course) {
		this.name = name;
		this.course = course;
		this.state = el("span", { class: "state", role: "status" });
		this.notice = el("div", { class: "notice", role: "alert" });
		this.editor = el("section", { class: "editor" });
		this.saved = el("small", { class: "saved" }); // beside "Save as a file"
		this.side = new Side(this);
		this.stage = el("section", { class: "stage", hidden: "" });
		this.header = el("header");
		document.body.append(this.header, this.notice, el("main", {}, this.side.element, this.stage, this.editor));
		this.lab = new Lab(name, (news) => this.#hear(news));
		// Handles keys that are pressed outside the editor.
		addEventListener("keydown", (event) => {
			if (event.key === "Enter" && (event.ctrlKey || event.metaKey) && !event.defaultPrevented)
				this.check();
		});
	}

	async begin() {
		let text = null;
		try {
			this.#saves = await Saves.open(this.name, (other) => this.#changedElsewhere(other));
			text = await this.#saves.now();
		} catch {
			this.#isKept = false;
		}
		this.desk = new Desk(this.editor, this.course.files, { changed: (now) => this.#changed(now), check: () => this.check() });
		if (text !== null && text !== undefined)
			this.desk.text = text;
		this.speak();
		this.tell();
		this.side.choose(this.course.steps[0].id);
	}

	// Redraws all texts in that language.
	speak(other = languageName()) {
		speak(other);
		keep(LANGUAGE, other);
		const choice = el("select", { "aria-label": "Language, 语言", onchange: () => this.speak(choice.value) },
			el("option", { value: "en" }, "English"), el("option", { value: "zh" }, "中文"));
		choice.value = other;
		this.key = el("button", {
			class: "main-key", title: this.say("check-title"), onclick: () => (this.lab.busy ? this.stop() : this.check()),
		});
		const play = el("button", { title: say("play-title"), onclick: () => this.play() }, say("play"));
		this.header.replaceChildren(el("h1", {}, "RaftLab"), this.#choice(), this.key, this.state,
			...(COURSES[this.name].playground.length ? [play] : []),
			...Object.keys(this.course.beside ?? {}).map((file) => el("button", { onclick: () => this.#showBeside(file) }, file)),
			el("button", { onclick: () => saveFile(this.desk.writing.text, this.desk.shown, "text/x-c") }, say("download")),
			this.saved,
			el("button", { onclick: () => openFile(this) }, say("open")),
			el("button", { onclick: () => askVersions(this, this.#saves) }, say("versions")), choice);
		this.desk.label((file) => say("editor", { file }));
		this.side.draw();
		this.#drawState();
	}

	// The control for choosing a course. Each course has its own address, and the page starts again for it.
	#choice() {
		if (Object.keys(COURSES).length < 2)
			return "";
		const choice = el("select", { "aria-label": say("course"), onchange: () => {
			location.hash = `course=${choice.value}`;
		} }, ...Object.entries(COURSES).map(([value, { name }]) => el("option", { value }, inLanguage(name))));
		choice.value = this.name;
		return choice;
	}

	// A text with the file's name filled in.
	say(name, values = {}) {
		return say(name, { file: this.desk.names.join(", "), ...values });
	}

	// Shows a message. Without arguments, clears the message, or warns if the text is not stored.
	tell(...what) {
		this.notice.replaceChildren(...(what.length || this.#isKept ? what : [this.say("not-kept")]));
	}

	// ---- Writing

	#changed(text) {
		clearTimeout(this.#later);
		this.#unkept = text;
		this.lab.written(text);
		this.#later = setTimeout(() => this.flush(), 400);
	}

	// Whether nothing would be lost if the page were left now.
	get isSafe() {
		return this.#isKept || this.desk.text === joined(this.course.files);
	}

	// Stores the latest text at once. Resolves when it is stored.
	async flush() {
		const text = this.#unkept;
		this.#unkept = null;
		if (text !== null && this.#saves) {
			const before = this.#isKept;
			this.#isKept = await this.#saves.keep(text).then(() => true, () => false);
			if (this.#isKept !== before)
				this.tell();
			if (this.#isKept && !this.saved.textContent)
				this.saved.textContent = say(await isLasting().catch(() => false) ? "saved" : "saved-for-now");
		}
	}

	// Stores a version. A full storage is ignored here: the current text is safe, or the student has been warned.
	#keepVersion(text, why) {
		this.#saves?.version(text, why).catch(() => {});
	}

	#changedElsewhere(text) {
		if (text !== this.desk.text)
			this.tell(this.say("other-tab"), " ", el("button", { onclick: () => {
				this.replace(text);
				this.tell();
			} }, say("take")));
	}

	// Replaces the editor's text, and keeps the old text as a version.
	replace(text) {
		const before = this.desk.text;
		this.#keepVersion(before, "replaced");
		this.desk.text = text;
	}

	// ---- Checking

	check() {
		if (this.lab.busy)
			return;
		const { text } = this.desk;
		this.#keepVersion(text, "checked");
		this.#found = null;
		this.side.forget();
		this.#stageIs(false);
		this.lab.check(text, languageName());
		this.#drawState();
	}

	// Opens the playground beside the editor, with the current text.
	play() {
		if (this.lab.busy)
			return;
		this.lab.play(this.desk.text, languageName());
		this.#drawState();
	}

	// A page of ours beside the editor: the playground, or a timeline.
	showPage(html, title) {
		const address = URL.createObjectURL(new Blob([html], { type: "text/html" }));
		this.#show(el("iframe", { title, src: address, onload: () => URL.revokeObjectURL(address) }));
	}

	// Shows a given file for reading.
	#showBeside(file) {
		this.#show(el("pre", { class: "beside", tabindex: 0, "aria-label": file }, this.course.beside[file]));
	}

	#show(element) {
		const back = el("button", { onclick: () => {
			this.#stageIs(false);
			this.side.focus();
		} }, say("tasks"));
		this.stage.replaceChildren(back, element);
		this.#stageIs(true);
		if (!this.editor.contains(document.activeElement)) // the student may be typing in the editor
			back.focus();
	}

	#stageIs(open) {
		this.stage.hidden = !open;
		this.side.element.hidden = open;
		if (!open)
			this.stage.replaceChildren(); // a removed page uses no processor time
	}

	stop() {
		this.lab.stop();
		this.#drawState();
		this.state.textContent = say("stopped");
	}

	#hear({ ready, known, wrong, verdict, played, broken, unreached }) {
		if (ready)
			keepAll().catch(() => {}); // the next visit tries again
		if (unreached)
			this.desk.writing.pale(unreached);
		if (known)
			this.side.know(known, wrong);
		const why = verdict?.error ?? played?.error ?? broken;
		if (why)
			this.tell(el("pre", {}, played ? why : say("broken", { why })));
		else if (played) {
			this.tell();
			this.showPage(played.page, say("play-title"));
		}
		else if (verdict) {
			this.#found = verdict;
			this.tell();
			this.desk.complain(verdict.compiler);
			this.side.show(verdict);
		}
		this.#drawState();
	}

	#drawState() {
		const { busy, ready, percent } = this.lab, found = this.#found;
		this.key.textContent = say(busy ? "stop" : "check");
		const tests = Object.values(found?.tests ?? {}).flat(), counted = tests.length ? tests : found?.steps;
		const passed = counted?.filter(({ status, result }) => (result ?? status) === "passed").length;
		const text = busy ? say(ready ? "checking" : "waiting", { percent })
			: found ? say(tests.length ? "took-tests" : "took", { passed, all: counted.length, seconds: found.seconds.toFixed(1) })
				: ready ? say("ready") : percent < 100 ? say("loading", { percent }) : say("starting");
		const bar = el("progress", { max: 100, value: percent, "aria-hidden": "true" });
		this.state.replaceChildren(text, ...(ready ? [] : [" ", bar]));
	}
}

// On the first visit, the service worker does not control the page yet. The compiler's files should pass through the
// service worker, so that it stores them.
async function withServiceWorker() {
	const workers = navigator.serviceWorker;
	if (!workers)
		return;
	const before = workers.controller, controlled = new Promise((resolve) => {
		workers.addEventListener("controllerchange", () => {
			resolve();
			if (before)
				page.tell(say("newer"), " ", el("button", { onclick: () => location.reload() }, say("reload")));
		}, { once: true });
	});
	try {
		await workers.register("sw.js");
		const late = new Promise((resolve) => setTimeout(resolve, 4000));
		if (!workers.controller)
			await Promise.race([controlled, late]);
	} catch { /* a private window, or no https: continue without it */ }
}

// Stores all files of the folder, so that every course works offline. Files that bypassed the service worker, or were
// not needed yet, are fetched when the page is idle.
async function keepAll() {
	if (!navigator.serviceWorker?.controller)
		return;
	const { large } = await (await fetch("files.json")).json();
	for (const [name, hash] of Object.entries(large))
		if (!await caches.match(`${name}?${hash}`))
			await (await fetch(name)).body.pipeTo(new WritableStream());
}

const name = chosen(location, kept("raftlab course"));
keep("raftlab course", name);
history.replaceState(null, "", `#course=${name}`);
const page = new Page(name, await (await fetch(COURSES[name].texts)).json());
await page.begin();
document.getElementById("loading").remove();
let isAsked = false; // whether the student has agreed to lose unsaved text
addEventListener("hashchange", async () => {
	await page.flush();
	if (page.isSafe || confirm(page.say("leave"))) {
		isAsked = true;
		location.reload();
	}
	else {
		history.replaceState(null, "", `#course=${name}`);
		page.speak();
	}
});
addEventListener("beforeunload", (event) => {
	page.flush();
	if (!page.isSafe && !isAsked)
		event.preventDefault();
});
await withServiceWorker();
page.lab.begin();
