// SPDX-License-Identifier: Apache-2.0
// Starts the service worker (sw.js), which stores the site for offline use, and watches its
// updates.

const CLAIM_MS = 10000; // after a forced reload, an older service worker may not answer
const FOR_OTHER_VIEWS = /^(playground\.html|rules\.html|LICENSES)/;
const FOR_OTHER_COURSES = /^(clang|courses)\/|\.o\.packed$|\.png$/;

// Resolves when a new worker controls the page, or has failed. Returns: whether it has failed.
function hasFailed(worker) {
	return new Promise((resolve) => {
		const check = () => {
			if (worker.state === "activated") resolve(false);
			if (worker.state === "redundant") resolve(true);
		};
		worker.addEventListener("statechange", check);
		check();
	});
}

// Whether the host answers, but with something other than the service worker's script.
async function hostRefusesWorker() {
	try {
		const answer = await fetch("sw.js", { cache: "no-store", redirect: "manual" });
		const isScript = /javascript/.test(answer.headers.get("content-type"));
		return !answer.ok || !isScript;
	} catch {
		return false;
	}
}

// Looks for a newer version. Returns: "" if all is well or the host is out of reach; "incomplete"
// if the files of the newer version are wrong; "refused" if the host does not serve sw.js, as after
// a login has ended.
async function update(registration) {
	try {
		await registration.update();
	} catch {
		return (await hostRefusesWorker()) ? "refused" : "";
	}
	if (!registration.installing) return "";

	const isFailure = await hasFailed(registration.installing);
	const isReplaced = Boolean(registration.installing); // by an even newer worker
	return isFailure && !isReplaced && navigator.onLine ? "incomplete" : "";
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
			controller = workers.controller;
		}),
	);

	try {
		const found = await workers.getRegistration();
		const isRunning = controller && found?.scope === new URL(".", location.href).href;
		const registration = isRunning ? found : await workers.register("sw.js");
		const { installing, waiting, active } = registration;
		if (!active) {
			await Promise.race([controlled, hasFailed(installing ?? waiting)]);
			return;
		}

		update(registration).then((reason) => {
			if (reason) failed(reason);
		});
		if (workers.controller) return;
		active.postMessage("claim");
		const timeout = new Promise((resolve) => setTimeout(resolve, CLAIM_MS));
		await Promise.race([controlled, timeout]);
	} catch {
		// In a private window, or without https, the page works without a service worker.
	}
}

// Stores the files that were not needed yet, so that every course works offline. For a course
// in Python, it leaves out the compiler and the other courses. The other views wait for a verdict.
export async function keepAll({ binding, texts }, hasVerdict = false) {
	const isWanted = (name) => {
		if (!binding || name.startsWith(texts)) return true;
		return FOR_OTHER_VIEWS.test(name) ? hasVerdict : !FOR_OTHER_COURSES.test(name);
	};
	if (!navigator.serviceWorker?.controller) return;
	const missing = await fetch("missing.json");
	for (const name of await missing.json()) {
		if (!isWanted(name)) continue;
		const response = await fetch(name);
		await response.body.pipeTo(new WritableStream());
	}
}
