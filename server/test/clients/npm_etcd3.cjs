// SPDX-License-Identifier: Apache-2.0
//
// What the npm package etcd3 sees of a server: a line for each thing looked at, its
// name, a tab, and JSON. clients_test.py compares what this writes of two servers.
//
//	node npm_etcd3.cjs DIRECTORY-OF-THE-PACKAGE PORT
"use strict";
const { Etcd3, Range } = require(process.argv[2]);
const hosts = "http://127.0.0.1:" + process.argv[3];

const same = (a, b) => JSON.stringify(a) === JSON.stringify(b);
const kv = (x) => x && [String(x.key), String(x.value), x.mod_revision, x.version];
const sleep = (ms) => new Promise((done) => setTimeout(done, ms));

function check(name, value, ...want) {
	if (want.length && !same(value, want[0])) value = ["WRONG", value];
	process.stdout.write(name + "\t" + JSON.stringify(value === undefined ? null : value) + "\n");
}

async function refused(name, fn) {
	try {
		check(name, ["NOT REFUSED", await fn()]);
	} catch (e) {
		check(name, [e.constructor.name, e.code, e.message.replace(/Lease \d+/, "Lease N")]);
	}
}

// The next so many events of a kind of an emitter; each by what picks.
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

async function keysAndValues(c) {
	check("get of nothing", await c.get("a"), null);
	check("exists not", await c.get("a").exists(), false);
	await c.put("a").value("1");
	check("put, get", await c.get("a"), "1");
	check("number", await c.get("a").number(), 1);
	check("exists", await c.get("a").exists(), true);
	check("previous", kv(await c.put("a").value("2").getPrevious()));
	check("touch", (await c.put("a").touch()).header.revision);
	check("after touch", (await c.get("a").exec()).kvs.map(kv));
	await c.put("json").value(JSON.stringify({ x: [1, 2] }));
	check("json", await c.get("json").json(), { x: [1, 2] });
	await c.put("bytes").value(Buffer.from([0, 255, 128, 10]));
	check("bytes", [...(await c.get("bytes").buffer())], [0, 255, 128, 10]);
	await c.put("empty").value("");
	check("empty", await c.get("empty"), "");
	await c.put("\u2603").value("\u00fc");
	check("utf-8", await c.get("\u2603"), "\u00fc");
	const big = "x".repeat(1000000);
	await c.put("big").value(big);
	check("big", (await c.get("big")) === big, true);
	for (let i = 0; i < 12; i++) await c.put("p/" + i).value((i * 7) % 5);
	check("prefix", await c.getAll().prefix("p/"));
	check("numbers", await c.getAll().prefix("p/").numbers());
	check("keys", await c.getAll().prefix("p/").keys());
	check("count", await c.getAll().prefix("p/").count(), 12);
	check("limit", await c.getAll().prefix("p/").limit(3).keys());
	check("all", await c.getAll().keys());
	check("in range", await c.getAll().inRange(new Range("p/2", "p/5")).strings());
	check("from", await c.getAll().inRange(Range.from("p/8")).keys());
	for (const target of ["Key", "Version", "Create", "Mod", "Value"]) {
		for (const order of ["None", "Ascend", "Descend"]) {
			check(
				"sort " + target + " " + order,
				await c.getAll().prefix("p/").sort(target, order).keys(),
			);
		}
	}
	for (const at of [3, 4, 9]) check("revision " + at, await c.getAll().revision(at).keys());
	check("serializable", await c.get("a").serializable(true), "2");
	for (const what of [
		"minModRevision",
		"maxModRevision",
		"minCreateRevision",
		"maxCreateRevision",
	]) {
		check(what, await c.getAll().prefix("p/")[what](14).keys());
	}
	check("delete", (await c.delete().key("a")).deleted, "1");
	check("delete of nothing", (await c.delete().key("a")).deleted, "0");
	check(
		"delete, previous",
		(await c.delete().inRange(new Range("p/2", "p/5")).getPrevious()).map(kv),
	);
	check("delete a prefix", (await c.delete().prefix("p/1")).deleted);
	await refused("a future revision", () => c.get("a").revision(10000));
	await refused("no lease", () => c.put("a").value("1").lease(12345));
	await refused("too large", () => c.put("a").value("x".repeat(1600000)));
	await refused("ignore lease of nothing", () => c.put("none").value("1").ignoreLease());
}

