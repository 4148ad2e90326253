# SPDX-License-Identifier: Apache-2.0
#
# The course blanks in the lab's web page (lab/pages/site/site.mk).
SITE_BLANKS := $(patsubst %.c,$(SITE_O)/%.o,$(BLANKS_TESTS) $(SITE_KIT) \
	$(sort $(BLANKS_HARM) $(filter-out raft/raft.c,$(call component,libraft))))
$(SITE_O)/lab/courses/blanks/%.o: SITE_LINES := $(WITH_LINES)
$(SITE_O)/lab/courses/blanks/r1/r1_test.o $(SITE_O)/lab/cluster/escape.o: SITE_JUMPS := $(WITH_JUMPS)
$(BUILD)/site/blanks.o: $(SITE_BLANKS) $(SITE_SYSTEM)
	$(call say,LINK,$@)wasm-ld -r -o $@ $^

SITE_COURSES += $(BUILD)/site/blanks.o
-include $(SITE_BLANKS:.o=.d)
