// SPDX-License-Identifier: Apache-2.0
// Starts the service worker (sw.js), which stores the site for offline use, and watches its
// updates.

const CLAIM_MS = 10000; // after a forced reload, an older service worker may not answer

// Resolves when a new worker controls the page, or has failed. Returns: whether it has failed.
function hasFailed(worker) {
	return new Promise((resolve) => {
		const check = () =>
			["activated", "redundant"].includes(worker.state) &&
			resolve(worker.state === "redundant");
		worker.addEventListener("statechange", check);
		check();
	});
}

// Looks for a newer version. Returns: "" if all is well or the host is out of reach; "incomplete"
// if the files of the newer version are wrong; "refused" if the host does not serve sw.js, as after
// a login has ended.
async function update(registration) {
	try {
		await registration.update();
	} catch {
		const answer = await fetch("sw.js", { cache: "no-store", redirect: "manual" }).catch(
			() => null,
		);
		return answer && !(answer.ok && /javascript/.test(answer.headers.get("content-type")))
			? "refused"
			: "";
	}
	const { installing } = registration;
	return installing &&
		(await hasFailed(installing)) &&
		!registration.installing &&
		navigator.onLine
		? "incomplete"
		: "";
}

// Resolves when the service worker controls the page, or when there will be none. The compiler's
// files must pass through it, or else they would be fetched twice. updated() is called when a newer
// version of the page has arrived, and failed(reason) if it can't arrive; update() lists the
// reasons.
export async function withServiceWorker(updated, failed = () => {}) {
	const workers = navigator.serviceWorker;
	if (!workers) return;
	let { controller } = workers;
	const controlled = new Promise((resolve) =>
		workers.addEventListener("controllerchange", () => {
			resolve();
			if (controller) updated();
			({ controller } = workers);
		}),
	);
	try {
		const registration = await workers
			.getRegistration()
			.then((found) =>
				controller && found?.scope === new URL(".", location.href).href
					? found
					: workers.register("sw.js"),
			);
		const { installing, waiting, active } = registration;
		if (active) update(registration).then((reason) => reason && failed(reason));
		if (workers.controller && active) return;
		active?.postMessage("claim");
		await Promise.race([
			controlled,
			active
				? new Promise((resolve) => setTimeout(resolve, CLAIM_MS))
				: hasFailed(installing ?? waiting),
		]);
	} catch {
		/* a private window, or no https: continue without it */
	}
}

// Stores the files that were not needed yet, so that every course works offline.
export async function keepAll() {
	if (!navigator.serviceWorker?.controller) return;
	for (const name of await (await fetch("missing.json")).json()) {
		await (await fetch(name)).body.pipeTo(new WritableStream());
	}
}
