// SPDX-License-Identifier: Apache-2.0
// Starts the page for the course that the address names. Another course has another address, and loads the page again.
import { chosen, COURSES } from "./courses.js";
import { withServiceWorker } from "./offline.js";
import { Page } from "./page.js";
import { keep, kept } from "../../parts/dom.js";
import { say } from "../../parts/words.js";

const name = chosen(location, kept("raftlab course"));
keep("raftlab course", name);
history.replaceState(history.state, "", `#course=${name}`);
const page = new Page(name, await (await fetch(COURSES[name].texts)).json());
await page.begin();
document.getElementById("loading").remove();

let isAsked = false; // whether the student has agreed to lose unsaved text
addEventListener("hashchange", async () => {
	await page.autosave.flush();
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
	page.autosave.flush();
	if (!page.isSafe && !isAsked)
		event.preventDefault();
});

await withServiceWorker(() => page.offer(say("newer"), say("reload"), () => location.reload()));
page.lab.begin();
