/* SPDX-License-Identifier: Apache-2.0 */
#include "specification.h"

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
	{"A clerk reports WRONG_VERSION only if no call for this request can have succeeded. Otherwise it reports MAYBE. It passes OK on.",
		"只有该请求的任何一次调用都不可能生效时，clerk 才返回 WRONG_VERSION，否则返回 MAYBE。OK 要原样转交。"}}};

const struct rule CLERK_2[] = {
	{"Clerk 2", {"A client receives the reply that a server sent for this request.",
			    "客户端收到的必须是服务器对这个请求的应答。"}}};

const struct rule CLERK_3[] = {{"Clerk 3",
	{"A clerk keeps trying each server until one replies with something other than WRONG_LEADER, and passes only that reply on.",
		"clerk 会不断尝试每个服务器，直到某个服务器给出 WRONG_LEADER 以外的应答，并且只转交这个应答。"}}};

const struct rule CLERK_4[] = {
	{"Clerk 4", {"A clerk passes on whole requests and whole replies, with their `data`.",
			    "clerk 转交完整的请求和完整的应答，包括其中的 `data`。"}}};

const struct rule CLERK_5[] = {{"Clerk 5",
	{"A shard clerk retries until the group that serves the key has replied, and passes only that reply on. The latest configuration names this group.",
		"分片 clerk 会一直重试，直到负责该键的组给出应答，并且只转交这个应答。最新的配置指明了这个组。"}}};

const struct rule DONE_2[] = {{"Done 2", {"The ..._make() and ..._free() functions send nothing.",
						 "..._make() 和 ..._free() 函数不发送任何请求。"}}};

const struct rule DONE_1[] = {{"Done 1",
	{"Your code reports the end of each task once, and then sends nothing more for it.",
		"每项任务只报告一次结束，此后不再为它发送任何请求。"}}};

const struct rule LOCK_1[] = {
	{"Lock 1", {"One client has the lock at a time.", "同一时刻只有一个客户端持有锁。"}}};

const struct rule LOCK_2[] = {{"Lock 2",
	{"A client that asks for a free lock gets it.", "锁空闲时，请求它的客户端能得到它。"}}};

const struct rule LOCK_3[] = {
	{"Lock 3", {"A lock is stored at its own key, and makes one request at a time.",
			   "锁保存在它自己的键中，且一次只发出一个请求。"}}};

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

const struct rule RSM_5[] = {{"Rsm 5",
	{"When a leader's term has ended, its waiting callers are refused within a second.",
		"领导者的任期结束后，一秒之内拒绝仍在等待的调用者。"}}};

const struct rule SNAPSHOT_1[] = {{"Snapshot 1",
	{"A restored state machine has the same state as when the snapshot was taken.",
		"恢复后的状态机与创建快照时完全相同。"}}};

const struct rule SNAPSHOT_2[] = {{"Snapshot 2",
	{"A snapshot is made when the log gets too long, and never if the log has no limit.",
		"日志过长时创建快照；日志没有上限时不创建快照。"}}};

const struct rule SHARD_1[] = {{"Shard 1",
	{"Only one group serves a shard at a time, and it has all earlier writes to that shard.",
		"同一时刻只有一个组服务某个分片，且拥有此前在其他组写入的全部内容。"}}};

const struct rule SHARD_2[] = {{"Shard 2",
	{"A shard is served as soon as its move ends. Shards that don't move are always served.",
		"分片迁移结束后立即恢复服务；不迁移的分片始终可用。"}}};

const struct rule SHARD_3[] = {{"Shard 3",
	{"A request is LATE if the group knows a higher num for its shard. A request with a new num succeeds.",
		"如果组已知该分片有更大的 num，就应答 LATE；带有新 num 的请求会成功。"}}};

const struct rule SHARD_4[] = {{"Shard 4",
	{"After a move, a group's snapshot has only the keys of its own shards, so the same keys need no more space.",
		"迁移之后，组的快照只包含它自己的分片的键，因此同样的键不会占用更多空间。"}}};

const struct rule CONTROLLER_2[] = {
	{"Controller 2", {"Configurations are posted in order, and there is only one for each num.",
				 "配置按顺序发布，每个 num 只有一个配置。"}}};

const struct rule CONTROLLER_3[] = {{"Controller 3",
	{"A shard is frozen in its old group, installed in its new group, and deleted in its old group. Then the configuration is posted.",
		"分片先在旧组冻结，再在新组安装，然后在旧组删除；之后才发布配置。"}}};

const struct rule CONTROLLER_1[] = {{"Controller 1",
	{"Every change of configuration that starts is finished, if necessary by the next controller.",
		"已经开始的配置变更必须完成，必要时由下一个控制器完成。"}}};
