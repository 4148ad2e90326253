// SPDX-License-Identifier: Apache-2.0
// The page's editor in a browser, for editor_test.py. The compiler is not started.
//
//	node editor_browser.mjs PLAYWRIGHT CHROMIUM http://127.0.0.1:PORT/ [WORDS]
import { deepEqual, equal, match } from "node:assert/strict";
import { membersAfter } from "../page/editor/members.js";
import * as site from "./testing_browser.mjs";

const [address, ...words] = site.ARGUMENTS;
const COURSES = await site.coursesAt(address);
const [FIRST] = Object.keys(COURSES);
// The course in which students write whole functions has the first course's grader.
const FUNCTIONS = Object.keys(COURSES).findLast(
	(name) => COURSES[name].python === COURSES[FIRST].python,
);
const SOLVED = site.inTree("raft/raft.c");
const END = "/* RaftLab Election Step1 end */";
const LINE = "r->election_elapsed++;";
let page;

const key = (name) => site.press(page, name);
const inMenu = (name) => site.inMenu(page, name);
const inEditor = (action, value) => site.inEditor(page, action, value);
const text = () => site.textOf(page);
const put = (whole) => site.put(page, whole);
const press = async (...keys) => {
	for (const one of keys) await page.keyboard.press(one);
};
const remark = () => page.textContent(".editor-remark");

// Puts the cursor after these words.
const after = (some) =>
	inEditor((view, wanted) => {
		const anchor = view.state.doc.toString().indexOf(wanted) + wanted.length;
		view.dispatch({ selection: { anchor }, scrollIntoView: true });
		view.focus();
	}, some);

function paste(content) {
	return inEditor((view, data) => {
		const clipboardData = new DataTransfer();
		clipboardData.setData("text/plain", data);
		const event = new ClipboardEvent("paste", { clipboardData, bubbles: true });
		view.contentDOM.dispatchEvent(event);
	}, content);
}

// Drops a text at the cursor.
function drop(content) {
	return inEditor((view, data) => {
		const dataTransfer = new DataTransfer();
		dataTransfer.setData("text/plain", data);
		const { left, top } = view.coordsAtPos(view.state.selection.main.head);
		const details = { dataTransfer, clientX: left, clientY: top + 4, bubbles: true };
		view.contentDOM.dispatchEvent(new DragEvent("drop", details));
	}, content);
}

// Runs in the page. Stores versions that have no count of passed steps.
function storeOldVersions(versions) {
	return new Promise((resolve) => {
		indexedDB.open("raftlab /", 1).onsuccess = ({ target }) => {
			const transaction = target.result.transaction("versions", "readwrite");
			for (const version of versions) transaction.objectStore("versions").put(version);
			transaction.oncomplete = resolve;
		};
	});
}

// The names of the members that the editor offers after this code, joined by commas.
async function membersOffered(code) {
	const { beside } = await site.textsAt(address, COURSES[FIRST]);
	const head = "void f(struct raft *r, const struct raft_message *m, struct raft_entry *es)";
	const members = membersAfter(`${head}\n{\n\t${code}`, Object.values(beside))?.members ?? [];
	return members.map((member) => member.name).join();
}

async function open(course = FIRST) {
	await page.goto("about:blank");
	await page.goto(`${address}#course=${course}`);
	await page.waitForSelector(".cm-content");
	return text();
}

const filled = (given, code) => given.replace(`\t\n\t${END}`, () => `\t${code}\n\t${END}`);

