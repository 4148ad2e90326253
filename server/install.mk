# SPDX-License-Identifier: Apache-2.0
#
# Installs the programs and libraft.

PREFIX   ?= /usr/local
DESTDIR  ?=
LIBDIR   ?= lib
PROGRAMS ?= etcd etcdctl etcdutl

DESTINATION = $(call shell_word,$(DESTDIR)) $(call shell_word,$(PREFIX))

# $(call in_lib,NAMES) and $(call in_include,NAMES): the installed paths, quoted for the shell.
installed  = $(call shell_word,$(DESTDIR)$(PREFIX)/$(1))
in_lib     = $(foreach name,$(1),$(call installed,$(LIBDIR)/$(name)))
in_include = $(foreach name,$(1),$(call installed,include/$(name)))

# --- The programs ---------------------------------------------------------------------------------

PROGRAM_FILES = $(PROGRAMS:%=$(BIN)/%) $(if $(filter etcd,$(PROGRAMS)),$(OPTIMISED)/etcd)

# If packages are missing, we build no program, and install those that exist.
MISSING_PACKAGES = $(shell $(WITH_EXPORTS) sh build.sh --missing)
CAN_BUILD        = $(if $(MISSING_PACKAGES),,$(strip $(PROGRAMS)))
INSTALL_PROGRAMS = OPTIMISED=$(OPTIMISED) sh server/install.sh $(BIN) $(DESTINATION) $(PROGRAMS)

# --- libraft --------------------------------------------------------------------------------------

# The file is libraft.so.ABI.MINOR.PATCH, so it never replaces the file of another ABI.
VERSION_PARTS = $(subst ., ,$(VERSION))
SONAME        = libraft.so.$(ABI)
SO_FILE       = $(SONAME).$(word 2,$(VERSION_PARTS)).$(word 3,$(VERSION_PARTS))

# The prefix in raft.pc is escaped twice: for pkg-config, and then for sed.
sed_escape = $(subst |,\|,$(subst &,\&,$(subst \,\\,$(1))))
PC_PREFIX  = $(call sed_escape,$(subst $(space),\$(space),$(PREFIX)))

# Fails, and says why, if our libraft would replace or hide Canonical's. FORCE=1 overrides that.
NO_OTHER_LIBRAFT = CC=$(call shell_word,$(CC)) FORCE=$(FORCE) \
	sh raft/other_libraft.sh check $(DESTINATION) $(LIBDIR) $(SONAME)

# Updates the dynamic linker's cache. Only root can, and files in a DESTDIR don't belong in it.
RUN_LDCONFIG = $(if $(DESTDIR),,[ "$$(id -u)" != 0 ] || PATH="$$PATH:/usr/sbin:/sbin" ldconfig)

# --- Commands -------------------------------------------------------------------------------------

.PHONY: install install-libraft uninstall deb

## Install

### install: etcd, etcdctl, etcdutl with manual pages, completion and
###          unit, and libraft [DESTDIR= PREFIX=/usr/local]
# If another libraft is in the way, it says so, and installs only the programs.
install: $(B)/libraft.a $(B)/libraft.so
	@if $(NO_OTHER_LIBRAFT) 2>/dev/null; then \
		$(MAKE) install-libraft; \
	else \
		! $(NO_OTHER_LIBRAFT); \
	fi
	@$(if $(CAN_BUILD),$(MAKE) $(PROGRAM_FILES))
	@$(INSTALL_PROGRAMS)

### install-libraft: only the library, with headers and pkg-config file
install-libraft: $(B)/libraft.a $(B)/libraft.so
	@$(NO_OTHER_LIBRAFT)
	install -d $(call in_lib,pkgconfig) $(call in_include,raft/raftpb raft/simulation)
	install -m 644 $(B)/libraft.a $(call installed,$(LIBDIR)/)
	install -m 755 $(B)/libraft.so $(call in_lib,$(SO_FILE))
	ln -sf $(SO_FILE) $(call in_lib,$(SONAME))
	ln -sf $(SONAME) $(call in_lib,libraft.so)
	install -m 644 raft/raft.h $(call in_include,raft/)
	install -m 644 raft/raftpb/raftpb.h $(call in_include,raft/raftpb/)
	install -m 644 raft/simulation/cluster.h $(call in_include,raft/simulation/)
	sed -e $(call shell_word,s|@PREFIX@|$(PC_PREFIX)|) \
		-e 's|@LIBDIR@|$(LIBDIR)|' \
		-e 's|@VERSION@|$(VERSION)|' \
		raft/raft.pc.in > $(call in_lib,pkgconfig/raft.pc)
	chmod 644 $(call in_lib,pkgconfig/raft.pc)
	-@$(RUN_LDCONFIG)

### uninstall: remove the installed files [the same DESTDIR and PREFIX]
uninstall:
	@REMOVE=1 $(INSTALL_PROGRAMS)
	@sh raft/other_libraft.sh spare \
		$(call in_lib,libraft.a libraft.so $(SONAME) $(SO_FILE) pkgconfig/raft.pc)
	rm -f $(call in_include,raft/raft.h raft/raftpb/raftpb.h raft/simulation/cluster.h)
	@rmdir $(call in_include,raft/raftpb raft/simulation raft) $(call in_lib,pkgconfig) \
		2>/dev/null || true
	-@$(RUN_LDCONFIG)

# Build-Depends can't name the compiler, because a GCC 16 need not come from Debian.
### deb: Debian packages of all of it: build/deb/*.deb
deb:
	@sh build.sh --deps lab
	@sh server/deb.sh $(BUILD)/deb
