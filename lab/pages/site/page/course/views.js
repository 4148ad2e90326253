// @ts-check
// SPDX-License-Identifier: Apache-2.0
// The views that have an editor. router.js loads them together, as one bundle.
export { Page } from "./page.js";
export { sharedView } from "../sharing/shared_view.js";
