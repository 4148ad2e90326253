# SPDX-License-Identifier: Apache-2.0
#
# The course functions in the lab's web page (lab/pages/site/site.mk). What stands in place of raft/test/runner.c is that
# page's. The application of part 2B and the groups of part 3B live in simulated clusters, which count no steps.
SITE_OWN   := $(addprefix raft/test/,runner.c runner_run.c runner_child.c runner_trace.c)
SITE_NAMED := $(patsubst %.c,$(SITE_O)/%.o,$(filter lab/courses/functions/%,$(LAB_C)) $(FUNCTIONS_TESTS))
$(SITE_NAMED): SITE_LINES := $(WITH_LINES)
$(SITE_NAMED): SITE_JUMPS := $(WITH_JUMPS)
SITE_SIM := $(patsubst %.c,$(SITE_O)/%.o,$(FUNCTIONS_SIM))
$(SITE_SIM): SITE_GIVEN :=
$(SITE_O)/lab/cluster/escape.o: SITE_JUMPS := $(WITH_JUMPS)
# Each instance of the tests has a record of its own, all of which is memory. These tests write 16 MB there at most.
SITE_RECORD := $(SITE_O)/functions/lab/labkit/record.o
$(SITE_RECORD): SITE_LINES := '-DRECORD_SIZE=((size_t)32 << 20)'
$(SITE_RECORD): lab/labkit/record.c
	$(SITE_COMPILE)
SITE_FUNCTIONS := $(SITE_NAMED) $(SITE_SIM) $(SITE_RECORD) $(patsubst %.c,$(SITE_O)/%.o,$(filter-out %/record.c,$(SITE_KIT)) \
	$(filter-out $(SITE_OWN) raft/test/datadriven/%,$(call plain,$(RTEST_C))) $(FUNCTIONS_RAFT))
$(BUILD)/site/functions.o: $(SITE_FUNCTIONS) $(SITE_SYSTEM)
	$(call say,LINK,$@)wasm-ld -r -o $@ $^

SITE_COURSES += $(BUILD)/site/functions.o
-include $(SITE_FUNCTIONS:.o=.d)
