// SPDX-License-Identifier: Apache-2.0
// Tells the student of a newer version of the page, and of an update that has failed.
import { withServiceWorker } from "./offline.js";
import { learnWords, say } from "../../../parts/words.js";

learnWords({
	"update-incomplete": [
		"You are using an older version of this page. The newer one could not be loaded, " +
			"because files on the server are missing or changed. If this message stays, " +
			"tell the person who published the page.",
		"你正在使用此页面的旧版本。新版本无法加载，因为服务器上的文件缺失或被改动。" +
			"如果此消息一直出现，请告诉发布此页面的人。",
	],
	"update-refused": [
		"This page may be out of date: its server refuses to send a newer version. " +
			"Perhaps you must log in again.",
		"此页面可能已过时：服务器拒绝发送新版本。你可能需要重新登录。",
	],
	"update-again": ["Try again", "重试"],
	"update-login": ["Go to the server", "前往服务器"],
});

// As withServiceWorker(). offer(text, label, onclick) shows a message with a button.
export function watchUpdates(offer, updated) {
	const reload = () => location.reload();
	const logIn = () => location.assign(`?login${location.hash}`);
	if (location.search === "?login") {
		// That address bypasses the service worker, so it does not work offline.
		history.replaceState(history.state, "", location.pathname + location.hash);
	}

	const arrived = () => {
		offer(say("newer"), say("reload"), reload);
		updated();
	};
	const failed = (reason) => {
		if (reason === "refused") offer(say("update-refused"), say("update-login"), logIn);
		else offer(say("update-incomplete"), say("update-again"), reload);
	};
	return withServiceWorker(arrived, failed);
}
