// SPDX-License-Identifier: Apache-2.0
// The texts of sharing.js and shared_view.js, in English and Chinese.
import { learnWords } from "../../../parts/words.js";

learnWords({
	"share": ["Share", "分享"],
	"share-title": ["Share your code", "分享你的代码"],
	"share-with-run": ["The link opens your blanks at this step, and this run of your nodes at this moment.", "此链接会打开你填的空、当前步骤，以及节点的这次运行的此刻。"],
	"share-code": ["The link opens your code at this step.", "此链接会打开你的代码和当前步骤。"],
	"share-readable": ["The code is in the link itself: everyone who has the link can read it. Follow your course’s rules.", "代码就在链接里：任何拿到链接的人都能读到。请遵守课程的规定。"],
	"share-link": ["Link", "链接"],
	"share-copy": ["Copy the link", "复制链接"],
	"share-no-run": ["The link has no run, because your nodes are not running this text yet.", "链接中没有运行，因为你的节点还没有运行这份代码。"],
	"share-long-run": ["The link has no run, because this run is longer than {0} ticks.", "链接中没有运行，因为这次运行超过了 {0} 个时刻。"],
	"share-outside": ["Your changes outside the steps are not in the link, so its code may behave differently. To share them, save a file.", "你在步骤之外的改动不在链接中，因此链接里的代码可能表现不同。要分享这些改动，请保存为文件。"],
	"share-lent": ["Replication Step1 is empty. The reader’s nodes borrow its solution, so their run differs once there is a leader.", "Replication Step1 还是空的。读者的节点会借用它的参考答案，因此选出领导者之后运行会不同。"],
	"share-local": ["This page is served by your own computer, so the link works only here.", "此页面由你自己的计算机提供，因此链接只在本机有效。"],
	"share-too-long": ["Your code does not fit into a link, which may have {0} characters. Save it as a file, and send the file.", "你的代码放不进链接（链接最多 {0} 个字符）。请保存为文件，再发送该文件。"],
	"share-lost-step": ["The page can’t find one of your steps: its comments or its function have been changed. Save your code as a file, and send the file.", "页面找不到你的某个步骤：它的注释或函数被改动了。请把代码保存为文件，再发送该文件。"],

	"shared-name": ["shared code", "分享的代码"],
	"shared-title": ["Somebody’s shared code.", "这是别人分享的代码。"],
	"shared-about": ["Your own work is unchanged. Edits here are not saved.", "你自己的代码没有改变。这里的修改不会被保存。"],
	"shared-back": ["Back to my work", "回到我的代码"],
	"shared-copy": ["Copy into my work", "复制到我的代码"],
	"shared-copied": ["The shared code is now your work. Your old text is under File, Earlier versions.", "分享的代码现在成了你的代码。原来的内容在“文件”菜单的“早先的版本”中。"],
	"shared-not-copied": ["Nothing was copied, because this browser can’t store your old text as a version. Save the shared code as a file instead.", "没有复制，因为此浏览器无法把你原来的内容存为一个版本。请改为把分享的代码保存为文件。"],
	"shared-no-play": ["Shared code runs only in the five nodes and in a check. To use it in the playground, copy it into your work.", "分享的代码只在五个节点和检查中运行。要在演练场中使用它，请先复制到你的代码。"],
	"shared-failed": ["This link can’t be opened", "无法打开此链接"],
	"shared-damaged": ["The link is damaged or cut off. Copy all of it into the address bar, or ask for it again.", "链接已损坏或被截断。请把完整的链接复制到地址栏，或请对方重新发送。"],
	"shared-too-large": ["The link contains more than this page accepts. Ask for the code as a file.", "链接的内容超出了此页面的限制。请让对方以文件形式发送代码。"],
	"shared-newer": ["The link is from a newer version of this page. Reload the page, or ask for the code as a file.", "此链接来自此页面的较新版本。请重新加载页面，或让对方以文件形式发送代码。"],
	"shared-other-steps": ["The link is for a course or for steps that this site does not have.", "此链接属于本站没有的课程或步骤。"],
	"shared-unchanged": ["Your own work is unchanged.", "你自己的代码没有改变。"],
});
