# SPDX-License-Identifier: Apache-2.0
#
# The course functions, for make.

# The test program without the student's five files (lab/grader/build.py). Some tests are those of raft/test/, under
# their names in TinyKV.
FUNCTIONS_TESTS := $(patsubst %,raft/test/%_test.c,raft_election raft_paper raft_paper_log raft_step raft_vote \
	raft_log_replication raft_append raft_progress raft_restore raft_checkquorum rawnode raft_leader_transfer \
	raft_leader_rules raft_conf_change rawnode_conf_change)
# The simulated clusters for the application of part 2B and the groups of part 3B.
FUNCTIONS_SIM := $(call component,cluster)
# The given files of libraft.
FUNCTIONS_RAFT := $(filter-out $(shell sed -n 's/^file //p' lab/courses/functions/course.txt),$(call component,libraft))
FUNCTIONS_O := $(call objects,$(FUNCTIONS_SIM) $(filter lab/courses/functions/%,$(LAB_C)) $(FUNCTIONS_TESTS) \
	$(filter-out raft/test/datadriven/%,$(call plain,$(RTEST_C))))
# Students read the variables of a failed test in gdb. -Og would lose them.
$(filter %_test.o,$(FUNCTIONS_O)): EXTRA = $(UNOPTIMISED)
$(B)/functions_base.o: $(LABKIT_O) $(FUNCTIONS_O) $(call objects,$(FUNCTIONS_RAFT))
	$(call say,LINK,$@)$(CC) -nostdlib -r $(if $(RAFT_LTO),-flinker-output=nolto-rel) -o $@ $^

STUDENTS += $(if $(shell grep -s '^Course: functions' lab/HANDOUT),log rawnode)
MEASURED += functions

.PHONY: functions-base check-functions
functions-base: $(B)/functions_base.o

## Measure the course and its tests
### check-functions: measure the course `functions` by lab/courses/functions/answers/ [ARGS="raft_new"]
check-functions:
	@[ -d lab/quality ] || echo "check-functions: this is a handout; the course is measured where the answers are"
	@[ ! -d lab/quality ] || python3 -B -m lab.quality.tested functions $(ARGS)

# The parts of the course `functions`, by TinyKV's names.
.PHONY: project2aa project2ab project2ac project2b project2c project3a project3b
## Try it
## project2aa: the tests of that part of the course `functions`; also project2ab, project2ac, project2b, project2c, project3a, project3b
project2aa project2ab project2ac project2b project2c project3a project3b:
	@./raftLab_test.sh $(@:project%=%)
