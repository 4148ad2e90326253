// SPDX-License-Identifier: Apache-2.0
// The course `rules` in the page. page_test.py starts this script.
import { doesNotMatch, equal, match, ok } from "node:assert/strict";
import {
	address,
	captionMatches,
	check,
	given,
	OF_ANSWERS,
	outcome,
	page,
	runAndClose,
	textOf,
	withBody,
} from "../../../pages/site/decisions/page_testing.mjs";
import { inNewTab, put, saved, until } from "../../../pages/site/test/testing_browser.mjs";

// The page answers only after it has read the stored work.
async function remarkAfterSave(tab) {
	await tab.keyboard.press("Control+s");
	await until(() => tab.textContent(".editor-remark"));
	return tab.textContent(".editor-remark");
}

const TESTS = {
	"without the compiler, each rule opens with its harm": () =>
		inNewTab(page, async (tab) => {
			for (const button of await tab.locator(".way [data-name]").all()) {
				await button.click();
				const call = `naive ${await button.getAttribute("data-name")}(`;
				ok((await tab.textContent(".harm-sentences")).includes(call), call);
				ok(await tab.isVisible(".harm .stage"));
			}
			await tab.click("[data-name=basics]");
			ok(await tab.isVisible(".basics"));
		}),
	"the first check shows the harm of one rule, at the marked decision": async () => {
		await check("may_vote");
		match(await textOf(".step-verdict .cause"), /One term has two leaders/);
		equal(await page.locator(".way .sign.failed").count(), 1);
		await captionMatches(/Step 2 of 4.*your may_vote\(voted_for=1, candidate=2\): true/);
	},
	"the buttons and the sentences move through the run": async () => {
		await check("may_commit");
		await captionMatches(/your may_commit/);
		equal(await page.locator(".harm [data-log='1'] .committed b").textContent(), "A");
		await page.click(".harm #back");
		await captionMatches(/Step 3 of 6/);
		equal(await page.locator(".harm .log-table .committed").count(), 0);
		await page.keyboard.press("ArrowLeft");
		await captionMatches(/Step 2 of 6/);
		await page.click(".harm-sentences li:last-child button");
		await captionMatches(/So write A was confirmed, and is lost/);
		equal(await page.locator(".harm [data-log='2'] .committed b").first().textContent(), "B");
		match(await textOf(".harm-sentences [aria-current]"), /So write A/);
		equal(await outcome(), "write A OK ✗ lost");
	},
	"on a phone, the sentence is in sight": async () => {
		const usual = page.viewportSize();
		await page.setViewportSize({ width: 390, height: 664 });
		const isInSight = await page.evaluate(() => {
			const text = document.querySelector(".harm .caption p"); // a resize replaces it
			const { left, bottom } = text.getBoundingClientRect();
			return text.contains(document.elementFromPoint(left + 5, bottom - 5));
		});
		await page.setViewportSize(usual);
		ok(isInSight);
	},
	"with motion, the sentences play by themselves": async () => {
		await page.emulateMedia({ reducedMotion: "no-preference" });
		await check("may_vote");
		await captionMatches(/Step 4 of 4/);
		await page.emulateMedia({ reducedMotion: "reduce" });
	},
	"the sentences follow the language": async () => {
		await page.click("[data-name=language]");
		await captionMatches(/你的 may_vote/);
		await page.click("[data-name=language]");
		await captionMatches(/your may_vote/);
	},
	"after a fix, the same run ends well beside the reason, also in the next visit": async () => {
		await check("may_commit", withBody(given.naive, "may_commit", "return false;"));
		match(await outcome(), /waits for ever/);
		await check(
			"may_commit",
			withBody(given.naive, "may_commit", "return entry_term == my_term;"),
		);
		equal(await outcome(), "write A OK ✓ applied");
		const reason = await textOf(".reason");

		await saved(page);
		await inNewTab(page, async (tab) => {
			equal(await tab.textContent(".reason"), reason);
			match(await tab.textContent(".harm-controls h2"), /The same run/);
			await tab.click("[data-name=language]");
			match(await tab.textContent(".harm-sentences"), /于是 A 得到了确认/);
			await tab.click("[data-name=language]");
		});
	},
	"a rule that is fixed at once gets the run of the naive rule": async () => {
		await check("must_save", withBody(given.naive, "must_save", "return true;"));
		match(await textOf(".harm-controls h2"), /naive rule's run/);
		match(await textOf(".difference"), /Raft says false, and you say true/);
	},
	"a file that does not compile, or lacks a rule, gets a message": async () => {
		await check("may_vote", given.solution.replace("== candidate;", "== candidate"));
		match(await textOf(".step-verdict"), /expected ';'/);
		await check("may_vote", given.solution.replace("bool may_commit", "bool may_comit"));
		match(await textOf(".step-verdict"), /must define may_commit/);
	},
	"a typing error keeps the marks and the picture, and the saved file gets a warning":
		async () => {
			const wrong = withBody(given.solution, "may_commit", "return false;");
			await check("may_commit", wrong);
			const sentences = await textOf(".harm-sentences");
			await check("may_commit", withBody(wrong, "may_commit", "return true"));
			equal(await page.locator(".way .sign.passed.old").count(), 7);
			equal(await textOf(".harm-sentences"), sentences);
			match(await textOf(".harm-controls"), /last check/);
			match(await remarkAfterSave(page), /does not compile/);
			await saved(page);
			await inNewTab(page, async (tab) => {
				match(await remarkAfterSave(tab), /does not compile/);
			});

			await put(page, wrong);
			equal(await page.locator(".sign.old, .uncompiled").count(), 0);
			match(await remarkAfterSave(page), /all your work/);
			await put(page, given.naive);
			equal(await textOf(".editor-remark"), "");
		},
	"min and max need no definition": async () => {
		const body = "int64_t max;\n\tmax = min(leader_commit, checked);\n\treturn max(0, max);";
		await check("follower_commit", withBody(given.naive, "follower_commit", body));
		match(await textOf(".step-verdict"), /^Passed/);
	},
};

for (const { text, line, message } of given.stopped) {
	TESTS[`a rule that can't run: ${message}`] = async () => {
		await check("stored_by_majority", text);
		const cause = await textOf(".step-verdict .cause");
		ok(cause.includes(message), cause);
		const code = await textOf(".step-verdict .card-line");
		ok(code.includes(line), code);
	};
}

Object.assign(TESTS, OF_ANSWERS);

TESTS["the last fix shows its run, and then the argument and the next courses"] = async () => {
	await check("may_commit", withBody(given.solution, "may_commit", "return true;"));
	await check("may_commit", withBody(given.solution, "may_commit", "return typo;"));
	match(await textOf(".uncompiled"), /typo/);
	await check("may_commit", given.solution);
	equal(await page.locator(".step-verdict .reason").count(), 1);
	match(await outcome(), /✓/);
	await page.click(".main-key");
	equal(await textOf(".side h1"), "Our runs found no harm");
	equal(await textOf(".argument h2"), "Why Raft is safe");
	match(await textOf(".ways-on"), /A safe log is not enough.*Ten blanks/);
};

TESTS["without storage, the finish does not lead back to the first course"] = async () => {
	await page.evaluate(() => {
		const { Storage, DOMException } = globalThis;
		const { getItem } = Storage.prototype;
		globalThis.allowStorage = () => {
			Storage.prototype.getItem = getItem;
		};
		Storage.prototype.getItem = () => {
			throw new DOMException("Access is denied", "SecurityError");
		};
	});
	await check("may_commit", `${given.solution}// without storage\n`);
	const ways = await textOf(".ways-on");
	await page.evaluate(() => globalThis.allowStorage());
	match(ways, /A safe log is not enough.*From an empty file/);
};

function markPassed(course) {
	return page.evaluate((name) => {
		const folder = new URL(".", location.href).pathname;
		localStorage.setItem(`raftlab progress ${folder} ${name}`, '{"isPass": true}');
	}, course);
}

TESTS["the finish does not offer a course that has passed"] = async () => {
	await markPassed(given.first);
	await check("may_commit", `${given.solution}\n`);
	match(await textOf(".ways-on"), /A safe log is not enough.*From an empty file/);

	await markPassed("clients");
	await markPassed("figure2.py");
	await check("may_commit", `${given.solution}\n\n`);
	doesNotMatch(await textOf(".ways-on"), /A safe log is not enough|From an empty file/);
};

TESTS["the finish names a safe rule's difference"] = async () => {
	equal(await page.locator(".difference").count(), 0);
	await check("must_save", withBody(given.solution, "must_save", "return true;"));
	match(await textOf(".argument"), /must_save.*Raft says false, and you say true/);
};

TESTS["a rule of the argument plays its harm"] = async () => {
	ok(await page.isVisible(".argument li:nth-child(3) .majorities"));
	await page.locator("[data-rule='7']").first().click();
	await captionMatches(/naive may_commit/);
	await page.keyboard.press("Enter");
	equal(await textOf(".argument :focus"), "rule 7");
};

TESTS["three questions on safety lead back to the finish"] = async () => {
	await page.click("[data-name='Try three questions']");
	const frame = page.frameLocator("iframe");
	for (const kind of ["rule", "elected", "entry"]) {
		await frame.locator(`[data-question^=safety-${kind}] .quiz-options button`).first().click();
		await frame.locator("#ask-next").click();
	}
	await page.waitForSelector(".argument");
};

TESTS["the tour's end leads to the course"] = async () => {
	await page.goto(`${address}#tour`);
	const frame = page.frameLocator("iframe");
	await frame.locator(".tour-where button").last().click();
	while (!(await frame.locator("#tour-little-c").count())) {
		await frame.locator("#tour-next").click();
	}
	await frame.locator("#tour-little-c").click();
	await page.waitForURL(/#course=rules/);
};

await runAndClose(TESTS);
