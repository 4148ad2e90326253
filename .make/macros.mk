# SPDX-License-Identifier: Apache-2.0
#
# The macros that all makefiles share.

# --- Text -----------------------------------------------------------------------------------------

empty :=
space := $(empty) $(empty)
tab   := $(empty)	$(empty)

# $(call shell_word,TEXT): the text, quoted for the shell.
shell_word = '$(subst ','\'',$(1))'

# $(call flag,NAME,VALUE) is --NAME 'VALUE', and $(call option,NAME,VALUE) is --NAME='VALUE'.
# Both are empty if the value is.
flag   = $(if $(2),--$(1) $(call shell_word,$(2)))
option = $(if $(2),--$(1)=$(call shell_word,$(2)))

# $(call goals,PATTERNS): the targets on make's command line that match.
goals = $(filter $(1),$(MAKECMDGOALS))

# $(call is_from,ORIGINS,VARIABLE): is it set by a `file`, the `environment` or the `command` line?
is_from = $(filter $(1),$(origin $(2)))

# --- Files ----------------------------------------------------------------------------------------

FILES := $(sort $(shell find raft server client lab -name '*.c' -o -name '*.proto' 2>/dev/null))

# $(call files,PATTERNS[,EXCEPTIONS]): the source files of the tree that match.
files = $(filter-out $(2),$(filter $(1),$(FILES)))

# Each of these takes a list of C files. A fuzz target is a unit test, too: see raft/test/fuzz.mk.
library_files   = $(filter-out %_test.c %_fuzz.c %_bench.c %_main.c %/main.c,$(1))
test_files      = $(filter %_test.c,$(1))
fuzz_files      = $(filter %_fuzz.c,$(1))
objects         = $(patsubst %,$(OBJ)/%.o,$(basename $(1)))
library_objects = $(call objects,$(call library_files,$(1)))
unit_objects    = $(call objects,$(call test_files,$(1)) $(call fuzz_files,$(1)))

# $(call if_differs,FILE,TEXT): the file's name, unless the file contains exactly this text.
#
# This lets a target depend on a variable. A file records the variable's value, and is .PHONY when
# the value has changed. Then make writes it again, and rebuilds all targets that depend on it.
if_differs = $(shell [ "$$(cat $(1) 2>/dev/null)" = $(call shell_word,$(2)) ] || echo $(1))

# $(eval $(call record_sources,FILE,VARIABLE)): the rule for such a file, with a list of sources. A
# target that depends on it is built again when a source is removed, which make does not notice.
define record_sources
.PHONY: $$(call if_differs,$(1),$$($(2)))
$(1):
	@mkdir -p $$(@D)
	@printf '%s\n' $$(call shell_word,$$($(2))) >$$@
endef
