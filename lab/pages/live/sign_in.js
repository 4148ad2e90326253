// SPDX-License-Identifier: Apache-2.0
// With authentication on, only a user with the role root may watch. Name and password go only to
// the member. Its token is forgotten when the page closes.
import { el } from "../parts/dom.js";
import { say } from "../parts/words.js";

// Resolves when a user has signed in. The member may still refuse that user.
export function askForUser(feed, reason) {
	const user = el("input", {
		name: "user",
		value: "root",
		autocomplete: "username",
		required: true,
	});
	const password = el("input", {
		name: "password",
		type: "password",
		autocomplete: "current-password",
		required: true,
	});
	const failed = el("p", { role: "alert" }, feed.token ? say("sign-in-failed", reason) : "");
	const form = el(
		"form",
		{ method: "dialog" },
		el("h2", {}, say("users")),
		el("p", {}, say("users-why")),
		el("label", {}, say("user"), user),
		el("label", {}, say("password"), password),
		failed,
		el("button", { type: "submit", class: "text-button main" }, say("sign-in")),
	);
	const dialog = el("dialog", { class: "sign-in" }, form);
	dialog.addEventListener("cancel", (event) => event.preventDefault());
	document.body.append(dialog);
	dialog.showModal();
	password.focus();

	return new Promise((done) => {
		form.addEventListener("submit", async (event) => {
			event.preventDefault();
			const error = await feed.signIn(user.value, password.value);
			if (error) {
				failed.textContent = say("sign-in-failed", error);
				return;
			}
			dialog.remove();
			done();
		});
	});
}
