# SPDX-License-Identifier: Apache-2.0
#
# Measures with clang which branches the tests reach.

COVERAGE := $(BUILD)/coverage
COVERED  := raft_test server_test sim_test datadriven bin/etcd bin/etcdutl bin/raftstore

COVERAGE_FLAGS := -O1 -DCRASH_POINTS -fprofile-instr-generate -fcoverage-mapping
# The counters are in a mapped file (%c below), so they also count in a server that a test kills.
COVERAGE_FLAGS += -mllvm -runtime-counter-relocation -Wno-unused-command-line-argument

WITH_COVERAGE := BUILD=$(COVERAGE) CC=clang-22 CFLAGS='$(COVERAGE_FLAGS)'
# A static function's counters are named after its source file, but all units come from stdin.
WITH_COVERAGE += SINGLE=%
# libraft.a makes its hidden symbols local. One of clang's is in a section group, which must go.
WITH_COVERAGE += OBJCOPY='$(OBJCOPY) -R .group'

.PHONY: coverage coverage-suites sim-coverage

## Test

### coverage: list the branches of raft/ and server/ that the tests of
###           .ci/run don't reach [ONLY='words']
coverage:
	@sh build.sh --deps test coverage
	@$(MAKE) -s -j$(JOBS) all
	@rm -rf $(COVERAGE)/profiles
	@LLVM_PROFILE_FILE='$(abspath $(COVERAGE))/profiles/%c%m.profraw' \
		$(MAKE) -s -j$(JOBS) $(WITH_COVERAGE) coverage-suites
	@python3 -B .ci/coverage.py $(COVERAGE) $(addprefix $(COVERAGE)/,$(COVERED))

coverage-suites: export GATE := 1
coverage-suites: $(addprefix $(B)/,$(COVERED))
	@$(call run_suites,coverage) --forget

### sim-coverage: count rare events in seeds of make sim-server, and list the
###               branches that they don't reach [SEED=1 SEEDS=300]
sim-coverage:
	@sh build.sh --deps build coverage
	@$(MAKE) -s -j$(JOBS) SAN= $(SIMULATION_TOOLS)
	@$(MAKE) -s -j$(JOBS) $(WITH_COVERAGE) $(COVERAGE)/bin/etcd
	@python3 -B .ci/sim_coverage.py $(COVERAGE) \
		$(call option,seed,$(SEED)) $(call option,seeds,$(SEEDS)) $(ARGS)
