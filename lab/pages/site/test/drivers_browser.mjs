// SPDX-License-Identifier: Apache-2.0
// Starts Debian's Firefox, WebKit and nginx for engines_browser.mjs. Playwright drives only its own
// builds of these browsers, so this file uses WebDriver's commands: Firefox takes them through
// Marionette, and WebKit through HTTP.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

// The timeout in milliseconds. It is generous, because the machine may be busy.
// Only a hang takes this long. WebKit may need more than five minutes for a part in Python.
const LONG = Number(process.env.LONG ?? 1200000);
const DURING_LOAD = 20000; // milliseconds for a command while the page is replaced
const SESSION = { pageLoadStrategy: "none", timeouts: { script: LONG } };
const SIZE = { width: 1440, height: 980 };
// Spares WebKit the emulation of a graphics card, and its last optimiser, which takes minutes on a
// busy machine.
const THRIFTY = {
	WEBKIT_DISABLE_COMPOSITING_MODE: "1",
	WEBKIT_SKIA_ENABLE_CPU_RENDERING: "1",
	JSC_useOMGJIT: "false",
};
// The commands that are used: {Marionette's name: the path in HTTP}
const PATHS = {
	Navigate: "url",
	ExecuteScript: "execute/sync",
	PerformActions: "actions",
	SetWindowRect: "window/rect",
	TakeScreenshot: "screenshot",
};
// Marionette switches off updates and reports. The proxy does not exist, so any other request stays
// on this machine.
const preferences = (port, proxy) => ({
	"marionette.port": port,
	"intl.accept_languages": "en-US",
	"layout.frame_rate": 15,
	"network.proxy.type": 1,
	"network.proxy.http": "127.0.0.1",
	"network.proxy.http_port": proxy,
	"network.proxy.ssl": "127.0.0.1",
	"network.proxy.ssl_port": proxy,
	"network.proxy.failover_direct": false,
	"network.proxy.allow_bypass": false,
	"network.trr.mode": 5,
	"network.captive-portal-service.enabled": false,
	"network.connectivity-service.enabled": false,
});

// Asks until the answer is true, and returns it.
export async function until(ask, what) {
	const end = Date.now() + LONG;
	while (Date.now() < end) {
		const answer = await ask();
		if (answer) return answer;
		await sleep(200);
	}
	throw new Error(`waited in vain for ${what}`);
}

async function freePort() {
	const server = createServer().listen(0, "127.0.0.1");
	await once(server, "listening");
	const { port } = server.address();
	await once(server.close(), "close");
	return port;
}

// Returns a socket, or null if nothing listens on the port yet.
async function tryToConnect(port) {
	const socket = connect(port, "127.0.0.1");
	try {
		await once(socket, "connect");
		return socket;
	} catch {
		return null;
	}
}

// Starts a program, and waits until it listens. Returns: {socket, end}; end() ends the program and
// its children.
async function start([program, ...argv], port, home) {
	const env = { PATH: process.env.PATH, HOME: home, TMPDIR: home, LANG: "C.UTF-8", ...THRIFTY };
	const child = spawn(program, argv, { env, detached: true, stdio: "ignore" });
	const ended = once(child, "exit");
	const isOver = () => child.exitCode !== null || child.signalCode !== null;
	const end = () => {
		if (!isOver()) process.kill(-child.pid);
		return ended;
	};
	process.on("exit", end);

	const socket = await until(() => {
		if (isOver()) throw new Error(`${program} has ended`);
		return tryToConnect(port);
	}, program);
	socket.on("error", () => {});
	return { socket, end };
}

for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));

// Serves a folder with Debian's types. Returns: {address, end}
export async function nginx(folder, scratch) {
	const home = mkdtempSync(`${scratch}/nginx.`);
	const port = await freePort();
	const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
		.map((name) => `${name}_temp_path ${name};`)
		.join(" ");
	const config = `
		daemon off;
		master_process off;
		pid pid;
		events {}
		http {
			include /etc/nginx/mime.types;
			default_type application/octet-stream;
			access_log off;
			${paths}
			server {
				listen 127.0.0.1:${port};
				location /lab/ { alias "${folder}/"; }
			}
		}`;
	writeFileSync(`${home}/nginx.conf`, config);

	const command = ["nginx", "-p", home, "-e", "errors", "-c", "nginx.conf"];
	const { socket, end } = await start(command, port, home);
	socket.destroy();
	return { address: `http://127.0.0.1:${port}/lab/`, end };
}

// Marionette's messages are a length in bytes, a colon, and JSON. Each answer is
// [1, number, error, result].
async function* messagesOf(socket) {
	let rest = Buffer.alloc(0);
	for await (const part of socket) {
		rest = Buffer.concat([rest, part]);
		while (rest.includes(":")) {
			const at = rest.indexOf(":") + 1;
			const end = at + parseInt(rest.subarray(0, at), 10);
			if (rest.length < end) break;
			yield JSON.parse(rest.subarray(at, end));
			rest = rest.subarray(end);
		}
	}
}