const TESTS = {
	"a line that is typed below its blank goes into the blank": async (given) => {
		await after(END);
		await press("ArrowDown");
		await page.keyboard.type(LINE);
		equal(await text(), filled(given, LINE));
		match(await remark(), /locked.*Election Step1/);
		await after(END);
		await page.keyboard.type("(x");
		equal(await text(), filled(given, `${LINE}\n\t(x)`));
	},
	"text from far away goes into the chosen blank: pasted, dropped or composed": async (given) => {
		const ime = await page.context().newCDPSession(page);
		const compose = async () => {
			await ime.send("Input.dispatchKeyEvent", {
				type: "rawKeyDown",
				windowsVirtualKeyCode: 229,
				key: "Process",
			});
			for (const some of ["n", "ni"]) {
				await ime.send("Input.imeSetComposition", {
					text: some,
					selectionStart: some.length,
					selectionEnd: some.length,
				});
			}
			await ime.send("Input.insertText", { text: "你" });
		};
		for (const enter of [() => paste(`你${END}`), () => drop("你"), compose]) {
			await put(given);
			await after("#include");
			await enter();
			await page.locator(".cm-line", { hasText: "你" }).waitFor();
			equal(await text(), filled(given, "你"));
		}
	},
	"no key changes the given text": async (given) => {
		const before = filled(given, LINE);
		await put(before);
		for (const [place, ...keys] of [
			["by one. */\n", "Backspace"],
			[LINE, "Delete"],
			[LINE, "Alt+ArrowUp"],
			[END, "Backspace"],
			[END, "Control+/"],
			[END, "Control+x"],
			[END, "Control+Shift+k"],
			["#include", "Enter"],
			["#include", "Tab"],
			[LINE, "Control+a", "Delete"],
			[LINE, "Control+a", "Control+x"],
			[LINE, "Control+a", "Tab"],
			[LINE, "Control+a", "Control+/"],
		]) {
			await after(place === LINE ? `*/\n\t${LINE}` : place);
			await press(...keys);
			equal((await text()) === before, true, `${keys} after ${place}`);
		}

		// Delete the whole line, with its line break.
		await key("Go to the blank");
		await press("Home", "Home", "Shift+ArrowDown", "Delete");
		equal(await text(), given.replace(`\t\n\t${END}`, `\n\t${END}`));
		await press("Control+z", "Control+a");
		await paste(SOLVED);
		equal(await text(), SOLVED);
	},
	"the menu unlocks the text, and the given text can be restored": async (given) => {
		await put(filled(given, LINE));
		await inMenu("Unlock the given text");
		await after(END);
		await page.keyboard.type("x");
		await inMenu("Lock the given text");
		await after(`${END}x`);
		await press("Backspace");
		equal(await text(), filled(given, LINE).replace(END, `${END}x`));
		await key("Restore the given text");
		equal(await text(), filled(given, LINE));
		equal(await page.locator(".outside").count(), 0);
	},
	"saved work with a damaged marker opens whole, and can be mended": async () => {
		const damaged = SOLVED.replace(END, "/* RaftLab Election Step1 en */");
		await put(damaged);
		await site.saved(page);
		equal(await open(), damaged);
		match(await page.textContent(".outside"), /damaged/);
		await after("Election Step1 en");
		await page.keyboard.type("d");
		equal(await text(), SOLVED);
		await press("Backspace");
		equal(await text(), SOLVED, "it is locked again");
	},
	"resetting a step changes no other, and can be undone": async () => {
		await put(SOLVED);
		await page.locator(".way").getByRole("button").nth(3).click();
		await key("Reset this step");
		const solution = "raft_become_candidate(r);\n\t\tvote_msg = MSG_VOTE;\n\t\tterm = r->term;";
		equal(await text(), SOLVED.replace(solution, "return;"));
		await key("Undo");
		equal(await text(), SOLVED);

		const given = await open(FUNCTIONS);
		await key("Show in the editor");
		await page.keyboard.type("mine();");
		await inMenu("Reset this step");
		equal(await text(), given);
		await press("Control+z");
		match(await text(), /mine\(\);/);
	},
	"a version without a count has a preview, and comes back": async (given) => {
		const old = filled(given, "<b>old</b>");
		await page.evaluate(storeOldVersions, [
			{ time: 1, text: old, why: "checked" },
			{ time: 2, text: SOLVED, why: "checked", passed: 10 },
		]);
		await inMenu("Earlier versions");
		await page.getByRole("radio", { name: "10 of 10 steps passed" }).waitFor();
		equal(await page.locator(".preview h3").count(), 10);
		await press("ArrowDown");
		deepEqual(await page.locator(".preview :is(h3, ins, del)").allTextContents(), [
			"A tick passes",
			"<b>old</b>",
		]);
		equal(await text(), given);
		await key("Restore this version");
		equal(await text(), old);
	},
	"a task wraps as one paragraph, and the student's comment does not": async (given) => {
		const mine =
			"/* This comment of a student is long enough to be taken for prose, and\n\t * has two lines. */";
		await put(filled(given, mine));
		await after(mine);
		const line = (hasText) => page.locator(".cm-line", { hasText });
		await line("Increase the election timer, election_elapsed, by one.").waitFor();
		equal(await line("has two lines").textContent(), "\t * has two lines. */");
	},
	"members are completed, with their comments": async (given) => {
		await key("Show in the editor");
		await page.keyboard.type("r->raft_log->comm");
		equal(await page.textContent(".cm-completionInfo"), "known to be on a quorum");
		await page.waitForTimeout(200); // CodeMirror ignores keys right after the list has opened
		await press("Tab");
		equal(await text(), filled(given, "r->raft_log.committed"));

		for (const [code, wanted] of [
			[
				"r->",
				/^id,term,vote,read_states,read_states_len,read_states_cap,.*,tick,step,.*applied_at_start$/,
			],
			["if (m->", /^type,reject,to,/],
			["es[i + 1].", /^term,index,type,len,data,buf$/],
			["m->entries.v[0].", /^term,index,/],
			["struct raft_message a = {\n.to = m->from,\n.", /^type,reject,to,/],
			["r->term.", /^$/],
			["x = 1.", /^$/],
			["unknown->", /^$/],
		]) {
			match(await membersOffered(code), wanted, code);
		}
	},
};

async function inNewProfile(body) {
	const context = await site.newContext();
	await site.withoutCompiler(context);
	page = await context.newPage();
	try {
		const given = await open();
		await body(given);
	} finally {
		await context.close();
	}
}

await site.run(TESTS, inNewProfile, words);
await site.browser.close();
