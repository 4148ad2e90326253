# SPDX-License-Identifier: Apache-2.0
#
# libraft's model checker. It keeps the library's heap in its own state (state.h), so it replaces
# malloc() and its relatives.

CHECKER_O     := $(call objects,$(call files,raft/test/checker/%.c))
CHECKER_WRAPS := malloc calloc realloc free getentropy

$(CHECKER_O): EXTRA := -fno-builtin-free -fno-strict-aliasing $(filter $(FAST_COPIES),$(RAFT_OPT))

$(B)/raft_checker: $(CHECKER_O) $(B)/libraft.o
	$(LINK) -o $@ $^ $(CHECKER_WRAPS:%=-Wl,--wrap=%)
