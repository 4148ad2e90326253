// SPDX-License-Identifier: Apache-2.0
//
// Uses a server through the npm package etcd3. Each check prints a line: its name, a tab, and its
// result as JSON. clients_test.py compares these lines between two servers.
//
//	node npm_etcd3.cjs DIRECTORY-OF-THE-PACKAGE PORT
"use strict";
const { Etcd3, Range } = require(process.argv[2]);
const hosts = "http://127.0.0.1:" + process.argv[3];

const same = (a, b) => JSON.stringify(a) === JSON.stringify(b);
const names = (items) => items.map((item) => item.name);
const sleep = (ms) => new Promise((done) => setTimeout(done, ms));

// The fields of a key-value pair that are equal on all servers.
function kv(pair) {
	if (!pair) return null;
	return [String(pair.key), String(pair.value), pair.mod_revision, pair.version];
}

// The third argument, if there is one, is the expected value. It may be undefined.
function check(name, value, ...want) {
	const isWrong = want.length > 0 && !same(value, want[0]);
	const result = isWrong ? ["WRONG", value] : value;
	process.stdout.write(name + "\t" + JSON.stringify(result ?? null) + "\n");
}

async function refused(name, fn) {
	try {
		check(name, ["NOT REFUSED", await fn()]);
	} catch (e) {
		check(name, [e.constructor.name, e.code, e.message.replace(/Lease \d+/, "Lease N")]);
	}
}

// Collects the next `count` events of one kind, each converted by pick().
function events(emitter, kind, count, pick = (x) => x) {
	return new Promise((done) => {
		const seen = [];
		const take = (...args) => {
			seen.push(pick(...args));
			if (seen.length === count) {
				emitter.off(kind, take);
				done(seen);
			}
		};
		emitter.on(kind, take);
	});
}

async function keysAndValues(client) {
	check("get of nothing", await client.get("a"), null);
	check("exists not", await client.get("a").exists(), false);
	await client.put("a").value("1");
	check("put, get", await client.get("a"), "1");
	check("number", await client.get("a").number(), 1);
	check("exists", await client.get("a").exists(), true);
	check("previous", kv(await client.put("a").value("2").getPrevious()));
	check("touch", (await client.put("a").touch()).header.revision);
	check("after touch", (await client.get("a").exec()).kvs.map(kv));

	await client.put("json").value(JSON.stringify({ x: [1, 2] }));
	check("json", await client.get("json").json(), { x: [1, 2] });
	await client.put("bytes").value(Buffer.from([0, 255, 128, 10]));
	check("bytes", [...(await client.get("bytes").buffer())], [0, 255, 128, 10]);
	await client.put("empty").value("");
	check("empty", await client.get("empty"), "");
	await client.put("\u2603").value("\u00fc");
	check("utf-8", await client.get("\u2603"), "\u00fc");

	const big = "x".repeat(1000000);
	await client.put("big").value(big);
	check("big", (await client.get("big")) === big, true);
}

async function ranges(client) {
	for (let i = 0; i < 12; i++) await client.put("p/" + i).value((i * 7) % 5);
	check("prefix", await client.getAll().prefix("p/"));
	check("numbers", await client.getAll().prefix("p/").numbers());
	check("keys", await client.getAll().prefix("p/").keys());
	check("count", await client.getAll().prefix("p/").count(), 12);
	check("limit", await client.getAll().prefix("p/").limit(3).keys());
	check("all", await client.getAll().keys());
	check("in range", await client.getAll().inRange(new Range("p/2", "p/5")).strings());
	check("from", await client.getAll().inRange(Range.from("p/8")).keys());

	for (const target of ["Key", "Version", "Create", "Mod", "Value"]) {
		for (const order of ["None", "Ascend", "Descend"]) {
			const keys = await client.getAll().prefix("p/").sort(target, order).keys();
			check(`sort ${target} ${order}`, keys);
		}
	}

	for (const at of [3, 4, 9]) check("revision " + at, await client.getAll().revision(at).keys());
	check("serializable", await client.get("a").serializable(true), "2");

	const filters = ["minModRevision", "maxModRevision", "minCreateRevision", "maxCreateRevision"];
	for (const filter of filters) {
		const query = client.getAll().prefix("p/");
		check(filter, await query[filter](14).keys());
	}
}

