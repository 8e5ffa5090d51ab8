# SPDX-License-Identifier: GPL-2.0-or-later
# relevo: finds the programs, builds everything under build/, tests, demo, install.

VERSION := 0.38.11
B       ?= build
PREFIX  ?= /usr
DESTDIR ?=
CFLAGS  ?= -O2 -g1
LAB     ?= uml
PCH     :=
COMMON_PCH :=

libexec := $(PREFIX)/libexec/relevo
ocf     := $(PREFIX)/lib/ocf/resource.d/relevo
drbd    := $(PREFIX)/lib/drbd
sbin    := $(PREFIX)/sbin
man     := $(PREFIX)/share/man
bash    := $(PREFIX)/share/bash-completion/completions
share   := $(PREFIX)/share/relevo
units_d := $(addprefix $(PREFIX)/lib/systemd/system/,pacemaker.service.d pacemaker_remote.service.d)

# On all CPUs, and with two downloads beside them, unless the caller has said on how many.
parallel = $(if $(findstring jobserver,$(MAKEFLAGS)),,-j$(shell expr $$(nproc) + 2))

# V=1 shows whole commands.
quiet := $(if $(V),,@)
say   := @$(if $(V),: ,echo ' ')

WARN := -Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wformat=2 -Wwrite-strings
PKGS := libmnl libvirt libxml-2.0 hwloc libquorum libvotequorum libcmap libcpg libqb libfreeipmi libcurl jansson nettle

# Debian's package with the headers of one of those.
package_of = $(patsubst libxml-2.0%,libxml2%,$(patsubst libnettle%,nettle%,$(patsubst libcurl%,libcurl4-openssl%,lib$(1:lib%=%)-dev)))

# Who names the libraries by hand needs no pkg-config.
by_hand := $(filter command environment,$(origin LDLIBS))

# C23, except with the older compilers of the distributions for which relevo is packaged.
standard := $(shell $(CC) -std=gnu23 -E -x c /dev/null >/dev/null 2>&1 && echo gnu23 || echo gnu11)