async function transactions(c) {
	await c.put("t").value("5");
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
			check(
				`if ${column} ${cmp} ${value}`,
				(await c.if("t", column, cmp, value).then(c.get("t")).else(c.get("a")).commit())
					.succeeded,
			);
		}
	}
	const r = await c
		.if("t", "Value", "==", "5")
		.and("t", "Version", "<", 9)
		.then(c.put("t").value("6"), c.get("t"), c.delete().key("u"), c.getAll().prefix("p/"))
		.commit();
	check("answers", [
		r.succeeded,
		r.responses.map((x) => [x.response, x.response_range && x.response_range.kvs.map(kv)]),
	]);
	await refused("duplicate", () =>
		c.if("t", "Value", "!=", "x").then(c.put("d").value("1"), c.put("d").value("2")).commit(),
	);
	await refused("too many", () =>
		c
			.if("t", "Value", "!=", "x")
			.then(...Array(129).fill(c.get("t")))
			.commit(),
	);
	for (let i = 0; i < 4; i++) {
		const seen = await c.stm({ isolation: i }).transact(async (tx) => {
			const n = (await tx.get("counter").number()) || 0;
			await tx.put("counter").value(n + 1);
			return n;
		});
		check("software transaction " + i, seen, i);
	}
	await c.put("counter").value(0);
	await Promise.all(
		[...Array(10)].map(() =>
			c.stm({ retries: 100 }).transact(async (tx) => {
				await tx.put("counter").value((await tx.get("counter").number()) + 1);
			}),
		),
	);
	check("software transactions", await c.get("counter").number(), 10);
}

async function leases(c) {
	const lease = c.lease(100, { autoKeepAlive: false });
	check("granted", Number(await lease.grant()) > 0, true);
	await lease.put("l/1").value("x");
	await c
		.put("l/2")
		.value("y")
		.lease(await lease.grant());
	check("attached", (await c.get("l/1").exec()).kvs[0].lease === (await lease.grant()), true);
	check("keep alive", (await lease.keepaliveOnce()).TTL, "100");
	await c.put("l/2").value("z").ignoreLease();
	check("ignore lease", (await c.get("l/2").exec()).kvs[0].lease === (await lease.grant()), true);
	const kept = events(lease, "lost", 1);
	await lease.revoke();
	check("revoked", [lease.revoked(), await c.get("l/1"), await c.get("l/2")], [true, null, null]);
	await refused("revoke again", () => lease.revoke());
	await refused("put with it", () => lease.put("l/1").value("x"));
	void kept;
	const alive = c.lease(2);
	const beat = events(alive, "keepaliveSucceeded", 2, (r) => r.TTL);
	await alive.put("l/3").value("kept");
	check("kept alive", await beat, ["2", "2"]);
	check("still there", await c.get("l/3"), "kept");
	alive.release();
	const watcher = await c.watch().key("l/3").create();
	check("expired", await events(watcher, "delete", 1, (x) => String(x.key)), ["l/3"]);
	await watcher.cancel();
	const gone = c.lease(100, { autoKeepAlive: false });
	const id = await gone.grant();
	await c.leaseClient.leaseRevoke({ ID: id });
	await refused("keep alive of what is gone", () => gone.keepaliveOnce());
}

async function watches(c) {
	let w = await c.watch().key("w/a").create();
	let seen = events(w, "put", 2, (x) => kv(x));
	await c.put("w/a").value("1");
	await c.put("w/a").value("2");
	check("puts", await seen);
	seen = events(w, "delete", 1, (x) => kv(x));
	await c.delete().key("w/a");
	check("delete", await seen);
	await w.cancel();
	w = await c.watch().prefix("w/").withPreviousKV().create();
	seen = events(w, "data", 3, (r) => r.events.map((e) => [e.type, kv(e.kv), kv(e.prev_kv)]));
	await c.put("w/b").value("1");
	await c.put("w/b").value("2");
	await c.delete().key("w/b");
	check("with previous", await seen);
	const from = String(w.lastRevision() - 3);
	await w.cancel();
	w = await c.watch().prefix("w/").startRevision(from).create();
	check(
		"from the past",
		await events(w, "data", 1, (r) => r.events.map((e) => [e.type, kv(e.kv)])),
	);
	await w.cancel();
	for (const kind of ["put", "delete"]) {
		w = await c.watch().prefix("w/").only(kind).startRevision(from).create();
		check(
			"only " + kind,
			await events(w, "data", 1, (r) => r.events.map((e) => [e.type, kv(e.kv)])),
		);
		await w.cancel();
	}
	const many = await Promise.all(
		[...Array(40)].map((_, i) =>
			c
				.watch()
				.key("w/m" + i)
				.create(),
		),
	);
	const all = Promise.all(many.map((one) => events(one, "put", 1, (x) => String(x.value))));
	await Promise.all(many.map((_, i) => c.put("w/m" + i).value(i)));
	check(
		"many",
		await all,
		many.map((_, i) => [String(i)]),
	);
	await Promise.all(many.map((one) => one.cancel()));
	const revision = (await c.get("w/m0").exec()).header.revision;
	await c.kv.compact({ revision, physical: true });
	w = c.watch().key("w/a").startRevision("2").watcher();
	const failed = events(w, "error", 1, (e) => [e.constructor.name, e.message]);
	check("compacted", await failed);
	await refused("compact again", () => c.kv.compact({ revision }));
	await refused("a compacted revision", () => c.get("a").revision(2));
}

