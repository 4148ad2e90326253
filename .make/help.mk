# SPDX-License-Identifier: Apache-2.0
#
# `make help` shows the usual targets. `make help-all` collects all from the comments: see help.awk.

.PHONY: help help-all

# The groups of targets, in their order:
## Try it
## Build
## Test
## Install
## Teach
## Measure the course and its tests
## Measure speed

ifneq ($(wildcard lab/courses),)
define LIST_COURSES
@printf '\nCourses [COURSE=name]\n'
@cd lab/courses && for file in */course.txt; do \
	printf '  %-17s %s\n' "$${file%/*}" "$$(sed -n 's/^\(\xef\xbb\xbf\)\?title //p' "$$file")"; \
done
endef
endif

# A handout has so few targets that `make help` shows them all.
ifdef HANDOUT
help: help-all
else
help:
	@echo "make demo                 get what is missing, build, start a node, put and get"
	@echo "make test                 run the quick tests [ONLY='words']"
	@echo "./raftLab_test.sh start   make a folder of your own, without the solutions"
	@echo "make                      build libraft and the programs in bin/"
	@echo "make cluster              run three members, and pause or crash them"
	@echo "make sim                  check Raft's safety in simulated clusters [SEEDS=n]"
	@echo "make playground           write a web page in which you play with a cluster"
	@echo "make handout              make the folder for a class [COURSE=name OUT=dir]"
	@echo "make site                 write the lab as a web site [OUT=dir]"
	@echo "make install              install the programs and libraft [PREFIX=/usr/local]"
	@echo "make clean                remove all that was built"
	@echo "make help-all             list all targets, with their variables"
	$(LIST_COURSES)
endif

help-all:
	@echo "make [target] [SAN=address|thread] [CC=clang-22] [BUILD=dir]"
	@echo "     [CFLAGS= CPPFLAGS= LDFLAGS=]"
	@echo
	@echo "The lab"
ifndef HANDOUT
	@echo "  ./raftLab_test.sh start   make a folder of your own, without the solutions"
endif
	@echo "  ./raftLab_test.sh         check your work; -h lists its other commands"
	@awk -v handout=$(HANDOUT) -f .make/help.awk \
		.make/help.mk $(filter-out %.d,$(MAKEFILE_LIST))
ifndef HANDOUT
	$(LIST_COURSES)
endif
