# SPDX-License-Identifier: Apache-2.0
#
# The benchmarks of the servers and of libraft. Documentation/speed.md has their results.

# --- Programs -------------------------------------------------------------------------------------

LOAD_O      := $(call objects,$(call files,server/test/bench/%.c,%/limit_main.c))
LOAD_BASE_O := $(addprefix $(OBJ)/server/base/,util.o arena.o json_text.o base64.o)
TEXT_O      := $(call objects,$(TEXT_C))

$(LOAD_O): | $(PROTO_H)

# The load generator.
$(B)/load: $(LOAD_O) $(LOAD_BASE_O) $(TEXT_O) $(PROTO_O)
	$(LINK) -o $@ $^ -lnghttp2 -ljansson -lprotobuf-c -lcrypto

# A server that only syncs. It shows the limit of the disk and the network.
$(B)/limit: $(OBJ)/server/test/bench/limit_main.o $(OBJ)/server/base/util.o $(TEXT_O)
	$(LINK) -o $@ $^ -lnghttp2

$(B)/raft_bench: $(OBJ)/raft/test/raft_bench.o $(B)/libraft.o
	$(LINK) -o $@ $^

$(B)/raft_growth: $(OBJ)/raft/test/growth_bench.o $(B)/libraft.o
	$(LINK) -o $@ $^

# --- Commands -------------------------------------------------------------------------------------

.PHONY: bench-server bench-cluster bench-kubernetes bench-growth bench-groups bench-raft

BENCH_PROGRAMS = --etcd $(OPTIMISED)/etcd --load $(B)/load
BENCH_OPTIONS  = $(call option,rounds,$(ROUNDS)) $(call option,real,$(REAL)) $(BENCH)

## Measure speed

### bench-server: bin/etcd beside a real etcd and a server that only syncs
###               [BENCH="NAME..." ROUNDS=n REAL=/usr/bin/etcd]
bench-server: $(OPTIMISED)/etcd $(B)/load $(B)/limit
	@python3 -B server/test/bench/bench_server.py $(BENCH_PROGRAMS) --limit $(B)/limit \
		--json $(B)/server_bench.json $(BENCH_OPTIONS)

### bench-cluster: three members beside three of a real etcd
###                [BENCH="NAME..." ROUNDS=n REAL=/usr/bin/etcd]
bench-cluster: $(OPTIMISED)/etcd $(B)/load
	@python3 -B -m server.test.bench.bench_cluster $(BENCH_PROGRAMS) \
		--json $(B)/cluster_bench.json $(BENCH_OPTIONS)

### bench-kubernetes: bin/etcd beside a real etcd: lists, watchers, leases,
###                   compaction [BENCH= ROUNDS= REAL=/usr/bin/etcd]
bench-kubernetes: $(OPTIMISED)/etcd $(B)/load
	@python3 -B -m server.test.bench.bench_kubernetes $(BENCH_PROGRAMS) \
		--json $(B)/kubernetes_bench.json $(BENCH_OPTIONS)

### bench-growth: the cost of each method of the API and each queue of
###               libraft, at n and at 10 n [BENCH="WORD..."]
bench-growth: $(OPTIMISED)/etcd $(B)/load $(B)/raft_growth
	@python3 -B -m server.test.bench.bench_growth $(BENCH_PROGRAMS) \
		--raft $(B)/raft_growth $(BENCH)

### bench-groups: what 1, 100 and 10,000 Raft groups cost three nodes of
###               bin/raftstore [RANGES="N..." ROUNDS=n]
bench-groups: $(BIN)/raftstore $(B)/load
	@python3 -B -m server.test.bench.bench_groups --raftstore $< --load $(B)/load \
		--json $(B)/groups_bench.json $(if $(ROUNDS),--rounds $(ROUNDS)) $(RANGES)

### bench-raft: ns and allocations per operation of libraft, as a table and
###             as JSON
bench-raft: $(B)/raft_bench
	@$< --json $(B)/raft_bench.json
	@cat $(B)/raft_bench.json