async function firefox(home, port) {
	const settings = preferences(port, await freePort());
	const lines = Object.entries(settings).map(
		([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});\n`,
	);
	writeFileSync(`${home}/user.js`, lines.join(""));

	const command = ["firefox-esr", "--headless", "--marionette", "--no-remote", "--profile", home];
	const { socket, end } = await start(command, port, home);
	const messages = messagesOf(socket);
	const send = async (name, values) => {
		const text = JSON.stringify([0, 1, `WebDriver:${name}`, values]);
		socket.write(`${Buffer.byteLength(text)}:${text}`);

		const answer = await messages.next();
		if (answer.done) throw new Error("Firefox has ended");
		const [, , error, result] = answer.value;
		if (error) throw new Error(error.message);
		return result?.value;
	};

	await messages.next(); // a greeting
	await send("NewSession", SESSION);
	return { send, end };
}

async function webkit(home, port) {
	const screen = `-screen 0 ${SIZE.width}x${SIZE.height}x24`;
	const command = ["xvfb-run", "-a", "-s", screen, "WebKitWebDriver", `--port=${port}`];
	const { socket, end } = await start(command, port, home);
	socket.destroy();

	const ask = async (method, path, values, milliseconds = LONG) => {
		const body = method === "POST" ? JSON.stringify(values) : null;
		const response = await fetch(`http://127.0.0.1:${port}/${path}`, {
			method,
			body,
			signal: AbortSignal.timeout(milliseconds),
		});
		const { value } = await response.json();
		if (!response.ok) throw new Error(`${value.error}: ${value.message}`);
		return value;
	};

	const { sessionId } = await ask("POST", "session", { capabilities: { alwaysMatch: SESSION } });
	return {
		send(name, values, milliseconds) {
			const method = name === "TakeScreenshot" ? "GET" : "POST";
			return ask(method, `session/${sessionId}/${PATHS[name]}`, values, milliseconds);
		},
		async end() {
			await ask("DELETE", `session/${sessionId}`, null, DURING_LOAD).catch(() => {});
			await end();
		},
	};
}

const ENGINES = { Firefox: firefox, WebKit: webkit };

// Runs in the page. Scrolls to the element that Browser.click() describes, and returns its middle
// as [x, y], or null if there is none.
function middleOf(selector, text) {
	const nameOf = (element) => element.ariaLabel ?? element.textContent;
	const visible = [...document.querySelectorAll(selector)].filter((one) => one.checkVisibility());
	const found = visible.find((one) => nameOf(one).startsWith(text));
	if (!found) return null;

	found.scrollIntoView({ block: "nearest" });
	const box = found.getBoundingClientRect();
	return [box.x + box.width / 2, box.y + box.height / 2].map(Math.round);
}

// A window of a browser. Its mouse and keys are those of a user.
export class Browser {
	#send;

	constructor({ send, end }) {
		this.#send = send;
		this.end = end;
	}

	static async open(engine, scratch) {
		const home = mkdtempSync(`${scratch}/${engine}.`);
		const driver = await ENGINES[engine](home, await freePort());
		await driver.send("SetWindowRect", SIZE);
		return new Browser(driver);
	}

	// Loads a page anew. Marionette's own reload would bypass the service worker.
	async go(address) {
		await this.#navigate("about:blank");
		await this.#navigate(address);
	}

	// WebKit's driver can miss the end of a load, and then never answers. So only the page's own
	// state counts here.
	async #navigate(url) {
		try {
			await this.#send("Navigate", { url }, DURING_LOAD);
		} catch (error) {
			if (error.name !== "TimeoutError") throw error;
		}

		const script =
			'return location.href.startsWith(arguments[0]) && document.readyState === "complete"';
		const args = [url.split("#")[0]]; // the page rewrites the part after "#"
		const isLoaded = () => this.#send("ExecuteScript", { script, args }, DURING_LOAD);
		await until(() => isLoaded().catch(() => false), url);
	}

	// Calls a function in the page.
	run(call, ...values) {
		return this.#send("ExecuteScript", {
			script: "return window.eval(arguments[0])",
			args: [`(${call})(...${JSON.stringify(values)})`],
		});
	}

	until(call, ...values) {
		return until(() => this.run(call, ...values), `${call} ${values}`);
	}

	// Clicks the first visible element that has this selector, and whose name begins with this
	// text.
	async click(selector, text = "") {
		const [x, y] = await this.until(middleOf, selector, text);
		const actions = [
			{ type: "pointerMove", x, y },
			{ type: "pointerDown", button: 0 },
			{ type: "pointerUp", button: 0 },
		];
		await this.#send("PerformActions", {
			actions: [{ type: "pointer", id: "mouse", actions }],
		});
	}

	// Presses these keys one after the other. A key may be an array of keys that are held together.
	async type(keys) {
		const actions = [];
		for (const key of keys) {
			const held = Array.isArray(key) ? key : [key];
			for (const value of held) actions.push({ type: "keyDown", value });
			for (const value of held) actions.push({ type: "keyUp", value });
		}
		await this.#send("PerformActions", { actions: [{ type: "key", id: "keys", actions }] });
	}

	async picture(path) {
		writeFileSync(path, await this.#send("TakeScreenshot", { full: false }), "base64");
	}
}
