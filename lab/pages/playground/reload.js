// SPDX-License-Identifier: Apache-2.0
// Runs in a page of `play --watch`. When raft.c is saved, the page reloads, or shows why raft.c
// does not compile. The address holds the run, so the run continues with the new raft.c.
(() => {
	const beside = `${location.href.replace(/[?#].*/s, "")}.js`;
	const POLL_MS = 250;
	const RETRY_MS = 3000; // while --watch is not running

	const shown = document.createElement("pre");
	shown.id = "compiler";
	shown.setAttribute("role", "alert");
	shown.style.cssText =
		"position:fixed;inset:auto 0 0 0;margin:0;max-height:40vh;overflow:auto;padding:1em;" +
		"white-space:pre-wrap;background:#5c1a1a;color:#fff;font:13px/1.4 monospace;z-index:99";

	// Called by the script beside the page.
	window.raftSaved = (version, error) => {
		if (version && version !== "@VERSION@") location.reload();
		shown.textContent = error;
		if (error) document.body.append(shown);
		else shown.remove();
	};

	function ask() {
		const script = document.createElement("script");
		const askAgain = (wait) => {
			script.remove();
			setTimeout(ask, wait);
		};
		script.src = `${beside}?${Date.now()}`;
		script.onload = () => askAgain(POLL_MS);
		script.onerror = () => askAgain(RETRY_MS);
		document.head.append(script);
	}
	ask();
})();
