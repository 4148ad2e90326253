# SPDX-License-Identifier: Apache-2.0
#
# Fuzzing. clang compiles each x_fuzz.c, and all code that it tests, with libFuzzer and sanitizers.
# For a long run, type `make fuzz`, and then:
#
#	build/fuzz/wal_fuzz -max_total_time=3600 \
#		build/fuzz/wal_fuzz.found server/wal/wal_fuzz.corpus

FUZZ_SECONDS ?= 5
FUZZ_CC      := clang-22
FUZZ_FLAGS   := -O1 -gline-tables-only $(WARN) $(ASAN_FLAGS)
FUZZ_DIR     := $(BUILD)/fuzz
FUZZ_C       := $(call fuzz_files,$(RAFT_C) $(RAFT_TEST_C) $(SERVER_C) $(CLIENT_C) $(LAB_C))

# $(call fuzzers,FILES): the programs of these fuzz targets.
fuzzers = $(addprefix $(FUZZ_DIR)/,$(basename $(notdir $(1))))

.PHONY: fuzz fuzz-smoke
fuzz: $(call fuzzers,$(FUZZ_C))

## Test

### fuzz-smoke: run every fuzz target for a few seconds [FUZZ_SECONDS=n]
fuzz-smoke: fuzz
	@sh raft/test/fuzz_smoke.sh $(FUZZ_DIR) $(FUZZ_SECONDS) $(FUZZ_C)

# In the ordinary build, a fuzz target becomes a unit test that replays its corpus.
$(call objects,$(FUZZ_C)): EXTRA = -include raft/test/replay.h \
	-DFUZZ_TARGET=$(basename $(notdir $<)) -DFUZZ_CORPUS='"$(<:.c=.corpus)"'

# --- The code under test --------------------------------------------------------------------------

FUZZ_COMPILE = $(call say,FUZZ)$(FUZZ_CC) $(STANDARD) $(ALL_CPPFLAGS) $(FUZZ_FLAGS)

$(FUZZ_DIR)/obj/%.o: %.c | $(PROTO_H) $(RAFTSTORE_PROTO_H)
	@mkdir -p $(@D)
	$(FUZZ_COMPILE) $(EXTRA) -fsanitize=fuzzer-no-link -MMD -MP -c -o $@ $<

$(FUZZ_DIR)/obj/gen/%.o: $(GEN)/%.c
	@mkdir -p $(@D)
	$(FUZZ_COMPILE) -fsanitize=fuzzer-no-link -MMD -MP -c -o $@ $<

# $(call fuzz_objects,FILES[,OBJECTS]): this build's objects for the C files of a library, and for
# further objects of the ordinary build.
fuzz_objects = $(patsubst $(B)/%,$(FUZZ_DIR)/%,$(call library_objects,$(1)) $(2))

FUZZ_PROTO_O  := $(PROTO_C:$(GEN)/%.c=$(OBJ)/gen/%.o)
FUZZ_RAFT_O   := $(call fuzz_objects,$(RAFT_C) $(filter-out %/runner.c,$(RAFT_TEST_C)))
FUZZ_SERVER_O := $(call fuzz_objects,$(SERVER_C),\
	$(FUZZ_PROTO_O) $(RAFTSTORE_PROTO_O) $(RAFTPB_O) $(B)/$(BLANKS_O))
FUZZ_CLIENT_O := $(call fuzz_objects,$(CLIENT_C),$(FUZZ_PROTO_O))

$(FUZZ_DIR)/libserver.a: $(FUZZ_SERVER_O) $(FUZZ_RAFT_O)
	$(ARCHIVE)

$(FUZZ_DIR)/libsim.a: $(call fuzz_objects,$(call component,libsim))
	$(ARCHIVE)

# --- The programs ---------------------------------------------------------------------------------

$(call fuzzers,$(FUZZ_C)):
	$(call say,LINK)$(FUZZ_CC) $(FUZZ_FLAGS) -fsanitize=fuzzer -o $@ $^ $(FUZZ_LIBS)

# Each program has its own object, and the code of its folder.
$(foreach source,$(FUZZ_C),$(eval $(call fuzzers,$(source)): $(FUZZ_DIR)/obj/$(source:.c=.o)))

fuzzers_in = $(call fuzzers,$(filter $(1)/%,$(FUZZ_C)))

$(call fuzzers_in,raft):   $(FUZZ_RAFT_O)
$(call fuzzers_in,lab):    $(FUZZ_RAFT_O) $(FUZZ_DIR)/libsim.a
$(call fuzzers_in,server): $(FUZZ_RAFT_O) $(FUZZ_SERVER_O)
$(call fuzzers_in,client): $(FUZZ_CLIENT_O) $(FUZZ_DIR)/libserver.a

FUZZ_LIBS :=
$(call fuzzers_in,server): FUZZ_LIBS := $(SERVER_LIBS)
$(call fuzzers_in,client): FUZZ_LIBS := $(GRPC_LIBS) $(CLIENT_LIBS)
