// SPDX-License-Identifier: Apache-2.0
// The address remembers the moment: #e=123&z=14.5&p=88.2 is event 123, at a scale of 14.5
// pixels, with position 88.2 at the left; a=time or a=event is how the events are spaced.

export function readHash() {
	const words = new URLSearchParams(location.hash.slice(1));
	const found = {};
	for (const name of ["e", "z", "p"]) {
		const value = words.has(name) ? Number(words.get(name)) : NaN;
		if (Number.isFinite(value)) found[name] = value;
	}
	if (["time", "event"].includes(words.get("a"))) found.a = words.get("a");
	return found;
}

function hashOf({ cursor, view, axis }) {
	const short = (value) => String(Number(value.toPrecision(6)));
	return `#e=${cursor}&z=${short(view.scale)}&p=${short(view.left)}&a=${axis.mode}`;
}

export function writeHash(app) {
	const hash = hashOf(app);
	if (hash !== location.hash) history.replaceState(null, "", hash);
}
