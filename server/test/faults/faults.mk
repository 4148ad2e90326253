# SPDX-License-Identifier: Apache-2.0
#
# The programs and commands that test the servers under faults (server/test/README.md).

# --- Servers with crash points --------------------------------------------------------------------

# A test can kill these servers at any CRASH_POINT (server/base/crash_point.h). Only the files that
# have such a point are compiled again. A sanitized build has its crash points anyway.
POINTS     := $(BUILD)/points
POINTS_BIN := $(if $(SAN),$(BIN),$(POINTS)/bin)
POINTS_C   := $(shell grep -rl '^[^*]*CRASH_POINT' server --include='*.c')
POINTS_O   := $(POINTS_C:%.c=$(POINTS)/obj/%.o)

$(POINTS)/obj/%.o: %.c $(B)/flags | $(PROTO_H)
	@mkdir -p $(@D)
	$(COMPILE) -DCRASH_POINTS $(ALL_CFLAGS) $(EXTRA) -MMD -MP -c -o $@ $<

# These servers also record their calls of libraft. The linker wraps only calls between objects, so
# they link libraft's objects one by one.
RECORDER       := server/test/faults/recorder
RECORDER_WRAPS  = $(shell sed -n 's/^WRAPPER(\(.*\));/\1/p' $(RECORDER)/recorder.c)
RECORDER_FLAGS  = -fno-lto $(RECORDER_WRAPS:%=-Wl,--wrap=%)
recorded_raft   = $(call objects,$(RECORDER)/recorder.c $(RECORDER)/$(1).c) $(LIBRAFT_O)

$(call objects,$(call files,server/test/faults/%.c)): | $(PROTO_H)

$(POINTS)/bin/etcd: $(filter-out $(POINTS)/obj/server/raftstore/%,$(POINTS_O)) \
		$(call recorded_raft,etcd) \
		$(B)/libserver.a
	@mkdir -p $(@D)
	$(LINK) $(RECORDER_FLAGS) -o $@ $^ $(SERVER_LIBS)

$(POINTS)/bin/raftstore: $(OBJ)/server/raftstore/raftstore_main.o \
		$(filter-out %/server/main.o,$(POINTS_O)) \
		$(call recorded_raft,raftstore) \
		$(filter-out $(call objects,$(POINTS_C)),$(RAFTSTORE_ONLY_O)) \
		$(B)/libserver.a
	@mkdir -p $(@D)
	$(LINK) $(RECORDER_FLAGS) -o $@ $^ $(SERVER_LIBS)

# --- Mock members ---------------------------------------------------------------------------------

# Sends a request to a server, as another member would.
$(B)/request: $(OBJ)/server/net/request_main.o $(B)/libserver.a $(B)/libraft.a
	$(LINK) -o $@ $^ $(SERVER_LIBS)

# A member that only votes and replicates.
$(B)/voter: $(OBJ)/server/rafthttp/voter_main.o $(B)/libserver.a $(B)/libraft.a
	$(LINK) -o $@ $^ $(SERVER_LIBS)

# A student's server, with a mistake that a test chooses.
$(B)/student-etcd: $(OBJ)/server/main.o $(OBJ)/server/test/faults/mock_student.o \
		$(B)/libserver.a $(B)/libraft.a
	$(LINK) -fno-lto -Wl,--wrap=raft_rawnode_step -o $@ $^ $(SERVER_LIBS)

# --- The simulation -------------------------------------------------------------------------------

export SIMULATION_BUILD := $(BUILD)

HISTORY_TOOLS    := $(BUILD)/linearizable $(BUILD)/timeline-page
SIMULATION_TOOLS := $(BUILD)/libsimulation.so $(HISTORY_TOOLS) $(call bin_of,$(BUILD))/etcdutl

# --- Commands -------------------------------------------------------------------------------------

.PHONY: sim-server test-faults

PROGRAM := etcd
NO_TSAN := TSan needs threads that run at once: use SAN=address, or make test-faults

## Test

### sim-server: real servers go through random faults on a simulated clock
###             [SEED=1 SEEDS=n PROGRAM=etcd|raftstore SCHEDULE=file]
# server/test/README.md also explains OPTIONS= and GDB=.
sim-server:
	$(if $(filter-out etcd raftstore,$(PROGRAM)),$(error PROGRAM is etcd or raftstore))
	$(if $(filter thread,$(SAN)),$(error $(NO_TSAN)))
	@sh build.sh --deps build
	@$(MAKE) -s -j$(JOBS) SAN= $(SIMULATION_TOOLS)
	@$(MAKE) -s -j$(JOBS) $(POINTS_BIN)/$(PROGRAM)
	@python3 -B -m server.test.faults.sim_server --program $(PROGRAM) --bin $(POINTS_BIN) \
		$(call option,seed,$(SEED)) \
		$(call option,seeds,$(SEEDS)) \
		$(call option,jobs,$(JOBS)) \
		$(call option,sanitizer,$(SAN)) \
		$(call option,schedule,$(SCHEDULE)) \
		$(call option,options,$(OPTIONS)) \
		$(call option,gdb,$(GDB))

### test-faults: three members through partitions, crashes and full disks,
###              judged by what clients saw [SEED=1 SEEDS=n]
# ETCD=program tests another server than ours.
test-faults:
	@sh build.sh --deps build faults
	@$(MAKE) -s SAN= $(HISTORY_TOOLS)
	@$(if $(ETCD),,$(MAKE) -s $(POINTS_BIN)/etcd)
	@python3 -B -m server.test.faults.run \
		$(call flag,etcd,$(or $(ETCD),$(POINTS_BIN)/etcd)) \
		--seed $(SEED) \
		$(if $(SEEDS),--seeds $(SEEDS)) \
		$(call flag,real,$(REAL)) \
		$(call flag,schedule,$(SCHEDULE))