async function deletions(client) {
	check("delete", (await client.delete().key("a")).deleted, "1");
	check("delete of nothing", (await client.delete().key("a")).deleted, "0");
	const previous = await client.delete().inRange(new Range("p/2", "p/5")).getPrevious();
	check("delete, previous", previous.map(kv));
	check("delete a prefix", (await client.delete().prefix("p/1")).deleted);
}

async function badRequests(client) {
	await refused("a future revision", () => client.get("a").revision(10000));
	await refused("no lease", () => client.put("a").value("1").lease(12345));
	await refused("too large", () => client.put("a").value("x".repeat(1600000)));
	await refused("ignore lease of nothing", () => client.put("none").value("1").ignoreLease());
}

async function transactions(client) {
	await client.put("t").value("5");
	for (const [column, value] of [
		["Value", "5"],
		["Value", "6"],
		["Version", 1],
		["Version", 0],
		["Mod", 5],
		["Create", 5],
		["Lease", 0],
	]) {
		for (const cmp of ["==", "!=", "<", ">"]) {
			const txn = client
				.if("t", column, cmp, value)
				.then(client.get("t"))
				.else(client.get("a"));
			const { succeeded } = await txn.commit();
			check(`if ${column} ${cmp} ${value}`, succeeded);
		}
	}

	const result = await client
		.if("t", "Value", "==", "5")
		.and("t", "Version", "<", 9)
		.then(
			client.put("t").value("6"),
			client.get("t"),
			client.delete().key("u"),
			client.getAll().prefix("p/"),
		)
		.commit();
	const answers = result.responses.map((each) => [
		each.response,
		each.response_range?.kvs.map(kv),
	]);
	check("answers", [result.succeeded, answers]);

	function commit(operations) {
		const alwaysTrue = client.if("t", "Value", "!=", "x");
		return alwaysTrue.then(...operations).commit();
	}
	await refused("duplicate", () =>
		commit([client.put("d").value("1"), client.put("d").value("2")]),
	);
	await refused("too many", () => commit(Array(129).fill(client.get("t"))));
}

// Returns the previous value of the counter.
async function increment(tx) {
	const count = (await tx.get("counter").number()) || 0;
	await tx.put("counter").value(count + 1);
	return count;
}

async function softwareTransactions(client) {
	for (let i = 0; i < 4; i++) {
		const seen = await client.stm({ isolation: i }).transact(increment);
		check("software transaction " + i, seen, i);
	}

	await client.put("counter").value(0);
	const racing = Array.from({ length: 10 }, () =>
		client.stm({ retries: 100 }).transact(increment),
	);
	await Promise.all(racing);
	check("software transactions", await client.get("counter").number(), 10);
}

async function leaseOf(client, key) {
	const { kvs } = await client.get(key).exec();
	return kvs[0].lease;
}

async function leases(client) {
	const lease = client.lease(100, { autoKeepAlive: false });
	const leaseId = await lease.grant();
	check("granted", Number(leaseId) > 0, true);
	await lease.put("l/1").value("x");
	await client.put("l/2").value("y").lease(leaseId);
	check("attached", (await leaseOf(client, "l/1")) === leaseId, true);
	check("keep alive", (await lease.keepaliveOnce()).TTL, "100");
	await client.put("l/2").value("z").ignoreLease();
	check("ignore lease", (await leaseOf(client, "l/2")) === leaseId, true);

	await lease.revoke();
	check(
		"revoked",
		[lease.revoked(), await client.get("l/1"), await client.get("l/2")],
		[true, null, null],
	);
	await refused("revoke again", () => lease.revoke());
	await refused("put with it", () => lease.put("l/1").value("x"));

	const alive = client.lease(2);
	const beat = events(alive, "keepaliveSucceeded", 2, (r) => r.TTL);
	await alive.put("l/3").value("kept");
	check("kept alive", await beat, ["2", "2"]);
	check("still there", await client.get("l/3"), "kept");

	alive.release();
	const watcher = await client.watch().key("l/3").create();
	check("expired", await events(watcher, "delete", 1, (x) => String(x.key)), ["l/3"]);
	await watcher.cancel();

	const gone = client.lease(100, { autoKeepAlive: false });
	const id = await gone.grant();
	await client.leaseClient.leaseRevoke({ ID: id });
	await refused("keep alive of what is gone", () => gone.keepaliveOnce());
}

