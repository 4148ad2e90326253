// SPDX-License-Identifier: Apache-2.0
// A student's code and run as the text of a link: #shared=1...
//
// The first digit is the number of the format. Format 1 is the JSON of [course, step, code, run's
// text, moment], compressed by zlib, whose checksum finds damage. It is written as one number in
// base 62, because forums and mail programs cut or change all characters but letters and digits.
// code is {step: text} for the steps that differ from the given file, so a link outlasts changes to
// the given code. A course with a tester has no such steps: code is its file.
import { blankIn, functionIn } from "../editor/places.js";
import { inflated } from "../../../parts/inflate.js";

export const LONGEST_LINK = 10000; // characters after "#shared="; many forums allow no longer posts
export const LONGEST_RUN = 2000000; // thousandths of a tick
const MOST_BYTES = 100000; // of the JSON
const FORMAT = "1";
const DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
const BASE = 62n;

// Its message is a key of shared_words.js.
export class LinkError extends Error {}

// zlib's first byte is not 0, so the number loses no byte.
function toDigits(bytes) {
	const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
	const digits = [];
	for (let number = BigInt(`0x${hex}`); number > 0n; number /= BASE) {
		digits.push(DIGITS[number % BASE]);
	}
	return digits.reverse().join("");
}

function fromDigits(digits) {
	let number = 0n;
	for (const digit of digits) number = number * BASE + BigInt(DIGITS.indexOf(digit));
	const pairs = number.toString(16).match(/../g);
	return Uint8Array.from(pairs, (pair) => parseInt(pair, 16));
}

async function deflatedBlob(blob) {
	const stream = blob.stream().pipeThrough(new CompressionStream("deflate"));
	return new Uint8Array(await new Response(stream).arrayBuffer());
}

// Whether a link may contain this run. The reader's browser plays it to its end without being
// asked.
export function isShortRun({ text, time }) {
	const times = [...text.matchAll(/^[ \t]*(\d+)/gm)].map(([, ticks]) => ticks * 1000);
	return [time, ...times].every((one) => one >= 0 && one <= LONGEST_RUN);
}

// run is {text, time} or null. Throws a LinkError if the link would be too long.
export async function packShared({ course, step, code, run }) {
	const fields = [course, step, code];
	if (run) fields.push(run.text, Math.floor(run.time));
	const json = new Blob([JSON.stringify(fields)]);
	if (json.size > MOST_BYTES) throw new LinkError("share-too-long");

	// Each byte needs more than one digit, and toDigits() is slow for many bytes.
	const bytes = await deflatedBlob(json);
	if (bytes.length >= LONGEST_LINK) throw new LinkError("share-too-long");

	const packed = FORMAT + toDigits(bytes);
	if (packed.length > LONGEST_LINK) throw new LinkError("share-too-long");
	return packed;
}

const isText = (value) => typeof value === "string";

function isWellFormed({ course, step, code, run }) {
	if (!isText(course) || !isText(step)) return false;
	if (!isText(code) && !Object.values(code).every(isText)) return false;
	if (!run) return true;
	return Number.isInteger(run.time) && isShortRun(run);
}

// Returns what packShared() was given, or throws a LinkError. Line breaks in the link and
// punctuation after it are ignored.
export async function unpackShared(text) {
	if (text.length > 2 * LONGEST_LINK) throw new LinkError("shared-too-large");
	const packed = text.replace(/[^0-9A-Za-z]/g, "");
	if (!packed.startsWith(FORMAT)) {
		throw new LinkError(/^[2-9]/.test(packed) ? "shared-newer" : "shared-damaged");
	}

	try {
		const bytes = await inflated(fromDigits(packed.slice(1)), "deflate", MOST_BYTES);
		const [course, step, code, runText, time] = JSON.parse(new TextDecoder().decode(bytes));
		const run = runText === undefined ? null : { text: runText, time };
		const shared = { course, step, code, run };
		if (isWellFormed(shared)) return shared;
	} catch (error) {
		if (error instanceof RangeError) throw new LinkError("shared-too-large");
	}
	throw new LinkError("shared-damaged");
}

// Where a step's code is: {file, from, to}, or null if it is lost. files is {name: text}.
function spanOf(files, { id, marker, file: own }) {
	const file = own ?? Object.keys(files)[0];
	const text = files[file];
	const place = own ? functionIn(text, id) : blankIn(text, marker);
	if (!place) return null;
	if (own) return { file, from: place.from, to: place.to };
	const closingComment = text.lastIndexOf("/*", place.to);
	return { file, from: place.begin, to: Math.max(place.begin, closingComment) };
}

// The given files with a link's code in them. Throws a LinkError if the code is not for this
// course.
export function filesWith(course, code) {
	const files = { ...course.files };
	if (isText(code)) {
		if (!course.tested) throw new LinkError("shared-other-steps");
		const [name] = Object.keys(files);
		return { ...files, [name]: code };
	}

	const steps = course.tested ? [] : course.steps.filter(({ id }) => Object.hasOwn(code, id));
	if (steps.length !== Object.keys(code).length) throw new LinkError("shared-other-steps");

	// The last span is replaced first, so that the positions of the others stay valid.
	const spans = steps.map((step) => ({ ...spanOf(files, step), text: code[step.id] }));
	spans.sort((a, b) => b.from - a.from);
	for (const { file, from, to, text } of spans) {
		files[file] = files[file].slice(0, from) + text + files[file].slice(to);
	}
	return files;
}

const withoutComments = (files) =>
	Object.values(files)
		.join("")
		.replace(/\/\*[^]*?\*\/|\/\/.*|\s/g, "");

// The code of these files for a link: {code, isAll}. isAll is false if code outside the steps has
// been changed.
export function codeOf(course, files) {
	if (course.tested) return { code: Object.values(files)[0], isAll: true };
	const code = {};
	const textOf = (some, step) => {
		const span = spanOf(some, step);
		if (!span) throw new LinkError("share-lost-step");
		return some[span.file].slice(span.from, span.to);
	};
	for (const step of course.steps) {
		const written = textOf(files, step);
		if (written !== textOf(course.files, step)) code[step.id] = written;
	}
	const isAll = withoutComments(filesWith(course, code)) === withoutComments(files);
	return { code, isAll };
}
