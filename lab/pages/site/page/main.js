// SPDX-License-Identifier: Apache-2.0
// Starts the page with the view that its address names.
import { Site } from "./router.js";

await new Site().follow();
document.getElementById("loading").remove();