async function watches(client) {
	let watcher = await client.watch().key("w/a").create();
	let seen = events(watcher, "put", 2, kv);
	await client.put("w/a").value("1");
	await client.put("w/a").value("2");
	check("puts", await seen);
	seen = events(watcher, "delete", 1, kv);
	await client.delete().key("w/a");
	check("delete", await seen);
	await watcher.cancel();

	watcher = await client.watch().prefix("w/").withPreviousKV().create();
	const withPrevious = (event) => [event.type, kv(event.kv), kv(event.prev_kv)];
	seen = events(watcher, "data", 3, (response) => response.events.map(withPrevious));
	await client.put("w/b").value("1");
	await client.put("w/b").value("2");
	await client.delete().key("w/b");
	check("with previous", await seen);
	const from = String(watcher.lastRevision() - 3);
	await watcher.cancel();

	const changes = (response) => response.events.map((event) => [event.type, kv(event.kv)]);
	watcher = await client.watch().prefix("w/").startRevision(from).create();
	check("from the past", await events(watcher, "data", 1, changes));
	await watcher.cancel();

	for (const kind of ["put", "delete"]) {
		watcher = await client.watch().prefix("w/").only(kind).startRevision(from).create();
		check("only " + kind, await events(watcher, "data", 1, changes));
		await watcher.cancel();
	}
}

async function manyWatches(client) {
	const keys = Array.from({ length: 40 }, (_, i) => `w/m${i}`);
	const many = await Promise.all(keys.map((key) => client.watch().key(key).create()));
	const all = Promise.all(many.map((one) => events(one, "put", 1, (x) => String(x.value))));
	await Promise.all(keys.map((key, i) => client.put(key).value(i)));

	const expected = keys.map((_, i) => [String(i)]);
	check("many", await all, expected);
	await Promise.all(many.map((one) => one.cancel()));
}

async function compaction(client) {
	const revision = (await client.get("w/m0").exec()).header.revision;
	await client.kv.compact({ revision, physical: true });
	const watcher = client.watch().key("w/a").startRevision("2").watcher();
	const failed = events(watcher, "error", 1, (error) => [error.constructor.name, error.message]);
	check("compacted", await failed);
	await refused("compact again", () => client.kv.compact({ revision }));
	await refused("a compacted revision", () => client.get("a").revision(2));
}

async function locks(client) {
	const lock = client.lock("lock");
	await lock.ttl(30).acquire();
	await refused("taken", () => client.lock("lock").acquire());
	await lock.release();
	check("do", await client.lock("lock").do(() => "done"), "done");
	await lock.acquire();
	check("acquired again", typeof (await lock.leaseId()), "string");
	await lock.release();
}

async function elections(client) {
	const election = client.election("boss", 5);
	check("nobody", await election.leader(), undefined);
	const observer = await election.observe();
	const first = election.campaign("first");
	await first.wait();
	check("leader", await election.leader(), "first");
	await first.proclaim("second");
	check("proclaimed", await election.leader(), "second");

	const second = election.campaign("third");
	const elected = second.wait();
	await sleep(200);
	check("still", await election.leader(), "second");

	await first.resign();
	await elected;
	check("after resigning", await election.leader(), "third");
	while (observer.leader() !== "third") await sleep(20);
	check("observed", observer.leader(), "third");

	await second.resign();
	await observer.cancel();
	check("nobody again", await election.leader(), undefined);
	check("nothing is left", await client.getAll().prefix("election/").keys(), []);
}

async function namespaces(client) {
	const ns = client.namespace("ns/");
	await ns.put("a").value("inside");
	await client.put("nsx").value("outside");
	check("inside", await ns.get("a"), "inside");
	check("from outside", await client.get("ns/a"), "inside");
	check("all inside", await ns.getAll().strings(), { a: "inside" });
	check("count inside", await ns.getAll().count(), 1);

	const watcher = await ns.watch().prefix("").create();
	const seen = events(watcher, "put", 1, (x) => String(x.key));
	await client.put("ns/b").value("1");
	check("watch inside", await seen, ["b"]);
	await watcher.cancel();

	const txn = await ns.if("a", "Value", "==", "inside").then(ns.put("c").value("1")).commit();
	check("txn inside", txn.succeeded, true);
	await ns.lock("l").do(async () => {
		const keys = await client.getAll().prefix("ns/l").keys();
		check("lock inside", keys.length, 1);
	});
	check("delete inside", (await ns.delete().all()).deleted, "3");
	check("outside is left", await client.get("nsx"), "outside");
}

