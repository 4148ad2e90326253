// SPDX-License-Identifier: Apache-2.0
// The texts of the lock, of a step's side, and of the earlier versions, in English and Chinese.
import { learnWords } from "../../../parts/words.js";

learnWords({
	"downloaded-broken": ["Your browser saves {name}, but it does not compile. Fix the error, and save it again before you hand it in.", "浏览器正在保存 {name}，但它无法编译。提交之前请修正错误，再保存一次。"],
	"marks-kept": ["The marks are from the last check that ran.", "各个标记来自上一次能运行的检查。"],
	"not-compiled": ["The file does not compile.", "文件无法编译。"],
	"last-check": ["{0} in the last check", "上一次检查：{0}"],
	"code-language": ["Programming language", "编程语言"],
	locked: ["The text outside the blanks is locked.", "填空以外的文本已锁定。"],
	"locked-moved": ["The text outside the blanks is locked. You now write in {marker}.", "填空以外的文本已锁定。你现在写在 {marker} 里。"],
	"to-blank": ["Go to the blank", "转到填空"],
	unlock: ["Unlock the given text", "解锁给定的文本"],
	lock: ["Lock the given text", "锁定给定的文本"],
	"outside-differs": ["The code outside the blanks differs from the given file. Only the blanks are graded.",
		"填空以外的代码与给定的文件不同。只有填空参加评分。"],
	"markers-damaged": ["A comment that begins or ends a blank is damaged. Fix it, or restore the given text: a damaged blank then becomes empty.",
		"标记填空开始或结束的注释已损坏。请修复它，或者恢复给定的文本：损坏的填空会被清空。"],
	"restore-given": ["Restore the given text", "恢复给定的文本"],
	"reset-step": ["Reset this step", "重置这一步"],
	"old-text-kept": ["Your old code is in the menu File, under “Earlier versions”.", "原来的代码在“文件”菜单的“早先的版本”里。"],
	"nothing-to-reset": ["This step has no code of yours.", "这一步还没有你的代码。"],
	"step-lost": ["The page can’t find this step in your code, so nothing has changed.", "在你的代码里找不到这一步，所以没有改动。"],
	background: ["Background", "背景"],
	undo: ["Undo", "撤销"],
	"version-steps": ["{n} of {all} steps passed", "{all} 步中已通过 {n} 步"],
	"version-parts": ["{n} of {all} parts passed", "{all} 个部分中已通过 {n} 个"],
	"version-preview": ["Preview", "预览"],
	"version-changes": ["Restoring this version removes the lines with −, and adds the lines with +. Your present code becomes a version.",
		"恢复此版本会删除带 − 的行，加入带 + 的行。现在的代码会保存为一个版本。"],
	"version-same": ["The editor has this code now.", "编辑器里现在就是这份代码。"],
	"version-restore": ["Restore this version", "恢复此版本"],
});
