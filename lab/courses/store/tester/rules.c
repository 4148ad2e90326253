/* SPDX-License-Identifier: Apache-2.0 */
#include "rules.h"

const struct rule STORE_1[] = {{"Store 1",
	{"A PUT takes place if and only if its version matches the key's. The version then increases by one.",
		"当且仅当 PUT 的版本等于该键的版本时，PUT 才生效；随后版本加一。"}}};

const struct rule STORE_2[] = {
	{"Store 2", {"A GET returns the value of the last successful PUT, and changes nothing.",
			    "GET 返回最后一次成功的 PUT 写入的值，且不改变任何状态。"}}};

const struct rule STORE_3[] = {
	{"Store 3", {"The same requests in the same order produce the same replies on all servers.",
			    "相同顺序的相同请求，在所有服务器上得到相同的应答。"}}};

const struct rule CLERK_1[] = {{"Clerk 1",
	{"A clerk reports WRONG_VERSION only if no call for this request can have succeeded. Otherwise it reports MAYBE.",
		"只有该请求的任何一次调用都不可能生效时，clerk 才返回 WRONG_VERSION，否则返回 MAYBE。"}}};

const struct rule CLERK_2[] = {
	{"Clerk 2", {"A client receives the reply that a server sent for this request.",
			    "客户端收到的必须是服务器对这个请求的应答。"}}};

const struct rule CLERK_3[] = {{"Clerk 3",
	{"A clerk retries until it gets a reply.", "clerk 会一直重试，直到得到应答。"}}};

const struct rule LOCK_1[] = {
	{"Lock 1", {"One client has the lock at a time.", "同一时刻只有一个客户端持有锁。"}}};

const struct rule LOCK_2[] = {{"Lock 2",
	{"A client that asks for a free lock gets it.", "锁空闲时，请求它的客户端能得到它。"}}};

const struct rule RSM_1[] = {
	{"Rsm 1", {"The state machine executes each committed request once, in log order.",
			  "状态机按日志顺序执行已提交的请求，每个恰好一次。"}}};

const struct rule RSM_2[] = {{"Rsm 2",
	{"A caller gets the result of its own request, after this server has executed it.",
		"本服务器执行请求之后，调用者才得到应答，而且是它自己那个请求的结果。"}}};

const struct rule RSM_3[] = {
	{"Rsm 3", {"If another entry replaces a caller's entry, the caller is refused.",
			  "如果调用者的日志条目被其他条目取代，就拒绝该调用者。"}}};

const struct rule RSM_4[] = {{"Rsm 4", {"Each caller is answered or refused exactly once.",
					       "每个调用者恰好得到一次应答或拒绝。"}}};

const struct rule SNAPSHOT_1[] = {{"Snapshot 1",
	{"A restored state machine has the same state as when the snapshot was taken.",
		"恢复后的状态机与创建快照时完全相同。"}}};

const struct rule SNAPSHOT_2[] = {
	{"Snapshot 2", {"A snapshot is made when the log gets too long, and only then.",
			       "当且仅当日志过长时才创建快照。"}}};

const struct rule SHARD_1[] = {{"Shard 1",
	{"Only one group serves a shard at a time, and it has all earlier writes to that shard.",
		"同一时刻只有一个组服务某个分片，且拥有此前在其他组写入的全部内容。"}}};

const struct rule SHARD_2[] = {{"Shard 2",
	{"A shard is served as soon as its move ends. Shards that don't move are always served.",
		"分片迁移结束后立即恢复服务；不迁移的分片始终可用。"}}};

const struct rule CONTROLLER_1[] = {{"Controller 1",
	{"Every change of configuration that starts is finished, if necessary by the next controller.",
		"已经开始的配置变更必须完成，必要时由下一个控制器完成。"}}};
