// SPDX-License-Identifier: Apache-2.0
// Knows how far a student is: the verdict on each step, whether it still applies, and which step
// comes next.
import { digest } from "../saving/digest.js";
import { keep, kept } from "../../../parts/dom.js";

const OPEN = ["so-far", "not-checked", "not-filled", "not-begun"];

// The shape that tells a status: "passed", "failed" or "open".
export function shapeOf(status) {
	if (status === "passed") return status;
	return OPEN.includes(status) ? "open" : "failed";
}

// Whether a status tells only of some of a step's tests.
const isPartial = (status) => status === "so-far";

// A result without its partial word on these steps, and on the tests of their parts.
function withoutSteps(result, steps) {
	const isOther = ({ id }) => !steps.some((step) => step.id === id);
	const isOfOthers = ([part]) => !steps.some((step) => step.part === part);
	const tests = Object.fromEntries(Object.entries(result.tests ?? {}).filter(isOfOthers));
	return { ...result, steps: result.steps.filter(isOther), tests };
}

// A result of the grader, completed by the steps and tests that only an earlier result has.
function mergedResult(earlier, result) {
	const ids = new Set(result.steps.map(({ id }) => id));
	const others = earlier?.steps.filter(({ id }) => !ids.has(id)) ?? [];
	return {
		...result,
		steps: [...others, ...result.steps],
		tests: { ...earlier?.tests, ...result.tests },
	};
}

function storageKey(name) {
	const folder = new URL(".", location.href).pathname;
	return `raftlab progress ${folder} ${name}`;
}

function storedProgress(name) {
	try {
		return JSON.parse(kept(storageKey(name)) ?? "{}");
	} catch {
		return {}; // It is damaged. The next check replaces it.
	}
}

// Whether the last check of a course in this browser has passed.
export function hasPassed(name) {
	return Boolean(storedProgress(name)?.isPass);
}

export class Progress {
	#course;
	#workspace;
	#name;
	#asked = null; // the text that is being checked, and its digests: {text, whole, steps}
	#early = new Map(); // while tests run: the first failure of each step, or ""
	// The part that outlasts a visit. steps is {id: [status, digest of its code]}; whole is the
	// digest of all files.
	#kept = { step: "", steps: {}, whole: 0, isPass: false, begun: [], uncompilable: 0 };
	checkedStep = null; // the step that was chosen when the latest check began
	// The grader's latest answer. Its field `verdict` is missing until all parts have run.
	verdict = null;
	verdictText = ""; // the text to which its line numbers refer
	// Whether that answer deserves the student's attention, or only updates the signs.
	needsAttention = false;
	#hasResult = false; // whether the latest check has one
	#error = null; // {card, text}, if the latest check found that the file does not compile

