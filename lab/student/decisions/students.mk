# SPDX-License-Identifier: Apache-2.0
#
# make          check your rules, as ./raftLab_test.sh does
# make cluster  run three bin/etcd on your rules; DATA=folder keeps their data
ifeq ($(origin DATA),command line) # a shell's DATA may be meant for another program
export RAFTLAB_CLUSTER_DATA := $(DATA)
endif

.PHONY: check cluster
check:
	@sh raftLab_test.sh
cluster:
	@sh raftLab_test.sh cluster
