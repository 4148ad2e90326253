// SPDX-License-Identifier: Apache-2.0
// The thread that runs the student's nodes. It answers each request of nodes.js with a playback
// (nodes_runs.js), or with {error}. A request has the module and its empty steps. To continue a
// run, it also has the run's text, and lines such as "crash 2". A run without lines comes from a
// link.
import { Engine } from "../../../stage/engine.js";
import { continuedPlayback, firstPlayback } from "./nodes_runs.js";

function playbackFor(engine, { empty, run, lines }) {
	if (lines) return continuedPlayback(engine, empty, run, lines);
	const first = firstPlayback(engine, empty);
	if (run === undefined || run === first.text) return first;
	return continuedPlayback(engine, empty, run, []);
}

addEventListener("message", async ({ data: request }) => {
	try {
		const engine = await Engine.load(request.module);
		postMessage(playbackFor(engine, request));
	} catch (error) {
		postMessage({ error: String(error?.message ?? error) });
	}
});