async function cluster(client) {
	const list = await client.cluster.memberList({});
	const ownId = list.header.member_id;
	const members = list.members.map(({ name, peerURLs, clientURLs, ID }) => {
		return [name, peerURLs, clientURLs.length, ID === ownId];
	});
	check("members", members);

	const status = await client.maintenance.status({});
	check("status", [status.version, Number(status.dbSize) > 0, status.leader === ownId]);
	check(
		"alarms",
		(await client.maintenance.alarm({ action: 0, memberID: 0, alarm: 0 })).alarms,
		[],
	);
	check("defragment", Object.keys(await client.maintenance.defragment({})));
	check("hash", (await client.maintenance.hash({})).hash > 0, true);

	await refused("remove nobody", () => client.cluster.memberRemove({ ID: 5 }));
	await refused("add nothing", () => client.cluster.memberAdd({ peerURLs: [] }));

	const stream = await client.maintenance.snapshot({});
	let size = 0;
	let remaining = "";
	for await (const part of stream) {
		size += part.blob.length;
		remaining = part.remaining_bytes;
	}
	check("snapshot", [size % 512, size > 10000, remaining], [32, true, "0"]);
}

async function users(client) {
	await refused("enable without root", () => client.auth.authEnable({}));
	const root = await client.user("root").create("r");
	const u = await client.user("u").create("p");
	await refused("user again", () => client.user("u").create("p"));
	await client.role("root").create();
	const role = await client.role("reader").create();
	await refused("role again", () => client.role("reader").create());
	await root.addRole("root");
	await u.addRole(role);
	await role.grant({ permission: "Read", range: Range.prefix("r/") });
	await role.grant({ permission: "Readwrite", key: "rw" });
	await role.grant([{ permission: "Write", range: new Range("x", "y") }]);

	const granted = (await role.permissions()).map(({ permission, range }) => {
		return [permission, String(range.start), String(range.end)];
	});
	check("permissions", granted);
	check("users", names(await client.getUsers()), ["root", "u"]);
	check("roles", names(await client.getRoles()), ["reader", "root"]);
	check("roles of u", names(await u.roles()), ["reader"]);
}

async function permissions(client) {
	await client.put("r/1").value("readable");
	await client.put("s").value("secret");
	await client.auth.authEnable({});
	await refused("without a token", () => client.get("s"));
	const options = (username, password) => ({ hosts, auth: { username, password } });
	const bad = new Etcd3(options("u", "wrong"));
	await refused("wrong password", () => bad.get("s"));
	bad.close();

	const user = new Etcd3(options("u", "p"));
	const admin = new Etcd3(options("root", "r"));
	check("reads", await user.get("r/1"), "readable");
	check("reads a prefix", await user.getAll().prefix("r/").keys(), ["r/1"]);
	await refused("reads a secret", () => user.get("s"));
	await refused("writes what it reads", () => user.put("r/1").value("1"));
	await user.put("rw").value("mine");
	check("reads and writes", await user.get("rw"), "mine");
	await user.put("xx").value("1");
	await refused("reads what it writes", () => user.get("xx"));
	await refused("txn with a secret", () =>
		user.if("rw", "Value", "==", "mine").then(user.get("s")).commit(),
	);
	await refused("adds a user", () => user.user("v").create("p"));

	check("admin reads", await admin.get("s"), "secret");
	await admin.role("reader").revoke({ permission: "Read", range: Range.prefix("r/") });
	await refused("reads no more", () => user.get("r/1"));
	await admin.user("u").setPassword("new");
	const again = new Etcd3(options("u", "new"));
	check("new password", await again.get("rw"), "mine");
	await admin.user("u").removeRole("reader");
	await refused("has no role", () => again.get("rw"));

	await admin.auth.authDisable({});
	for (const x of [user, admin, again]) x.close();
	check("after auth", await client.get("s"), "secret");
	await client.user("u").delete();
	await client.role("reader").delete();
	check("users left", names(await client.getUsers()), ["root"]);
}

// Each part builds on the keys and users that the earlier ones leave.
const PARTS = [
	keysAndValues,
	ranges,
	deletions,
	badRequests,
	transactions,
	softwareTransactions,
	leases,
	watches,
	manyWatches,
	compaction,
	locks,
	elections,
	namespaces,
	cluster,
	users,
	permissions,
];

async function main() {
	const client = new Etcd3({ hosts });
	for (const part of PARTS) await part(client);
	client.close();
	check("end", 0);
	process.exit(0);
}

process.on("unhandledRejection", (e) => {
	process.stderr.write("unhandled: " + e.stack + "\n");
	process.exit(1);
});
main().catch((e) => {
	process.stderr.write(e.stack + "\n");
	process.exit(1);
});
