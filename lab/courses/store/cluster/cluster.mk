# SPDX-License-Identifier: Apache-2.0
#
# make cluster      run your store on real servers
#
# with DATA=folder  keep the data there, and reuse it at the next start
# with PORT=4000    use this port and the next ten
# with SHARDS=no    leave out your code of part 5

include lab/courses/figure2/cluster/cluster.mk

CLUSTER_OPTIONS += $(call option,shards,SHARDS)
CLUSTER_AFTER   := test 4B 4b 5A 5a

ifeq ($(CLUSTER_LANG),en)
TRY_CLUSTER := Next, run your store as in "Real servers" of README.md: make cluster
else
TRY_CLUSTER := 接下来，按 README.zh.md 的“真正的服务器”一节运行你的存储：make cluster
endif
