// SPDX-License-Identifier: Apache-2.0
// The way to the questions that the playground asks: predict, then watch.
import { learnWords } from "../../parts/words.js";

export const QUESTIONS = "#ask"; // an address within the playground

learnWords({
	"to-questions": ["Quiz", "题目"],
	"on-questions": ["Predict, then watch", "先预测，再观看"],
	"on-questions-text": ["The nodes stop at a moment that decides something. Can you say what they will do?", "节点停在一个关键时刻。你能说出它们接下来会做什么吗？"],
});

// The questions run on the finished raft.c. The student's text may not compile, so the playground gets the empty blanks.
export function openQuestions(page) {
	page.play(QUESTIONS, page.course.files[page.workspace.names[0]]);
}
