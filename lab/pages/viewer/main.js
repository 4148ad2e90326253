// SPDX-License-Identifier: Apache-2.0
// Reads the run in the page and shows it, or explains why it can't.
import { el, outerRoot } from "../parts/dom.js";
import { toggleTheme } from "../parts/theme.js";
import { learnWords, replaceInWords, say } from "../parts/words.js";
import { Run, BadRun } from "./run.js";
import { App } from "./app.js";

// A run of real servers uses the words of its report.
const SERVER_WORDS = {
	where: ["event {0}, at {1} s", "事件 {0}，第 {1} 秒"],
	"time-in-ticks": ["seconds", "秒"],
	"tick-at": ["{0} s", "第 {0} 秒"],
	node: ["member", "成员"],
	nodes: ["The members at the cursor", "光标处的各成员"],
	"col-node": ["Member", "成员"],
	"count-nodes": ["{0} members", "{0} 个成员"],
	"of-node": ["member {0} only", "仅成员 {0}"],
	"event crash": ["{2}", "成员 {0} 停止运行"],
	"event restart": ["{2}", "成员 {0} 重启"],
};

// A course's tester says "server", as the paper does. The page then says so, too.
function adoptWordForNode({ story, failure }) {
	if (!/\bservers? \d/i.test(JSON.stringify([story, failure]))) return;
	replaceInWords(/\bnode(?=s?\b)/g, "server");
	replaceInWords(/\bNode(?=s?\b)/g, "Server");
	replaceInWords(/节点/g, "服务器");
}

// In the site, the site's buttons choose the language and the colours.
function followOuterPage(app) {
	const own = document.documentElement;
	const observer = new MutationObserver(() => {
		if (own.lang !== outerRoot.lang) app.switchLanguage();
		if (own.dataset.theme !== outerRoot.dataset.theme) toggleTheme();
	});
	observer.observe(outerRoot, { attributeFilter: ["lang", "data-theme"] });
	addEventListener("pagehide", () => observer.disconnect());
}

function complain(root, reason) {
	root.replaceChildren(
		el(
			"main",
			{ class: "complaint", role: "alert" },
			el("h1", {}, say("bad-run")),
			el("p", {}, say("bad-run-why", reason)),
			el("p", {}, say("bad-run-do")),
		),
	);
}

const root = el("div", { class: "page" });
document.body.append(root);
try {
	const json = JSON.parse(document.getElementById("run").textContent);
	const run = new Run(json);
	if (run.names) learnWords(SERVER_WORDS);
	else adoptWordForNode(json);
	const app = new App(run, root);
	app.build();
	app.begin();
	if (outerRoot) followOuterPage(app);
} catch (error) {
	complain(root, error.message);
	if (!(error instanceof BadRun || error instanceof SyntaxError)) throw error;
}
