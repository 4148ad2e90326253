// SPDX-License-Identifier: Apache-2.0
// Makes elements. Texts from a run stay texts and never become markup.

const isOmitted = (value) => value === undefined || value === null || value === false;

// Makes an HTML element. Properties and children that are undefined, null or false are left out.
export function el(tag, props = {}, ...children) {
	const element = document.createElement(tag);
	for (const [name, value] of Object.entries(props)) {
		if (isOmitted(value)) continue;
		if (name === "class") element.className = value;
		else if (name.startsWith("on")) element.addEventListener(name.slice(2), value);
		else element.setAttribute(name, value === true ? "" : value);
	}
	element.append(...children.flat().filter((child) => !isOmitted(child)));
	return element;
}

// The root element of the page that has made this page and shows it in a frame, or undefined. This
// page then begins with the same language and colours.
export const outerRoot =
	globalThis.location?.protocol === "blob:"
		? globalThis.frameElement?.ownerDocument.documentElement
		: undefined;

// Sets the text only if it differs, so that a screen reader reads it once.
export function setText(element, text) {
	if (element.textContent !== text) element.textContent = text;
}

// Replaces an element's children with those that make() returns, unless the key is the same as last
// time.
export function refill(element, key, make) {
	if (element.dataset.key === key) return;
	element.dataset.key = key;
	element.replaceChildren(...make());
}

// The point of a mouse or finger, from the element's top left corner.
export function pointIn(element, { clientX, clientY }) {
	const { left, top } = element.getBoundingClientRect();
	return { x: clientX - left, y: clientY - top };
}

const ICONS = {
	first: "M5 6v12M13 6l-5 6 5 6M19 6l-5 6 5 6",
	back: "m17 6.5-8 5.5 8 5.5zM6 6.5v11",
	next: "m7 6.5 8 5.5-8 5.5zM18 6.5v11",
	last: "M19 6v12M11 6l5 6-5 6M5 6l5 6-5 6",
	play: "m8 5.5 10 6.5-10 6.5z",
	pause: "M8.5 6v12M15.5 6v12",
	in: "M12 5v14M5 12h14",
	out: "M5 12h14",
	fit: "M4 9V4h5M20 9V4h-5M4 15v5h5M20 15v5h-5",
	close: "M5 5l14 14M19 5 5 19",
	copy: "M9 9h11v11H9zM15 9V4H4v11h5",
	axis: "M4 6v12M9 9v6M15 9v6M20 6v12M4 12h16",
	theme: "M12 3a9 9 0 1 0 0 18z",
	target: "M12 2v5M12 17v5M2 12h5M17 12h5M12 8a4 4 0 1 0 0 8 4 4 0 0 0 0-8",
	down: "m6 9 6 6 6-6",
	power: "M12 3v9M6.3 6.8a8 8 0 1 0 11.4 0",
	pen: "m4 20 1-5L16 4l4 4L9 19z",
	share: "M12 15V4M8 8l4-4 4 4M5 13v7h14v-7",
	open: "M14 4h6v6M20 4l-9 9M10 5H4v15h15v-6",
};
const FILLED = new Set(["back", "next", "play", "theme"]);

// An SVG element.
export function shape(tag, props, ...children) {
	const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
	for (const [name, value] of Object.entries(props)) element.setAttribute(name, value);
	element.append(...children);
	return element;
}

export function icon(name) {
	const parts = [shape("path", { d: ICONS[name] })];
	if (name === "theme") parts.push(shape("circle", { cx: 12, cy: 12, r: 9, fill: "none" }));
	const classes = FILLED.has(name) ? "icon filled" : "icon";
	return shape("svg", { viewBox: "0 0 24 24", "aria-hidden": "true", class: classes }, ...parts);
}

// A button with an icon. The label is its name and its tooltip.
export function iconButton(name, label, onclick, props = {}) {
	return el(
		"button",
		{
			type: "button",
			class: "icon-button",
			"aria-label": label,
			title: label,
			onclick,
			...props,
		},
		icon(name),
	);
}

function copyBySelection(text) {
	const area = el("textarea", { class: "unseen", "aria-hidden": "true", tabindex: "-1" });
	const focused = document.activeElement;
	area.value = text;
	document.body.append(area);
	area.select();
	try {
		return document.execCommand("copy");
	} finally {
		area.remove();
		focused?.focus?.();
	}
}

// Copying works from file:// too, where a page may not have navigator.clipboard.
export async function copyText(text) {
	try {
		await navigator.clipboard.writeText(text);
		return true;
	} catch {
		return copyBySelection(text);
	}
}

const DOWNLOAD_URL_LIFETIME_MS = 10000;

export function saveFile(text, name, type = "text/plain") {
	const url = URL.createObjectURL(new Blob([text], { type }));
	el("a", { href: url, download: name }).click();
	setTimeout(() => URL.revokeObjectURL(url), DOWNLOAD_URL_LIFETIME_MS);
}

// The value that an earlier visit has stored, or undefined. A page from the disk may have no
// storage. With "sessionStorage", the value belongs to this tab.
export function kept(name, storage = "localStorage") {
	try {
		return globalThis[storage].getItem(name) ?? undefined;
	} catch {
		return undefined;
	}
}

export function keep(name, value, storage = "localStorage") {
	try {
		globalThis[storage].setItem(name, value);
	} catch {
		/* without storage, the value is lost when the page closes */
	}
}

// A set of names that an earlier visit has stored.
export const keptNames = (name) => new Set(kept(name)?.match(/[\w-]+/g));

// Adds names to that set. Another tab may have added some, too.
export function keepNames(name, names) {
	const all = new Set([...keptNames(name), ...names]);
	keep(name, JSON.stringify([...all]));
}
