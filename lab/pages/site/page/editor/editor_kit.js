// SPDX-License-Identifier: Apache-2.0
// The parts of CodeMirror that the page uses. esbuild bundles them into one file (scripts.py).
export { basicSetup, EditorView } from "codemirror";
export { acceptCompletion } from "@codemirror/autocomplete";
export { cpp } from "@codemirror/lang-cpp";
export { python } from "@codemirror/lang-python";
export { indentWithTab, isolateHistory } from "@codemirror/commands";
export { HighlightStyle, indentUnit, syntaxHighlighting } from "@codemirror/language";
export {
	Compartment,
	EditorState,
	RangeSet,
	StateEffect,
	StateField,
	Transaction,
} from "@codemirror/state";
export {
	Decoration,
	gutter,
	GutterMarker,
	keymap,
	MatchDecorator,
	ViewPlugin,
	WidgetType,
} from "@codemirror/view";
export { tags } from "@lezer/highlight";
