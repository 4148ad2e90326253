// @ts-check
// SPDX-License-Identifier: Apache-2.0
// Loads editor_kit.js. CodeMirror is larger than all of our scripts, so the site stores it packed.
import { unpacked } from "../check/packed.js";

async function importKit() {
	const response = await unpacked("editor_kit.js");
	const script = new Blob([await response.arrayBuffer()], { type: "text/javascript" });
	return import(URL.createObjectURL(script));
}

// Resolves to the module. Others import its names from editor.js, which scripts.py writes.
export const kit = importKit();
