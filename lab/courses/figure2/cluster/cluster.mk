# SPDX-License-Identifier: Apache-2.0
#
# make cluster      run your Raft as three real servers
#
# with WITH=file    the third server runs another file, in C or Python
# with DATA=folder  keep the data there, and reuse it at the next start
# with PORT=4000    use this port and the next five

ifeq ($(filter zh%,$(or $(RAFTLAB_LANG),$(LC_ALL),$(LC_MESSAGES),$(LANG))),)
CLUSTER_LANG := en
TRY_CLUSTER  := Next, run your Raft as three real servers: make cluster
else
CLUSTER_LANG := zh
TRY_CLUSTER  := 接下来，把你的 Raft 作为三台真正的服务器运行：make cluster
endif

# The Makefile prints NEXT_STEP after a goal has passed.
CLUSTER_AFTER := test 3D 3d
NEXT_STEP      = $(if $(filter $(CLUSTER_AFTER),$@),$(TRY_CLUSTER)$(if $(OTHER), FILE=$(FILE)))

# $(call option,FLAG,VARIABLE). A shell's own PORT or DATA is meant for another program.
option = $(if $(and $(filter command,$(origin $(2))),$(value $(2))),--$(1)='$(subst ','\'',$(value $(2)))')
CLUSTER_OPTIONS := $(call option,other,WITH) $(call option,data,DATA) $(call option,port,PORT)

# A real server has the C library's malloc(), and not that of the tests (lab/tester/zeroed.h).
cluster: export RAFTLAB_ZEROED :=

.PHONY: cluster
cluster:
	@sh .make/requirements.sh interpreter >&2
	@PYTHONPATH=. exec python3 -B -S -X utf8 -m $(subst /,.,$(COURSE_DIR)).cluster.main \
		$(FILE) --lang=$(CLUSTER_LANG) $(CLUSTER_OPTIONS)
