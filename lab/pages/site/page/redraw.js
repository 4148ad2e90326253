// SPDX-License-Identifier: Apache-2.0
// Replaces the content of an element without disturbing a person who uses the keyboard.

// If a control with a data-name had the focus, its successor of the same name gets the focus.
export function redraw(element, ...children) {
	const name = element.contains(document.activeElement) && document.activeElement.dataset.name;
	element.replaceChildren(...children.flat().filter(Boolean));
	if (name) element.querySelector(`[data-name="${name}"]`)?.focus({ preventScroll: true });
}