async function locks(c) {
	const lock = c.lock("lock");
	await lock.ttl(30).acquire();
	await refused("taken", () => c.lock("lock").acquire());
	await lock.release();
	check("do", await c.lock("lock").do(() => "done"), "done");
	await lock.acquire();
	check("acquired again", typeof (await lock.leaseId()), "string");
	await lock.release();
}

async function elections(c) {
	const election = c.election("boss", 5);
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
	check("nothing is left", await c.getAll().prefix("election/").keys(), []);
}

async function namespaces(c) {
	const ns = c.namespace("ns/");
	await ns.put("a").value("inside");
	await c.put("nsx").value("outside");
	check("inside", await ns.get("a"), "inside");
	check("from outside", await c.get("ns/a"), "inside");
	check("all inside", await ns.getAll().strings(), { a: "inside" });
	check("count inside", await ns.getAll().count(), 1);
	const w = await ns.watch().prefix("").create();
	const seen = events(w, "put", 1, (x) => String(x.key));
	await c.put("ns/b").value("1");
	check("watch inside", await seen, ["b"]);
	await w.cancel();
	check(
		"txn inside",
		(await ns.if("a", "Value", "==", "inside").then(ns.put("c").value("1")).commit()).succeeded,
		true,
	);
	await ns
		.lock("l")
		.do(async () => check("lock inside", (await c.getAll().prefix("ns/l").keys()).length, 1));
	check("delete inside", (await ns.delete().all()).deleted, "3");
	check("outside is left", await c.get("nsx"), "outside");
}

async function cluster(c) {
	const list = await c.cluster.memberList({});
	check(
		"members",
		list.members.map((m) => [
			m.name,
			m.peerURLs,
			m.clientURLs.length,
			m.ID === list.header.member_id,
		]),
	);
	const status = await c.maintenance.status({});
	check("status", [
		status.version,
		Number(status.dbSize) > 0,
		status.leader === list.header.member_id,
	]);
	check("alarms", (await c.maintenance.alarm({ action: 0, memberID: 0, alarm: 0 })).alarms, []);
	check("defragment", Object.keys(await c.maintenance.defragment({})));
	check("hash", (await c.maintenance.hash({})).hash > 0, true);
	await refused("remove nobody", () => c.cluster.memberRemove({ ID: 5 }));
	await refused("add nothing", () => c.cluster.memberAdd({ peerURLs: [] }));
	const stream = await c.maintenance.snapshot({});
	let size = 0;
	let remaining = "";
	for await (const part of stream) {
		size += part.blob.length;
		remaining = part.remaining_bytes;
	}
	check("snapshot", [size % 512, size > 10000, remaining], [32, true, "0"]);
}

async function users(c) {
	await refused("enable without root", () => c.auth.authEnable({}));
	const root = await c.user("root").create("r");
	const u = await c.user("u").create("p");
	await refused("user again", () => c.user("u").create("p"));
	await c.role("root").create();
	const role = await c.role("reader").create();
	await refused("role again", () => c.role("reader").create());
	await root.addRole("root");
	await u.addRole(role);
	await role.grant({ permission: "Read", range: Range.prefix("r/") });
	await role.grant({ permission: "Readwrite", key: "rw" });
	await role.grant([{ permission: "Write", range: new Range("x", "y") }]);
	check(
		"permissions",
		(await role.permissions()).map((p) => [
			p.permission,
			String(p.range.start),
			String(p.range.end),
		]),
	);
	check(
		"users",
		(await c.getUsers()).map((x) => x.name),
		["root", "u"],
	);
	check(
		"roles",
		(await c.getRoles()).map((x) => x.name),
		["reader", "root"],
	);
	check(
		"roles of u",
		(await u.roles()).map((x) => x.name),
		["reader"],
	);
	await c.put("r/1").value("readable");
	await c.put("s").value("secret");
	await c.auth.authEnable({});
	await refused("without a token", () => c.get("s"));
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
	check("after auth", await c.get("s"), "secret");
	await c.user("u").delete();
	await c.role("reader").delete();
	check(
		"users left",
		(await c.getUsers()).map((x) => x.name),
		["root"],
	);
}

async function main() {
	const c = new Etcd3({ hosts });
	for (const part of [
		keysAndValues,
		transactions,
		leases,
		watches,
		locks,
		elections,
		namespaces,
		cluster,
		users,
	]) {
		await part(c);
	}
	c.close();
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
