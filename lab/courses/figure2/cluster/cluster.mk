# SPDX-License-Identifier: Apache-2.0
#
# make cluster      run your Raft as three real servers
#
# with WITH=file    the third server runs another file, in C or Python
# with DATA=folder  keep the data there, and reuse it at the next start
# with PORT=4000    use this port and the next five

ifeq ($(filter zh%,$(or $(RAFTLAB_LANG),$(LC_ALL),$(LC_MESSAGES),$(LANG))),)
CLUSTER_LANG := en
NO_PYTHON    := make cluster needs Python 3.10 or later (on Debian: apt install python3)
TRY_CLUSTER  := Next, run your Raft as three real servers: make cluster
else
CLUSTER_LANG := zh
NO_PYTHON    := make cluster 需要 Python 3.10 或更高的版本（Debian 上：apt install python3）
TRY_CLUSTER  := 接下来，把你的 Raft 作为三台真正的服务器运行：make cluster
endif

# The Makefile prints this after a goal has passed.
NEXT_STEP = $(if $(filter test 3D 3d,$@),$(TRY_CLUSTER))

# $(call option,FLAG,VARIABLE). A shell's own PORT or DATA is meant for another program.
option = $(if $(and $(filter command,$(origin $(2))),$(value $(2))),--$(1)='$(subst ','\'',$(value $(2)))')

.PHONY: cluster
cluster:
	@command -v python3 >/dev/null || { echo '$(NO_PYTHON)' >&2; exit 2; }
	@sh lab/requirements.sh python >&2
	@PYTHONPATH=. exec python3 -B -S -X utf8 -m cluster.main $(FILE) --lang=$(CLUSTER_LANG) \
		$(call option,other,WITH) $(call option,data,DATA) $(call option,port,PORT)