override CFLAGS  += -std=$(standard) -D_GNU_SOURCE -iquote lib -iquote . -iquote command/relevo -iquote $(B)/texts -MMD -MP $(WARN)
# An agent of others may still name a header without its room: "agent.h" for "ocf/agent.h".
rooms := $(sort $(dir $(wildcard lib/*/*.h)))
override CFLAGS  += $(addprefix -idirafter ,$(rooms))
override CFLAGS  += -DRELEVO_VERSION='"$(VERSION)"' -DRELEVO_LIBEXEC='"$(libexec)"' -DRELEVO_SBIN='"$(sbin)"'
# Asked once: make expands an exported CFLAGS again for each recipe.
pkg_cflags := $(shell pkg-config --cflags $(PKGS) 2>/dev/null)
pkg_libs   := $(shell pkg-config --libs $(PKGS) 2>/dev/null)
override CFLAGS  += $(pkg_cflags)
# The linker need not load the libraries' own libraries, which is half of its time with libvirt.
override LDFLAGS += -Wl,--as-needed -Wl,--allow-shlib-undefined
override LDLIBS  += $(pkg_libs)

agents  := $(patsubst agents/%.c,$(B)/agents/%,$(wildcard agents/*.c))
helpers := $(patsubst lib/helpers/helper_%.c,$(B)/helpers/%,$(wildcard lib/helpers/helper_*.c))
fences  := $(patsubst fence/%.c,$(B)/fence/%,$(wildcard fence/*.c))
daemons := $(patsubst fence/daemons/%.c,$(B)/daemons/%,$(wildcard fence/daemons/*.c))
commands := $(patsubst command/%.c,$(B)/command/%,$(wildcard command/*.c))
handlers := $(patsubst fence/handlers/%.c,$(B)/handlers/%,$(wildcard fence/handlers/*.c))
units   := $(patsubst tests/unit/%.c,$(B)/unit/%,$(wildcard tests/unit/*.c))
fuzzers := $(patsubst tests/fuzz/%.c,$(B)/fuzz/%,$(wildcard tests/fuzz/*.c))
fakes   := $(patsubst tests/fakes/%.c,$(B)/fakes/%,$(wildcard tests/fakes/*.c))
command_fakes := $(B)/fakes/verdicts
agent_fakes := $(filter-out $(command_fakes),$(fakes))
explorer := $(patsubst %.c,$(B)/obj/%.o,$(wildcard tests/explore/*.c))
pages   := $(patsubst $(B)/agents/%,$(B)/man/ocf_relevo_%.7,$(agents))
fence_pages := $(patsubst $(B)/fence/%,$(B)/man/%.8,$(fences)) \
	$(patsubst $(B)/daemons/%,$(B)/man/%.8,$(daemons)) \
	$(patsubst $(B)/handlers/%,$(B)/man/%.8,$(handlers))
completions := $(patsubst $(B)/fence/%,$(B)/completions/%,$(fences)) \
	$(patsubst $(B)/daemons/%,$(B)/completions/%,$(daemons))
command_pages := $(patsubst $(B)/command/%,$(B)/man/%.8,$(commands))
command_completions := $(patsubst $(B)/command/%,$(B)/completions/%,$(commands))
services := $(wildcard lib/systemd/*.service lib/systemd/*.socket lib/systemd/*.timer)
# The units that run the command, with their sockets and timers.
command_services := $(filter $(addprefix lib/systemd/relevo-,health% metrics% notify% verify%),$(services))
scripts := $(patsubst lib/scripts/%.sh,$(B)/helpers/%,$(wildcard lib/scripts/*.sh))
shared  := $(wildcard lib/prometheus/*)
rules   := lib/udev/62-relevo.rules
hook    := lib/initramfs/relevo
qdevice_drop_in := lib/systemd/relevo-await-peers.conf
# Each program's own parts, in the folder of its name, and the rooms of lib/.
parts   := $(filter-out lib/helpers/helper_%,$(wildcard agents/*/*.c fence/fence_*/*.c fence/*/*/*.c \
	command/*/*/*.c command/*/*/*/*.c lib/*/*.c lib/helpers/*/*.c))
objects := $(patsubst %.c,$(B)/obj/%.o,$(parts))
agent_objects := $(filter-out $(B)/obj/command/%,$(objects))
# What a program has in it as it stands here, such as a page's style: "NAME.css.h" is it as a string of C.
texts   := $(patsubst %,$(B)/texts/%.h,$(wildcard command/*/*/*.css command/*/*/*.js \
	command/*/*/scripts/*.sh command/*/*/*.bash))
sources  = $(shell find agents fence command lib tests -name '*.[ch]')

.PHONY: all help agents programs units fuzzers fakes explore install install-agents stage deps-build deps-deb deps-demo deps-check deps-night deps-bench deps \
	lab-guest lab-uml lab-probe-qemu lab-bytecode demo check style check-all check-list check-release check-platforms check-agents check-fast check-unprivileged bench soak dist deb rpm format clean FORCE
.DELETE_ON_ERROR:
.SECONDARY:

all: stage

# All but the command. None of it needs a file of command/.
standalone := $(agents) $(fences) $(daemons) $(helpers) $(scripts) $(handlers) $(pages) $(fence_pages) $(completions)
installed := $(standalone) $(commands) $(command_pages) $(command_completions)
agents: $(standalone)
programs: $(installed)
units: $(units)
fuzzers: $(fuzzers)
fakes: $(fakes)
explore: $(B)/explore

# q, not r: of two objects of one name, in two folders, r would keep the second alone.
# LINKED: only these objects (tests/runner/linked_only.py).
$(B)/lib.a: $(if $(LINKED),$(filter $(LINKED:%=$(B)/obj/%),$(objects)),$(objects))
$(B)/agents.a: $(agent_objects)
$(B)/lib.a $(B)/agents.a:
	@rm -f $@
	$(quiet)$(AR) qcs $@ $^

$(agents): $(B)/agents/%: $(B)/obj/agents/%.o $(B)/agents.a
$(fences): $(B)/fence/%: $(B)/obj/fence/%.o $(B)/agents.a
$(helpers): $(B)/helpers/%: $(B)/obj/lib/helpers/helper_%.o $(B)/agents.a
$(daemons): $(B)/daemons/%: $(B)/obj/fence/daemons/%.o $(B)/agents.a
$(handlers): $(B)/handlers/%: $(B)/obj/fence/handlers/%.o $(B)/agents.a
$(commands): $(B)/command/%: $(B)/obj/command/%.o $(B)/lib.a
$(units): $(B)/unit/%: $(B)/obj/tests/unit/%.o $(B)/lib.a
$(B)/unit/guests $(B)/units: override LDLIBS += -Wl,--wrap=host_call_all # the unit guests asks no host
$(units): override LDLIBS += -ldl # dlsym(), before glibc 2.34
$(commands) $(daemons) $(units): override LDLIBS += -lpthread # pthread_create(), the same
$(agents) $(fences) $(daemons) $(helpers) $(handlers) $(commands) $(units):
	@mkdir -p $(@D)
	$(say)LINK $@
	$(quiet)$(CC) $(CFLAGS) $(LDFLAGS) -o $@ $^ $(LDLIBS)

$(scripts): $(B)/helpers/%: lib/scripts/%.sh
	$(quiet)install -D -m 755 $< $@

$(B)/explore: $(explorer) $(B)/lib.a
	$(say)LINK $@
	$(quiet)$(CC) $(CFLAGS) $(LDFLAGS) -o $@ $^ $(LDLIBS)

# With CC=clang and CFLAGS=-fsanitize=fuzzer-no-link,address,undefined
$(fuzzers): $(B)/fuzz/%: $(B)/obj/tests/fuzz/%.o $(B)/lib.a
	@mkdir -p $(@D)
	$(say)LINK $@
	$(quiet)$(CC) $(CFLAGS) -fsanitize=fuzzer $(LDFLAGS) -o $@ $^ $(LDLIBS)

# All units in one program, and all fuzz targets in another: what each has for itself becomes local, but not
# what stands before a function of libqb or libmnl. Its COMDAT groups go, or they would displace those of lib.a.
parts_of = $(patsubst tests/$1/%.c,$(B)/obj/tests/$1/%.part,$(wildcard tests/$1/*.c))
$(B)/obj/tests/%.part: $(B)/obj/tests/%.o
	$(quiet)objcopy -w -R .group --redefine-sym $(if $(filter unit/%,$*),main,LLVMFuzzerTestOneInput)=part_$(*F) \
		-L '!part_*' -L '!qb_*' -L '!mnl_*' -L '!*.*' -L '[a-z]*' -L '__odr_asan_gen_*' $< $@

$(B)/units: $(call parts_of,unit)
$(B)/fuzzers: $(call parts_of,fuzz)
$(B)/units $(B)/fuzzers: $(B)/lib.a
# The runner names the units that need nothing of the command.
$(B)/agent-units: $(AGENT_UNITS:%=$(B)/obj/tests/unit/%.part) $(B)/agents.a
$(B)/fuzzers: private override CFLAGS += -DFUZZ -fsanitize=fuzzer
$(B)/units $(B)/agent-units $(B)/fuzzers: tests/support/parts.c
	$(say)LINK $@
	$(quiet)$(CC) $(CFLAGS) '-DPARTS=$(patsubst %.part,PART(%),$(notdir $(filter %.part,$^)))' \
		$(LDFLAGS) -o $@ $(filter %.c,$^) $(filter %.part,$^) $(filter %.a,$^) $(LDLIBS) -ldl -lpthread

$(agent_fakes): $(B)/agents.a
$(command_fakes): $(B)/lib.a
$(fakes): $(B)/fakes/%: tests/fakes/%.c $(B)/flags
	@mkdir -p $(@D)
	$(say)CC $@
	$(quiet)$(CC) $(CFLAGS) $$(pkg-config --cflags fuse3) $(LDFLAGS) -o $@ $< $(filter %.a,$^) \
		$$(pkg-config --libs fuse3) $(LDLIBS)

# Wherever it is built, it is the same. GCC 7, as in SLES 15, knows no -ffile-prefix-map, nor C17.
nowhere := '-fdebug-prefix-map=$(subst ','\'',$(CURDIR))=.'

ifneq ($(findstring fuzzer-no-link,$(CFLAGS)),)
# A model checker: unoptimized and instrumented, it would take a minute. The code that it tests keeps all sanitizers.
$(B)/obj/tests/unit/extra_vote.o: private override CFLAGS += -O2 -fno-sanitize=all
$(B)/obj/fence/daemons/relevo-quorumd/extra_vote.o: private override CFLAGS += -O2
endif

# PCH: the file into which clang precompiles the system headers. It fits only objects with the same -O.
with_pch = $(if $(and $(PCH),$(filter-out extra_vote.o,$(@F))),-include-pch $(PCH))
$(PCH): tests/support/system_headers.h $(B)/flags
	$(quiet)$(CC) $(CPPFLAGS) $(CFLAGS) -x c-header -o $@ $<

# COMMON_PCH: if set, gcc precompiles the command's common header for the files that include it.
# It then comes before all other headers and can hide a missing include, so CI builds without it.
ifneq ($(COMMON_PCH),)
with_common := $(patsubst %.c,$(B)/obj/%.o,$(shell grep -rl --include='*.c' '"cli/common.h"' command))
$(with_common): private with_pch = -fpch-deps -include $(B)/obj/common.h
$(with_common): | $(B)/obj/common.h.gch
$(B)/obj/common.h.gch: $(B)/flags
	@mkdir -p $(@D) && echo '#include "cli/common.h"' >$(basename $@)
	$(quiet)$(CC) $(CPPFLAGS) $(CFLAGS) $(nowhere) -x c-header -o $@ $(basename $@)
endif

# What the compiler says stays beside the object: the tests want nothing of it.
$(B)/obj/%.o: %.c $(B)/flags | $(PCH)
	$(say)CC $<; [ -d $(@D) ] || mkdir -p $(@D)
	$(quiet)$(CC) $(CPPFLAGS) $(CFLAGS) $(with_pch) $(nowhere) -c -o $@ $< 2>$(@:.o=.said); \
		code=$$?; [ ! -s $(@:.o=.said) ] || cat $(@:.o=.said) >&2; exit $$code

$(filter-out $(agent_objects),$(objects)) $(commands:$(B)/%=$(B)/obj/%.o): | $(texts)
$(texts): $(B)/texts/%.h: %
	@mkdir -p $(@D)
	$(quiet)sed 's/["\\?]/\\&/g; s/.*/"&\\n"/' $< >$@

# A program prints its own page, to which a file of the same name in man/ adds notes.
notes = $(wildcard man/$(basename $(@F)).md)
to_roff = awk -v version=$(VERSION) -f man/to-roff.awk $(notes)
to_page = >$@ $(if $(notes),&& $(to_roff) $@ >$@.new && mv $@.new $@)
$(pages) $(fence_pages) $(command_pages): $(wildcard man/*)

$(B)/man/ocf_relevo_%.7: $(B)/agents/%
	@mkdir -p $(@D)
	$(quiet)$< man $(to_page)

$(B)/man/%.8: $(B)/fence/%
	@mkdir -p $(@D)
	$(quiet)$< -o manpage $(to_page)

$(B)/man/%.8: $(B)/daemons/%
	@mkdir -p $(@D)
	$(quiet)$< --manpage $(to_page)

$(B)/man/%.8: $(B)/command/%
	@mkdir -p $(@D)
	$(quiet)$< --manpage $(to_page)

$(B)/man/%.8: $(B)/handlers/%
	@mkdir -p $(@D)
	$(quiet)$(to_roff) >$@

$(B)/completions/%: $(B)/fence/%
	@mkdir -p $(@D)
	$(quiet)$< -o completion >$@

$(B)/completions/%: $(B)/daemons/%
	@mkdir -p $(@D)
	$(quiet)$< --completion >$@

$(B)/completions/%: $(B)/command/%
	@mkdir -p $(@D)
	$(quiet)$< --completion >$@

# Objects made with other flags or another compiler are made anew.
flags := $(CC) $(if $(CPPFLAGS),$(CPPFLAGS) )$(CFLAGS) $(LDFLAGS) 2>said
$(B)/flags: FORCE
	@missing=$$(command -v $(firstword $(CC)) >/dev/null || printf ' %s' $(firstword $(CC)); \
		$(if $(by_hand),:,pkg-config --exists $(PKGS) 2>/dev/null) || { $(foreach name,$(PKGS), \
			pkg-config --exists $(name) 2>/dev/null || printf ' %s' '$(name) (package $(call package_of,$(name)))';) }); \
		[ -z "$$missing" ] || { echo "make: cannot build without$$missing (make deps-build installs them)" >&2; exit 1; }
	@mkdir -p $(@D)
	@[ -f $@ ] && [ "$$(cat $@)" = '$(subst ','\'',$(flags))' ] || echo '$(subst ','\'',$(flags))' >$@
FORCE:

# Installs the FILES ($1) in a DIRECTORY ($2) with a MODE ($3), after sed has put in this installation's paths ($4).
# They are not piped to install, because that of uutils cannot replace a file from standard input.
install_edited = install -d '$(DESTDIR)$2' && for file in $1; do target='$(DESTDIR)$2/'"$${file\#\#*/}"; \
	rm -f "$$target" && sed '$4' "$$file" >"$$target" && chmod $3 "$$target" || exit; done
install_units = $(call install_edited,$1,$(PREFIX)/lib/systemd/system,644,s|/usr/sbin/|$(sbin)/|)
to_libexec = s|/usr/libexec/relevo|$(libexec)|

# A recipe for two targets, so that neither installs anything before all of its files are built.
define install_agents
	install -d '$(DESTDIR)$(ocf)' '$(DESTDIR)$(libexec)' '$(DESTDIR)$(drbd)' \
		'$(DESTDIR)$(sbin)' '$(DESTDIR)$(man)/man7' '$(DESTDIR)$(man)/man8' '$(DESTDIR)$(bash)'
	install -m 755 $(agents) '$(DESTDIR)$(ocf)'
	install -m 755 $(fences) $(daemons) '$(DESTDIR)$(sbin)'
	install -m 755 $(helpers) $(scripts) '$(DESTDIR)$(libexec)'
	install -m 755 $(handlers) '$(DESTDIR)$(drbd)'
	install -m 644 $(pages) '$(DESTDIR)$(man)/man7'
	install -m 644 $(fence_pages) '$(DESTDIR)$(man)/man8'
	install -m 644 $(completions) '$(DESTDIR)$(bash)'
	for folder in $(units_d); do \
		install -D -m 644 lib/systemd/relevo.conf "$(DESTDIR)$$folder/relevo.conf"; done
	$(call install_units,$(filter-out $(command_services),$(services)))
	$(call install_edited,$(qdevice_drop_in),$(PREFIX)/lib/systemd/system/corosync-qdevice.service.d,644,$(to_libexec))
	$(call install_edited,$(rules),$(PREFIX)/lib/udev/rules.d,644,$(to_libexec))
	$(call install_edited,$(hook),$(PREFIX)/share/initramfs-tools/hooks,755,s|/usr/lib/|$(PREFIX)/lib/|; $(to_libexec))
endef

install install-agents: lib/systemd/relevo.conf $(qdevice_drop_in) $(services) $(rules) $(hook)
install-agents: agents
	$(install_agents)

install: programs $(shared)
	$(install_agents)
	install -d '$(DESTDIR)$(share)'
	install -m 755 $(commands) '$(DESTDIR)$(sbin)'
	install -m 644 $(command_pages) '$(DESTDIR)$(man)/man8'
	install -m 644 $(command_completions) '$(DESTDIR)$(bash)'
	install -m 644 $(shared) '$(DESTDIR)$(share)'
	$(call install_units,$(command_services))

# What the lab's nodes see over their /usr.
stage: $(B)/stage.stamp
$(B)/stage.stamp: $(installed) lib/systemd/relevo.conf $(qdevice_drop_in) $(services) $(shared) $(rules)
	@$(MAKE) --no-print-directory -s install DESTDIR=$(B)/stage
	@rm -f $(filter-out $(addprefix $(B)/stage$(ocf)/,$(notdir $(agents))), \
		$(wildcard $(B)/stage$(ocf)/*)) \
		$(filter-out $(addprefix $(B)/stage$(sbin)/,$(notdir $(fences) $(daemons) $(commands))), \
		$(wildcard $(B)/stage$(sbin)/*))
	@touch $@

# docs/development.md and tests/README.md describe these targets.
define HELP
make deps    installs what the build and the tests need (deps-build: the build alone)
make         builds all programs, under build/
make install PREFIX=/usr DESTDIR=
make agents  all but the relevo command (install-agents and check-agents install and test that)
make demo    shows a failover on this machine
make check   the tests (check-fast: a minute of them; check ONLY=vip: one suite)
make check-all  all tests, for hours; resumes (MINUTES=60: a time limit; check-list: what has passed)
make style   what the tests refuse without running anything
make deb     packages, in build/deb (make rpm: in build/rpm)
make clean   removes build/
endef
help:
	$(info $(HELP))
	@:

deps-build deps-deb deps-demo deps-check deps-night deps-bench: deps-%:
	@tests/deps $*
deps: deps-check

demo: deps-demo
	@echo 'Building relevo and the test hosts'
	@$(MAKE) --no-print-directory $(parallel) COMMON_PCH=$(filter cc gcc,$(CC)) lab-guest lab-uml all >/dev/null
	@tests/demo/demo --lab $(LAB) $(if $(KEEP),--keep)

# What the test hosts boot: most of the time that takes is a download's, so compilers run beside it.
lab-guest lab-uml lab-probe-qemu: lab-%:
	@tests/lab/$*
lab-guest: lab-probe-qemu
# The tests start the lab's Python a thousand times, mostly where it must not write its bytecode.
lab-bytecode:
	@PATH=/usr/bin:$$PATH python3 -m compileall -q tests/lab tests/support

# A variable as an option of the runner. It counts only on the command line, so that a variable
# of the environment cannot shorten a run.
comma := ,
option = $(if $(and $(value $1),$(filter command,$(origin $1))),--$2='$(subst ','\'',$(value $1))')
selection = $(call option,FILTER,filter) $(call option,MINUTES,minutes)
is_set = $(filter-out 0 no false off,$($1))

# What a change is likely to break; with ONLY=NAME one suite, whole. A suite that was renamed
# (tests/runner/suites.py) is listed here under both names.
night_only := benchmarks booted% operations% import import-v2v dashboard page docs-% relevo-hosts relevo-join vip-openvswitch
deps_of_only := deps-$(if $(filter $(night_only),$(subst $(comma), ,$(ONLY))),night,check)
check: $(deps_of_only)
	@$(MAKE) --no-print-directory $(parallel) COMMON_PCH=$(if $(CI),,$(filter cc gcc,$(CC))) lab-guest lab-uml lab-bytecode all fakes explore
	@tests/run $(if $(ONLY),--only '$(ONLY)') $(selection)

# Continues where the last run on this code stopped.
check-all: deps-night
	@$(MAKE) --no-print-directory $(parallel) lab-guest lab-uml lab-bytecode all fakes explore
	@tests/run --all $(call option,ONLY,only) $(selection) $(if $(call is_set,AGAIN),--again)
check-list:
	@tests/run --list $(if $(ONLY),--only '$(ONLY)')

# What tells one release of a distribution from another: here, and inside roots of others.
check-release: deps-check
	@$(MAKE) --no-print-directory $(parallel) lab-guest lab-bytecode all fakes explore
	@tests/run --release
check-platforms: deps-check
	@tests/platforms $(ONLY)

# What needs no run of anything; check has it, too.
style: deps-check
	@$(MAKE) --no-print-directory $(parallel) programs
	@tests/run --only style

check-fast: deps-check
	@$(MAKE) --no-print-directory $(parallel) all fakes
	@tests/lab/guest
	@tests/run --fast

check-agents: deps-check
	@$(MAKE) --no-print-directory $(parallel) lab-guest lab-bytecode agents $(agent_fakes)
	@$(MAKE) --no-print-directory -s install-agents DESTDIR=$(B)/stage
	@tests/run --agents $(call option,ONLY,only) $(selection)

# What a package build runs: it installs nothing, and needs no root and no test host.
check-unprivileged: programs $(B)/units
	@LDLIBS='$(LDLIBS)' tests/unprivileged/run $(B) $(CC) $(CPPFLAGS) $(CFLAGS) $(LDFLAGS)

bench: deps-bench
	@$(MAKE) --no-print-directory all
	@tests/lab/guest
	@tests/lab/uml
	@tests/lab/dom0
	@tests/bench/bench $(if $(ONLY),--only $(ONLY)) $(if $(RUNS),--runs $(RUNS))

soak: $(deps_of_only)
	@$(MAKE) --no-print-directory $(parallel) lab-bytecode all fakes explore
	@tests/lab/guest
	@tests/lab/uml
	@tests/soak/soak $(if $(ONLY),--only $(ONLY)) $(if $(RUNS),--runs $(RUNS)) \
		$(if $(MINUTES),--minutes $(MINUTES)) $(if $(SEED),--seed $(SEED)) \
		$(if $(FIRST),--first $(FIRST)) $(if $(REPLAY),--replay '$(REPLAY)') $(if $(call is_set,BUSY),--busy)

# A release's sources, and packages made of them.
dist:
	@packaging/dist $(VERSION) $(B)
	@echo $(B)/relevo-$(VERSION).tar.xz

deb: deps-deb dist
	@packaging/deb $(B)/relevo-$(VERSION).tar.xz $(B)/deb

rpm: dist
	@packaging/rpm $(B)/relevo-$(VERSION).tar.xz $(B)/rpm

format: deps-check
	$(quiet)clang-format -i $(sources)

clean:
	rm -rf $(B)

-include $(shell find $(B)/obj $(B)/fakes -name '*.d' 2>/dev/null)
