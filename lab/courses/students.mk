# SPDX-License-Identifier: Apache-2.0
#
# make              build your code, and run all tests
# make 3A           the tests of one part
# make TestBackup3B one test
#
# with SEED=17      run one seed; SEEDS=1000 runs 1000 seeds instead of 20
# with SAN=address  use the sanitizers, which find memory errors and undefined behaviour

CC     ?= cc
B      := build$(if $(SAN),/$(SAN))
comma  := ,
NAME   := $(basename $(firstword $(wildcard *.h)))
FLAGS  := -std=c11 -D_GNU_SOURCE -g -O1 -Wall -Wextra -I. -DCOURSE_C='"$(NAME).c"' $(patsubst %,-I%,$(wildcard lab/courses/*)) \
	$(if $(SAN),-fsanitize=$(SAN)$(comma)undefined -fno-sanitize-recover=all)
PAGE   := lab/timeline

# clang fails if its temporary folder does not exist.
unexport $(foreach name,TMPDIR TEMP TMP,$(shell [ -w "$$$(name)" ] || echo $(name)))

refusal := $(shell CC='$(CC)' sh lab/requirements.sh c)
$(if $(refusal),$(error $(refusal)))

# Your file, and the file of the course that this course builds on, if any.
WRITTEN := $(addsuffix .c,$(NAME) $(notdir $(wildcard lab/courses/*)))
# The order matters: see lab/tester/statics.h.
SOURCES := lab/tester/edges/first.c $(WRITTEN) lab/tester/edges/last.c \
	$(wildcard tester/*.c lab/courses/*/tester/*.c lab/tester/*.c lab/process/*.c lab/labkit/*.c lab/judge/*.c \
	raft/*.c raft/simulation/*.c $(PAGE)/*.c $(PAGE)/*.S)
OBJECTS := $(addprefix $(B)/,$(addsuffix .o,$(basename $(SOURCES))))
ARGS   := $(if $(SEED),--seed $(SEED)) $(if $(SEEDS),--seeds $(SEEDS))
# Every other goal is the name of a part or a test.
ASKED  := $(filter-out test clean $(B)/%,$(MAKECMDGOALS))

.PHONY: test clean $(ASKED)
test $(ASKED): $(B)/$(NAME)
	@$< $(filter-out test,$@) $(ARGS)
ifeq ($(SAN),)
	@if $(MAKE) -s $(B)/sanitized >/dev/null 2>&1; then \
		$(B)/sanitized --memory $(filter-out test,$@) $(ARGS) 2>/dev/null || true; fi
endif

# After the tests have passed, one seed runs with sanitizers in your code, if the compiler has them.
OWN := lab/tester/edges/first.c $(WRITTEN) lab/tester/edges/last.c
$(B)/sanitized: $(B)/$(NAME)
	@$(CC) $(FLAGS) $(CPPFLAGS) $(CFLAGS) $(LDFLAGS) -O0 -fsanitize=address,undefined -fno-sanitize-recover=all \
		-o $@ $(OWN) $(filter-out $(OWN:%.c=$(B)/%.o),$(OBJECTS))

$(B)/$(NAME): $(OBJECTS)
	@$(CC) $(FLAGS) $(CFLAGS) $(LDFLAGS) -o $@ $^

# Everything is compiled again when the compiler or its flags change.
flags := $(strip $(CC) $(CPPFLAGS) $(CFLAGS) / $(LDFLAGS))
ifneq ($(flags),$(shell cat $(B)/flags 2>/dev/null))
.PHONY: $(B)/flags
endif
$(B)/flags:
	@echo 'Building the tests, once ...' >&2
	@mkdir -p $(@D)
	@printf '%s\n' '$(subst ','\'',$(flags))' >$@

$(B)/%.o: %.c $(B)/flags $(wildcard *.h tester/*.h lab/courses/*/*.h lab/courses/*/tester/*.h)
	@mkdir -p $(@D)
	@$(CC) $(FLAGS) $(CPPFLAGS) $(CFLAGS) -c -o $@ $<

$(B)/$(PAGE)/template.o: $(PAGE)/template.S $(PAGE)/head.html $(PAGE)/tail.html
	@mkdir -p $(@D)
	@$(CC) -DHEAD='"$(PAGE)/head.html"' -DTAIL='"$(PAGE)/tail.html"' -c -o $@ $<

clean:
	rm -rf build