	// name is the course's name, or null for shared code, whose progress is not stored.
	constructor(name, course, workspace) {
		this.#course = course;
		this.#workspace = workspace;
		this.#name = name;
		if (name) Object.assign(this.#kept, storedProgress(name));
		this.step = this.find(this.#kept.step) ?? course.steps[0];
	}

	// Takes the stored results, if they are of the editor's text and this tab's are not. Returns
	// whether it has done so.
	restore() {
		const stored = storedProgress(this.#name);
		if (this.isChecked || stored.whole !== digest(this.#workspace.text)) return false;
		Object.assign(this.#kept, stored);
		this.verdict = null;
		return true;
	}

	// Changes some fields of the stored record. Another tab may have written the others.
	#keep(fields) {
		if (!this.#name) return;
		keep(storageKey(this.#name), JSON.stringify({ ...storedProgress(this.#name), ...fields }));
	}

	// Only passed steps are stored, because a failure is of no use without its explanation. A check
	// in this tab does not take back what has passed in another tab, which has other code.
	#keepVerdict(before) {
		const stored = { steps: {}, begun: [], ...storedProgress(this.#name) };
		const { whole, isPass, uncompilable } = this.#kept;
		const isOfOtherTab = ([id, [, code]]) => {
			const [ownStatus, ownCode] = before.steps[id] ?? [];
			return code !== ownCode || isPartial(ownStatus);
		};
		const hasPassed = ([, [status]]) => status === "passed";
		const steps = Object.fromEntries([
			...Object.entries(stored.steps).filter(isOfOtherTab),
			...Object.entries(this.#kept.steps).filter(hasPassed),
		]);
		const begun = [...new Set([...stored.begun, ...this.#kept.begun])];
		const isOwnRecord = stored.whole === before.whole && before.isPass;
		const isFinishedElsewhere = stored.isPass && !isOwnRecord && !isPass;
		this.#keep({ steps, begun, uncompilable, ...(!isFinishedElsewhere && { whole, isPass }) });
	}

	// Stores the results of a tab that was out of date, and whose text the student has chosen.
	keepResults() {
		if (this.isChecked) this.#keepVerdict({ steps: {} });
	}

	#markBegun(ids) {
		this.#kept.begun = [...new Set([...this.#kept.begun, ...ids])];
	}

	find(id) {
		return this.#course.steps.find((step) => step.id === id);
	}

	choose(id) {
		this.step = this.find(id) ?? this.step;
		this.#keep({ step: this.step.id });
	}

	#digestOf(step) {
		return digest(this.#workspace.placeOf(step)?.code ?? this.#workspace.text);
	}

	// Records that a check of the editor's text begins.
	ask() {
		const steps = Object.fromEntries(
			this.#course.steps.map((step) => [step.id, this.#digestOf(step)]),
		);
		const { text } = this.#workspace;
		this.#asked = { text, whole: digest(text), steps };
		this.checkedStep = this.step;
		this.#hasResult = false;
		this.#markBegun([this.step.id]);
		this.#early.clear();
	}

	get askedText() {
		return this.#asked.text;
	}

	// Records a step's result while tests still run.
	know(id, wrong) {
		this.#early.set(id, wrong);
	}

	// Records that a check has ended without a verdict.
	drop() {
		this.#early.clear();
	}

	// Records a result that says nothing about the steps, because the file does not compile as a
	// whole. The last verdict stays. Returns: false for any other result.
	takeError({ steps }) {
		const broken = steps.filter(({ status }) => status === "compile-error");
		const isWhole = broken.length === this.#course.steps.length;
		this.#error = isWhole ? { card: broken[0].card, text: this.#asked.text } : null;
		return isWhole;
	}

	// That error as {card, text, isOld}, or null. Undoing the edit brings the last verdict back.
	get error() {
		if (!this.#error) return null;
		const isOld = this.#error.text !== this.#workspace.text;
		return isOld && this.isChecked ? null : { ...this.#error, isOld };
	}

	get hasCurrentError() {
		return this.error?.isOld === false;
	}

	// Records that the compiler has refused the editor's text. The next visit knows that, too.
	noteUncompilable() {
		this.#kept.uncompilable = digest(this.#workspace.text);
		this.#keep({ uncompilable: this.#kept.uncompilable });
	}

	get isUncompilable() {
		return this.#kept.uncompilable === digest(this.#workspace.text);
	}

	// Records the grader's verdict, or an interim result on some steps. Returns: the ids of the
	// steps that did not pass before. A tab that is out of date stores nothing, because the stored
	// results are those of the stored text.
	take(reported, isOutdated = false) {
		const before = { ...this.#kept };
		const isSame = this.#kept.whole === this.#asked.whole;
		const result = isSame ? withoutSteps(reported, this.#knownBetter(reported)) : reported;
		const passed = result.steps.filter(({ status }) => status === "passed").map(({ id }) => id);
		const isWhole = "verdict" in result;
		const hadFailed = this.having("failed").length > 0;

		const earlier = isSame && !isWhole ? this.verdict : null;
		this.verdict = mergedResult(earlier, result);
		this.verdictText = this.#asked.text;
		this.#early.clear();

		const steps = isWhole ? {} : this.#stepsCarriedOver(isSame);
		for (const { id, status } of result.steps) steps[id] = [status, this.#asked.steps[id]];
		this.#kept.steps = steps;
		this.#kept.whole = this.#asked.whole;
		const staysPassed = isSame && before.isPass && passed.length === result.steps.length;
		this.#kept.isPass = result.verdict === "pass" || staysPassed;
		if (isWhole && this.#kept.uncompilable === this.#asked.whole) this.#kept.uncompilable = 0;
		this.#markBegun(passed);

		const isFirstFailure = !hadFailed && this.having("failed").length > 0;
		const hasStayed = this.step === this.checkedStep;
		this.needsAttention = !this.#hasResult || (isFirstFailure && hasStayed);
		this.#hasResult = true;
		if (!isOutdated) this.#keepVerdict(before);
		return passed.filter((id) => before.steps[id]?.[0] !== "passed");
	}

	// The steps for which a result is partial, while an earlier one for the same code is complete.
	#knownBetter(result) {
		const isComplete = (id) => {
			const [status, code] = this.#kept.steps[id] ?? [];
			return code === this.#asked.steps[id] && !isPartial(status);
		};
		const steps = result.steps.filter(({ id, status }) => isPartial(status) && isComplete(id));
		return steps.map(({ id }) => this.find(id));
	}

	// The statuses that apply until a check reaches their steps. If the text has changed, passed
	// steps count as old, and other results are dropped.
	#stepsCarriedOver(isSameText) {
		if (isSameText) return { ...this.#kept.steps };
		const steps = {};
		for (const [id, [status]] of Object.entries(this.#kept.steps)) {
			if (status === "passed") steps[id] = [status, null];
		}
		return steps;
	}

	#reportedStatus(id) {
		const early = this.#early.get(id);
		if (early !== undefined) return early ? "failed" : "passed";
		return this.#kept.steps[id]?.[0] ?? "not-checked";
	}

	// A tester runs all parts on one file, so parts fail that the student has not begun. A part is
	// begun once it has passed, or was chosen during a check.
	statusOf(step) {
		const { id } = step;
		const status = this.#reportedStatus(id);
		if (status === "passed") {
			const wasReset = this.#workspace.placeOf(step)?.isEmpty ?? this.#workspace.isUntouched;
			return wasReset ? "not-checked" : status;
		}

		const { steps, tested } = this.#course;
		const isBegun = !tested || id === steps[0].id || this.#kept.begun.includes(id);
		return shapeOf(status) === "failed" && !isBegun ? "not-begun" : status;
	}

	shapeOf(step) {
		return shapeOf(this.statusOf(step));
	}

	// The grader's words on a step: {card, trace}, each of which may be missing.
	foundOf({ id }) {
		if (this.#early.has(id)) return {};
		return this.verdict?.steps.find((step) => step.id === id) ?? {};
	}

	// Whether a step has been edited since its verdict, or a later check could not run.
	isOld(step) {
		const found = this.#kept.steps[step.id];
		if (!found || this.#early.has(step.id)) return false;
		const [, checkedDigest] = found;
		return Boolean(this.error) || checkedDigest !== this.#digestOf(step);
	}

	// Whether the editor has the text that was checked last.
	get isChecked() {
		return this.#kept.whole === digest(this.#workspace.text);
	}

	get isFinished() {
		return this.#kept.isPass && this.isChecked;
	}

	having(shape, steps = this.#course.steps) {
		return steps.filter((step) => this.shapeOf(step) === shape);
	}

	// The optional steps that have not passed.
	get optionalLeft() {
		return this.#course.steps.filter(
			(step) => step.isOptional && this.shapeOf(step) !== "passed",
		);
	}

	// The first wrong step, or else the next open one. Optional steps come last.
	get next() {
		const { steps } = this.#course;
		const at = steps.indexOf(this.step);
		const following = [...steps.slice(at + 1), ...steps.slice(0, at)];
		const left = [...this.having("failed"), ...this.having("open", following)];
		return left.find((step) => !step.isOptional) ?? left[0];
	}
}
