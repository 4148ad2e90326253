// @ts-check
// SPDX-License-Identifier: Apache-2.0
// The texts that differ for a course in Python, in English and Chinese.
import { learnWords } from "../../../parts/words.js";

const WORDS = {
	"python-loading": ["You can write already. Python is loading: {percent} %", "现在就可以写。正在加载 Python：{percent} %"],
	"python-starting": ["Python is starting ...", "Python 正在启动……"],
	"python-waiting": ["The check starts when Python has loaded ({percent} %)", "Python 就绪后立即检查（{percent} %）"],
	"python-checking": ["Testing ...", "正在测试……"],
	"python-in-this-page": ["Check runs a quick sample of seeds and cases. Full check runs all that the grader runs, and takes minutes.",
		"“检查”只抽取部分种子和用例，很快就能完成。“完整检查”运行的内容与评分时相同，需要几分钟。"],
	"python-on-file-text": ["{file} has all your work. In a handout of this course, it also runs as three real servers.",
		"{file} 包含你的全部作业。在本课程的学生版中，它还可以作为三台真正的服务器运行。"],
};
learnWords(WORDS);

/** @param {string} name A key of site_words.js. @returns {string} The key to use for Python. */
export const inPython = (name) => (`python-${name}` in WORDS ? `python-${name}` : name);
