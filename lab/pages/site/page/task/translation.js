// SPDX-License-Identifier: Apache-2.0
// Gives the verdict in the other language after a switch. The tests write their own messages, so
// they run once more on the text that was checked. A large course runs only the part that is shown.
// Nothing but the words changes.
import { languageName } from "../../../parts/words.js";

// The verdict, with the words of a later result on the same text.
function withWords(verdict, result) {
	const same = (step) =>
		result.steps.find(({ id, status }) => id === step.id && status === step.status) ?? step;
	const sameTest = (part, test) => {
		const found = result.tests?.[part]?.find(({ name }) => name === test.name);
		if (found?.result === test.result) return found;
		// A test that has not run again gets only its title.
		return { ...test, title: found?.title ?? test.title };
	};

	const tests = {};
	for (const [part, all] of Object.entries(verdict.tests ?? {})) {
		tests[part] = all.map((test) => sameTest(part, test));
	}
	const { text, outside } = "verdict" in result ? result : verdict;
	return { ...verdict, text, outside, steps: verdict.steps.map(same), tests };
}

export class Translation {
	#page;
	#asked = null; // the latest check: { text, language }
	#judged = null; // the latest check with a result: { text, language, verdict, other, tried }
	#part = null; // the part that runs for its words, if the latest request was for words

	constructor(page) {
		this.#page = page;
	}

	// Call this when a check begins.
	ask(text) {
		this.#asked = { text, language: languageName() };
		this.#part = null;
	}

	// Call this after the progress has taken a result of that check.
	judged() {
		const { verdict } = this.#page.progress;
		this.#judged = { ...this.#asked, verdict, other: verdict, tried: new Set() };
	}

	// Call this if the progress has dropped its verdict.
	forget() {
		if (this.#part) this.#page.lab.stop();
		this.#part = null;
		this.#judged = null;
	}

	// Puts the verdict into the page's language as far as its words are known, and asks for those
	// that are missing. Returns whether the verdict has changed.
	update() {
		const { progress } = this.#page;
		const judged = this.#judged;
		if (progress.hasCurrentError && this.#asked.language !== languageName()) this.#page.check();
		if (!judged) return false;

		const before = progress.verdict;
		const isOther = languageName() !== judged.language;
		progress.verdict = isOther ? judged.other : judged.verdict;
		if (isOther && this.#lacksWords(progress.step)) this.#requestWords(progress.step);
		return progress.verdict !== before;
	}

	#lacksWords(step) {
		const { progress, course } = this.#page;
		if (this.#judged.tried.has(step.part)) return false;
		const isLarge = Boolean(course.parts[0].label);
		if (!isLarge) return true;
		return Boolean(progress.foundOf(step).card);
	}

	// A running check goes on in its language. The page is drawn again when it has ended.
	#requestWords(step) {
		const { lab } = this.#page;
		if (lab.isWorking) return;
		this.#part = step.part;
		this.#judged.tried.add(step.part);
		lab.check(this.#judged.text, languageName(), step.id);
	}

	// Returns whether a message of worker.js belongs to a request for words.
	hear({ known, rest, interim, verdict }) {
		const { lab, course } = this.#page;
		const judged = this.#judged;
		const result = interim ?? verdict;
		const isOfCheck = known || rest || result;
		if (!this.#part || !isOfCheck) return false;

		const hasLeftPart = rest?.part && rest.part !== this.#part;
		if (result?.steps) judged.other = withWords(judged.other, result);
		if (verdict) course.parts.forEach(({ id }) => judged.tried.add(id));
		else if (lab.rest && hasLeftPart) lab.stop();
		return true;
	}
}
