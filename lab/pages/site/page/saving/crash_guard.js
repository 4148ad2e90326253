// SPDX-License-Identifier: Apache-2.0
// Some browsers end the tab at an access out of bounds in WebAssembly. Such code must not run
// unasked after a reload, or the student could never edit it. So a text is noted while it runs.

const KEY = `raftlab running ${new URL(".", location.href).pathname}`;

export class CrashGuard {
	#storage = null;
	#crashed = null; // the text that ran when an earlier visit ended
	#isRunning = false;

	// storageName is "localStorage" for all tabs, or "sessionStorage" for this one.
	constructor(storageName) {
		try {
			this.#storage = globalThis[storageName];
			this.#crashed = this.#storage.getItem(KEY);
		} catch {
			/* without storage, a reload does not bring the code back either */
		}
		addEventListener("pagehide", () => this.end());
	}

	hasCrashed(text) {
		return text === this.#crashed;
	}

	begin(text) {
		this.#crashed = null;
		this.#isRunning = true;
		try {
			this.#storage?.setItem(KEY, text);
		} catch {
			/* the storage is full, so the code runs unguarded */
		}
	}

	end() {
		if (this.#isRunning) this.#storage?.removeItem(KEY);
		this.#isRunning = false;
	}
}
