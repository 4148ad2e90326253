// SPDX-License-Identifier: Apache-2.0
// The tables beside the stage: the ballots of an election, or the logs and the answers that clients
// got.
import { el } from "../../parts/dom.js";
import { TERM_COLOURS } from "../../parts/kinds.js";
import { lastAtMost } from "../../parts/sorted.js";
import { say } from "../../parts/words.js";

const tableRow = (...cells) => el("div", { class: "log-row", role: "row" }, ...cells);
const rowHead = ({ id, view, isUp }) =>
	el(
		"span",
		{ class: "log-node", role: "rowheader" },
		el("b", { class: `role-${isUp ? view.role : "down"}` }, String(id)),
	);

// Each candidate and leader with its votes. A vote that two of them count is marked.
export function ballotsOf({ run, event, nodes }) {
	const rivals = nodes
		.filter(({ view }) => "CL".includes(view.role))
		.map((node) => {
			const answers = run.messages.filter(
				(m) =>
					m.type === "MsgVoteResp" && m.to === node.place && m.end >= 0 && m.end <= event,
			);
			const ids = (reject) =>
				answers.filter(({ x }) => Boolean(x.reject) === reject).map((m) => run.ids[m.from]);
			return { node, yes: [node.id, ...ids(false)], no: ids(true) };
		});
	const isDouble = (id) => rivals.filter(({ yes }) => yes.includes(id)).length > 1;
	const ballot = (kind, id, more = "") =>
		el(
			"span",
			{
				class: `ballot ${kind}${more}`,
				role: "cell",
				"aria-label": say(`ballot-${kind}`, id),
			},
			`${kind === "yes" ? "✓" : "✗"} ${id}`,
		);
	return [
		el("h3", {}, say("ballots")),
		rivals.length
			? el(
					"div",
					{ class: "ballots", role: "table", "aria-label": say("ballots") },
					rivals.map(({ node, yes, no }) =>
						tableRow(
							rowHead(node),
							yes.map((id) => ballot("yes", id, isDouble(id) ? " double" : "")),
							no.map((id) => ballot("no", id)),
							el(
								"span",
								{ class: "tally", role: "cell" },
								el("b", {}, say(`role-${node.view.role}`)),
								say("ballots-count", yes.length, nodes.length),
							),
						),
					),
				)
			: el("p", { class: "remark" }, say("ballots-none")),
	];
}

const opText = ({ key, value }) => `${key}=${value}`;

// A node's entries. A write that has left the log during this step is named at its place.
function entryCells(scene, { id, place, view, isUp }, indexes) {
	const { run, event, harm, step, recording } = scene;
	const cellsAt = (e) => run.cellsAt(place, e, indexes[0], indexes.at(-1));
	const now = cellsAt(event);
	const before = cellsAt(lastAtMost(run.times, step.from));
	const lost = harm?.kind === "lost" && opText(run.ops[harm.op]);
	return indexes.map((index) => {
		const [term, label] = now.get(index) ?? [];
		const old = before.get(index)?.[1];
		const lacks =
			lost &&
			isUp &&
			label !== lost &&
			recording.entries.committed[index]?.label === lost &&
			(harm.nodes.includes(id) ||
				run.events.some((_, e) => cellsAt(e).get(index)?.[1] === lost));
		const gone = lacks ? lost : old !== label && old;
		const isCommitted = index <= view.commit || scene.isCommitted(index, term);
		const names = [
			"entry",
			term ? `term-${term % TERM_COLOURS}` : "none",
			term && isCommitted && "committed",
			(lacks || (harm?.indexes?.includes(index) && harm.nodes[0] === id)) && "harmed",
		];
		const title =
			term &&
			say(
				"cell",
				index,
				term,
				say(isCommitted ? "key-committed" : "key-uncommitted"),
				label || say("cell-empty"),
			);
		return el(
			"span",
			{ class: names.filter(Boolean).join(" "), role: "cell", title },
			term
				? [
						el("small", {}, `${say("T")}${term}`),
						label || !gone ? el("b", {}, label || "·") : "",
					]
				: null,
			gone ? el("del", {}, `✗${gone}`) : null,
		);
	});
}

function opItem({ harm, event }, op, number) {
	const isPut = op.kind === "put";
	const isAnswered = op.ret >= 0 && op.ret <= event;
	const isHarmed = harm?.op === number;
	const state = isHarmed
		? say(`op-${harm.kind}`, opText(op))
		: !isAnswered
			? say(isPut ? "op-waits" : "op-unanswered")
			: isPut
				? say("op-confirmed")
				: opText(op);
	return el(
		"li",
		{ class: isHarmed ? "bad" : isAnswered ? "good" : "" },
		say(`op-${op.kind}`, op.node, opText(op)),
		" ",
		el("b", {}, state),
	);
}

// The logs, as wide as they will become, and the clients' requests.
export function logsOf(scene) {
	const { run, event, nodes } = scene;
	const { first } = run.viewAt(0, 0);
	const last = Math.max(...run.after.map((view) => view.last));
	const indexes = Array.from({ length: last - first + 1 }, (_, i) => first + i);
	return [
		el(
			"div",
			{ class: "roomy", role: "table", "aria-label": say("logs") },
			tableRow(
				el(
					"span",
					{ class: "log-node log-index", role: "columnheader" },
					say("logs-index"),
				),
				indexes.map((index) =>
					el("span", { class: "log-index", role: "columnheader" }, String(index)),
				),
			),
			nodes.map((node) => {
				const row = tableRow(rowHead(node), entryCells(scene, node, indexes));
				row.classList.toggle("is-down", !node.isUp);
				return row;
			}),
		),
		el("p", { class: "remark" }, say("logs-key")),
		el(
			"ul",
			{ class: "ops", "aria-label": say("clients") },
			run.ops.map((op, number) => op.call <= event && opItem(scene, op, number)),
		),
	];
}
