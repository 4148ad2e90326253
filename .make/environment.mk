# SPDX-License-Identifier: Apache-2.0
#
# Finds the tools, refuses a system that can't build RaftLab, and keeps the user's settings for
# other projects out of the build.

# Only a student's folder has this file.
HANDOUT := $(wildcard lab/HANDOUT)

# --- The user's shell -----------------------------------------------------------------------------

# These variables would change what our scripts import, assert or print.
unexport CDPATH DEBUGINFOD_URLS
unexport $(filter-out PYTHONDONTWRITEBYTECODE PYTHONUNBUFFERED,$(filter PYTHON%,$(.VARIABLES)))
export PYTHONIOENCODING := :backslashreplace

# The temporary folder must exist for clang. It must have a plain name for gcc, which writes that
# name into a makefile for -flto, without quoting it.
is_plain_folder = $(shell [ -d "$$$(1)" ] && [ -w "$$$(1)" ] && \
	printenv $(1) | LC_ALL=C grep -x '[A-Za-z0-9_./-]*')
unexport $(foreach name,TMPDIR TEMP TMP,$(if $(call is_plain_folder,$(name)),,$(name)))

# Before make 4.4, $(shell) does not get exported variables. Write $(shell $(WITH_EXPORTS) COMMAND).
EXPORTS      = PATH CC CPPFLAGS CFLAGS LDFLAGS
EXPORTS     += $(if $(call is_from,file command,RAFTLAB_PACKAGES),RAFTLAB_PACKAGES)
WITH_EXPORTS = $(foreach name,$(EXPORTS),$(name)=$(call shell_word,$($(name))))

# --- The tools ------------------------------------------------------------------------------------

# Without a CC of the user's, requirements.sh finds a compiler.
ifeq ($(origin CC),default)
  CC :=
endif
OBJCOPY ?= objcopy

# These targets work with any C library, and without Python.
PORTABLE_GOALS := help help-all clean uninstall install-libraft %/libraft.a %/libraft.so

REQUIRED :=
ifneq ($(filter-out $(PORTABLE_GOALS),$(or $(MAKECMDGOALS),all)),)
  REQUIRED += c python
endif
ifneq ($(call goals,install),)
  REQUIRED += compiler
endif

# For a user without root, build.sh unpacks packages into the folder RAFTLAB_PACKAGES. An installed
# file must not depend on that folder.
ifneq ($(call goals,install install-libraft deb),)
  RAFTLAB_PACKAGES :=
endif

# The script answers in words of the form NAME=VALUE. $(call answer,NAME) is such a value.
ANSWERS := $(shell $(WITH_EXPORTS) sh .make/requirements.sh --for-make $(REQUIRED))
unescape = $(subst %25,%,$(subst %20,$(space),$(subst %09,$(tab),$(1))))
answer   = $(call unescape,$(patsubst $(1)=%,%,$(filter $(1)=%,$(ANSWERS))))

ifneq ($(call answer,refusal),)
  $(error $(call answer,refusal))
endif
export PATH             := $(call answer,path)
export RAFTLAB_PACKAGES := $(call answer,packages)
override CC             := $(call answer,compiler)
export CC

# The root of the unpacked packages. It is empty if the system has a compiler and all libraries.
UNPACKED := $(shell [ ! -f build.sh ] || \
	$(WITH_EXPORTS) sh build.sh --unpacked $(call shell_word,$(RAFTLAB_PACKAGES)))
