// SPDX-License-Identifier: Apache-2.0
// Knows how far a student is: the verdict on each step, whether it still applies, and which step
// comes next.
import { keep, kept } from "../../../parts/dom.js";

// A short number that changes with the text (FNV-1a).
function digest(text) {
	let hash = 0x811c9dc5;
	for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
	return hash;
}

const OPEN = ["so-far", "not-checked", "not-filled", "not-begun"];

// The shape that tells a status: "passed", "failed" or "open".
export const shapeOf = (status) =>
	status === "passed" ? status : OPEN.includes(status) ? "open" : "failed";

export class Progress {
	#course;
	#workspace;
	#key;
	#asked = null; // the digests of the text that is being checked: {whole, steps}
	#early = new Map(); // while tests run: the first failure of each step, or ""
	// The part that outlasts a visit. steps is {id: [status, digest of its code]}; whole is the
	// digest of all files.
	#kept = { step: "", steps: {}, whole: 0, isPass: false, begun: [] };
	checkedStep = null; // the step that was chosen when the latest check began
	// the grader's latest answer; its field `verdict` is missing until all parts have run
	verdict = null;
	// whether that answer deserves the student's attention, or only updates the signs
	needsAttention = false;
	#hasResult = false; // whether the latest check has one

	// name is the course's name, or null for shared code, whose progress is not stored.
	constructor(name, course, workspace) {
		this.#course = course;
		this.#workspace = workspace;
		this.#key = name && `raftlab progress ${new URL(".", location.href).pathname} ${name}`;
		try {
			Object.assign(this.#kept, JSON.parse((this.#key && kept(this.#key)) ?? "{}"));
		} catch {
			/* the next check finds it out again */
		}
		this.step = this.find(this.#kept.step) ?? course.steps[0];
	}

	// Only passed steps are stored, because a failure is of no use without its explanation.
	#keep() {
		const passed = Object.entries(this.#kept.steps).filter(
			([, [status]]) => status === "passed",
		);
		if (this.#key) {
			keep(this.#key, JSON.stringify({ ...this.#kept, steps: Object.fromEntries(passed) }));
		}
	}

	find(id) {
		return this.#course.steps.find((step) => step.id === id);
	}

	choose(id) {
		this.step = this.find(id) ?? this.step;
		this.#kept.step = this.step.id;
		this.#keep();
	}

	#digestOf(step) {
		return digest(this.#workspace.placeOf(step)?.code ?? this.#workspace.text);
	}

	// Records that a check of the editor's text begins.
	ask() {
		const steps = Object.fromEntries(
			this.#course.steps.map((step) => [step.id, this.#digestOf(step)]),
		);
		this.#asked = { whole: digest(this.#workspace.text), steps };
		this.checkedStep = this.step;
		this.#hasResult = false;
		this.#kept.begun = [...new Set([...this.#kept.begun, this.step.id])];
		this.#early.clear();
	}

	// Records a step's result while tests still run.
	know(id, wrong) {
		this.#early.set(id, wrong);
	}

	// Records that a check has ended without a verdict.
	drop() {
		this.#early.clear();
	}

	// Records the grader's verdict, or an interim result on some steps. Returns: the ids of the
	// steps that did not pass before.
	take(result) {
		const before = this.#kept.steps;
		const passed = result.steps.filter(({ status }) => status === "passed").map(({ id }) => id);
		const isWhole = "verdict" in result;
		const isSame = this.#kept.whole === this.#asked.whole;
		const hadFailed = this.having("failed").length > 0;
		const earlier = (!isWhole && isSame && this.verdict) || { steps: [], tests: {} };
		const isNew = ({ id }) => !result.steps.some((step) => step.id === id);
		// Until their turn, steps that passed with another text count as old, and other results are
		// dropped.
		const others = Object.entries(isWhole ? {} : before)
			.filter(([, [status]]) => isSame || status === "passed")
			.map(([id, [status, code]]) => [id, [status, isSame ? code : null]]);
		this.verdict = {
			...result,
			steps: [...earlier.steps.filter(isNew), ...result.steps],
			tests: { ...earlier.tests, ...result.tests },
		};
		this.#early.clear();
		Object.assign(this.#kept, {
			steps: Object.fromEntries([
				...others,
				...result.steps.map(({ id, status }) => [id, [status, this.#asked.steps[id]]]),
			]),
			whole: this.#asked.whole,
			isPass: result.verdict === "pass",
			begun: [...new Set([...this.#kept.begun, ...passed])],
		});
		this.needsAttention =
			!this.#hasResult ||
			(this.step === this.checkedStep && !hadFailed && this.having("failed").length > 0);
		this.#hasResult = true;
		this.#keep();
		return passed.filter((id) => before[id]?.[0] !== "passed");
	}

	// A tester runs all parts on one file, so parts fail that the student has not begun. A part is
	// begun once it has passed, or was chosen during a check.
	statusOf(step) {
		const { id } = step;
		const early = this.#early.get(id);
		const { steps, tested } = this.#course;
		const status =
			early === undefined
				? (this.#kept.steps[id]?.[0] ?? "not-checked")
				: early
					? "failed"
					: "passed";
		const isBegun = !tested || id === steps[0].id || this.#kept.begun.includes(id);
		if (
			status === "passed" &&
			(this.#workspace.placeOf(step)?.isEmpty ?? this.#workspace.isUntouched)
		)
		// the student has begun anew
		{
			return "not-checked";
		}
		return shapeOf(status) === "failed" && !isBegun ? "not-begun" : status;
	}

	shapeOf(step) {
		return shapeOf(this.statusOf(step));
	}

	// The grader's words on a step: {says, failure, story}, each of which may be missing.
	foundOf({ id }) {
		const early = this.#early.get(id);
		return early
			? { says: [["", early]] }
			: (this.verdict?.steps.find((step) => step.id === id) ?? {});
	}

	// Whether a step has been edited since its verdict.
	isOld(step) {
		const found = this.#kept.steps[step.id];
		return Boolean(found) && !this.#early.has(step.id) && found[1] !== this.#digestOf(step);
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

	// The first wrong step, or else the next open one.
	get next() {
		const { steps } = this.#course;
		const at = steps.indexOf(this.step);
		return (
			this.having("failed")[0] ??
			this.having("open", [...steps.slice(at + 1), ...steps.slice(0, at)])[0]
		);
	}
}
