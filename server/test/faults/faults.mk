# SPDX-License-Identifier: Apache-2.0
#
# The programs and commands that test the servers under faults (server/test/README.md).

# --- Servers with crash points --------------------------------------------------------------------

# A test can kill these servers at any CRASH_POINT (server/base/crash_point.h). Only the units that
# have such a point are compiled again. A sanitized build has its crash points anyway.
POINTS     := $(BUILD)/points
POINTS_BIN := $(if $(SAN),$(BIN),$(POINTS)/bin)
POINTS_C   := $(shell grep -rl '^[^*]*CRASH_POINT' server --include='*.c')

# $(call with_points,OBJECTS): the same objects, but a copy with crash points of each that has one.
with_points = $(foreach object,$(1),\
	$(if $(filter $(POINTS_C),$(call sources_of,$(object))),\
		$(call copy_below,$(POINTS)/obj,$(object)),$(object)))

POINTS_ETCD_O      := $(call with_points,$(OBJ)/server/main.o)
POINTS_SERVER_O    := $(filter $(POINTS)/%,$(call with_points,$(SERVER_O)))
POINTS_RAFTSTORE_O := $(call with_points,$(RAFTSTORE_O))
POINTS_O := $(filter $(POINTS)/%,$(POINTS_ETCD_O) $(POINTS_SERVER_O) $(POINTS_RAFTSTORE_O))

$(POINTS_O): ALL_CFLAGS += -DCRASH_POINTS
$(POINTS_O): | $(PROTO_H) $(RAFTSTORE_PROTO_H)

$(POINTS)/obj/%.o: %.c $(B)/flags
	@mkdir -p $(@D)
	$(COMPILE) $(ALL_CFLAGS) $(EXTRA) -MMD -MP -c -o $@ $<

# These servers also record their calls of libraft. The linker wraps only calls between objects, so
# they link libraft's objects one by one.
RECORDER       := server/test/faults/recorder
RECORDER_WRAPS  = $(shell sed -n 's/^WRAPPER(\(.*\));/\1/p' $(RECORDER)/recorder.c)
RECORDER_FLAGS  = -fno-lto $(RECORDER_WRAPS:%=-Wl,--wrap=%)
recorded_raft   = $(call objects,$(RECORDER)/recorder.c $(RECORDER)/$(1).c) $(LIBRAFT_O)

$(call objects,$(call files,server/test/faults/%.c)): | $(PROTO_H) $(RAFTSTORE_PROTO_H)

$(POINTS)/bin/etcd: $(POINTS_ETCD_O) $(POINTS_SERVER_O) $(call recorded_raft,etcd) $(B)/libserver.a
	@mkdir -p $(@D)
	$(LINK) $(RECORDER_FLAGS) -o $@ $^ $(SERVER_LIBS)

$(POINTS)/bin/raftstore: $(OBJ)/server/raftstore/raftstore_main.o \
		$(POINTS_RAFTSTORE_O) $(POINTS_SERVER_O) $(call recorded_raft,raftstore) \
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
