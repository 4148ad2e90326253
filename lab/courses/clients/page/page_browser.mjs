// SPDX-License-Identifier: Apache-2.0
// The course `clients` in the page. page_test.py starts this script.
import { equal, match } from "node:assert/strict";
import {
	check,
	given,
	OF_ANSWERS,
	outcome,
	page,
	runAndClose,
	textOf,
	withBody,
} from "../../../pages/site/decisions/page_testing.mjs";

// The marked request with the naive rule, and with ours.
const OUTCOMES = {
	still_leads: [/^read empty ✗ lacks A$/, /^read .* ✓ no stale answer$/],
	read_index: [/^read empty ✗ lacks A$/, /^read “A” ✓ up to date$/],
	is_repeat: [/^write A ×2 \(#1\) .* ✗ applied twice$/, /^write A ×2 .* ✓ applied once$/],
	has_failed: [
		/^write A \(index 2\) failed ✗ but applied$/,
		/^write A \(index 2\) OK ✓ applied$/,
	],
};

await runAndClose({
	"the first rule shows its rounds and the cut links": async () => {
		await check("still_leads");
		match(await textOf(".harm-rounds"), /answered round100.*before the read: 0/);
		const stage = await page.getAttribute(".harm .stage", "aria-label");
		match(stage, /node 1 to node 2: round 1.*between nodes 1 and 2.*between nodes 1 and 3/);
	},
	"each naive rule misleads the client": async () => {
		for (const [rule, [harmed]] of Object.entries(OUTCOMES)) {
			await check(rule);
			match(await outcome(), harmed);
		}
	},
	"the solution ends the course with its argument": async () => {
		await check("still_leads", given.solution);
		match(await textOf(".argument"), /linearizability/);
	},
	"each run then ends well, beside a link to a real system's report": async () => {
		for (const [rule, [, well]] of Object.entries(OUTCOMES)) {
			await page.click(`.way [data-name=${rule}]`);
			match(await outcome(), well);
			match(await page.getAttribute(".incident a", "href"), /^https:\/\/\S+\w$/);
		}
	},
	"a rule that is too strict lets the client wait, and loses its reason": async () => {
		await check("still_leads", withBody(given.naive, "still_leads", "return false;"));
		match(await outcome(), /✗ waits for ever/);
		equal(await page.locator(".reason, .argument").count(), 0);
	},
	...OF_ANSWERS,
});
