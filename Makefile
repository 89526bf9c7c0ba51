# `make help` lists every target that has a ## comment.
SHELL := /bin/bash
.DEFAULT_GOAL := help

# Debian's packages: what the sources need, and what the Swift toolchain needs.
SOURCE_PACKAGES := $(shell cut -d ' ' -f 1 tools/build-packages)
# The compiler runs with huge pages, which save a tenth of its time, and with tcmalloc, which saves more.
TCMALLOC := libtcmalloc-minimal4$(if $(filter 12.%,$(file < /etc/debian_version)),,t64)
BUILD_PACKAGES := $(SOURCE_PACKAGES) ca-certificates git libncurses6 libsqlite3-0 libxml2 tzdata $(TCMALLOC)
# SwiftPM recompiles all manifests when any environment variable changes, so make's variables are unset.
# TMPDIR is below .build, because SwiftPM leaves folders behind in it.
SWIFT := env $(addprefix -u ,MAKEFLAGS MFLAGS MAKELEVEL MAKEOVERRIDES MAKE_TERMOUT MAKE_TERMERR SHLVL \
    OLDPWD ARGS DEMO FINAL JOBS OLD ONCE ONLY PRODUCTS REPEAT STAGES \
    PIPAM_NO_RETRIES PIPAM_NO_SKIPS PIPAM_PROGRAMS PIPAM_SEEDS) \
    LD_PRELOAD=libtcmalloc_minimal.so.4 \
    TMPDIR="$(CURDIR)/.build/tmp" GLIBC_TUNABLES=glibc.malloc.hugetlb=1 swift
# ONCE=1 compiles whole modules without debug information: quicker in a fresh clone, slower after an edit.
# Switching recompiles everything, so .build/once remembers the choice until ONCE= is given.
# If nothing was built or chosen yet, the demo and the tiers of CI choose it.
ifeq ($(wildcard .build/once .build/debug),)
ifneq ($(filter demo test test-system,$(MAKECMDGOALS)),)
export ONCE ?= 1
endif
endif
ONCE ?= $(file < .build/once)
DEBUG := $(SWIFT) build $(if $(ONCE),-debug-info-format none $(addprefix -Xswiftc ,\
    -whole-module-optimization -disable-batch-mode -num-threads 2 -no-emit-module-separately-wmo \
    -index-ignore-system-modules))
# A dependency's `import Foundation` would link these libraries, and double the program's size. pipam calls
# none of them, so they are left out; if that changes, the link fails (decision 6).
UNLINKED := Foundation FoundationInternationalization CoreFoundation _FoundationICU
# Add no linker flag that drops unwind tables: TOMLKit's C++ exceptions need them. `-z now` is Debian's
# hardening. The prefix maps keep the checkout's path out of the programs, for reproducible builds.
RELEASE := $(SWIFT) build -c release --static-swift-stdlib --disable-local-rpath -Xswiftc -use-ld=lld \
    -Xlinker -z -Xlinker now -Xcc -ffile-prefix-map=$(CURDIR)=. \
    $(addprefix -Xswiftc ,-file-prefix-map $(CURDIR)=.) $(foreach library,$(UNLINKED),\
    $(addprefix -Xswiftc ,-Xfrontend -disable-autolink-library -Xfrontend $(library)))
LINTERS := eslint node-typescript patch python3-venv python3-yaml shellcheck
SECONDS ?= 600
# Builds the three programs in one run, or only those that PRODUCTS names.
build_with = $(if $(PRODUCTS),$(foreach name,$(PRODUCTS),$1 --product $(name) &&) true,PIPAM_TESTS= $1)
# The folder of the programs that tests start. With .build/debug no package is built.
SHIPPED := .build/shipped
export PIPAM_PROGRAMS ?= $(SHIPPED)
PROGRAMS := $(if $(filter $(SHIPPED),$(PIPAM_PROGRAMS)),shipped,build)

.PHONY: help
help: ## List the targets
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/:.*## /\t/' | expand -t 16

.PHONY: dependencies
dependencies: ## Install Debian's packages that swift build needs (asks sudo)
	@tools/check-swift --early
	@tools/install-packages $(BUILD_PACKAGES)
	@tools/check-swift
	@mkdir -p .build/tmp
	@[ '$(origin ONCE)' = file ] || echo '$(ONCE)' > .build/once

.PHONY: libraries
libraries:
	@tools/install-packages $(filter lib% zlib%,$(SOURCE_PACKAGES))

.PHONY: servers
servers: dependencies ## Install the servers that tests start; none is enabled as a service
	@Tests/Servers/install

.PHONY: fetch
fetch: dependencies
	@[ -f .build/workspace-state.json ] || $(SWIFT) package resolve

.PHONY: build
build: dependencies ## Build the programs (debug)
	@$(call build_with,$(DEBUG))

.PHONY: build-tests
# SwiftPM also refuses an import that Package.swift does not allow.
build-tests: dependencies
	@$(DEBUG) --build-tests --explicit-target-dependency-import-check error

.PHONY: release
release: dependencies ## Build the programs as they are shipped
	@$(call build_with,$(RELEASE))

.PHONY: deb
deb: BUILD_PACKAGES += debhelper
deb: release ## Build the Debian package into .build/packages (FINAL=1: smaller, and debug symbols beside it)
	@packaging/build

.PHONY: shipped
shipped: deb ## Unpack the programs of the package into .build/shipped, where tests find them
	@packaging/unpack .build/packages/pipam_*.deb $(SHIPPED)

.PHONY: downloads
downloads: BUILD_PACKAGES += apt-utils gnupg
downloads: dependencies ## Put the package of make deb, checksums and, with KEY, apt's files into .build/downloads
	@[ -n "$(URL)" ] || { sed -n '2,4p' packaging/downloads; exit 2; }
	@packaging/downloads '$(URL)' '$(KEY)' '$(TAG)'

.PHONY: repository
repository: BUILD_PACKAGES += apt-utils gnupg
repository: dependencies ## Add the package of make deb to an apt repository (URL=... KEY=who signs)
	@[ -n "$(URL)" ] || { sed -n '2,4p' packaging/repository; exit 2; }
	@packaging/repository .build/packages/pipam_*.deb '$(URL)' '$(KEY)'

.PHONY: package-check
package-check: BUILD_PACKAGES += debhelper lintian mmdebstrap
package-check: dependencies ## Check the package of make deb, and install it in chroots (root)
	@Tests/Package/check .build/packages/pipam_*.deb

.PHONY: install-test
install-test: BUILD_PACKAGES += mmdebstrap
install-test: dependencies ## Install the package of make deb in a chroot of this Debian (root)
	@Tests/Package/chroot-install .build/packages/pipam_*.deb \
	    "$$(. /etc/os-release && echo "$$VERSION_CODENAME")"

.PHONY: vm-test
vm-test: BUILD_PACKAGES += mmdebstrap user-mode-linux e2fsprogs apt-utils gnupg
vm-test: servers ## Try the package of make deb under systemd (SUITE=bookworm, ONLY=lone, CONTAINERS=1; root)
	@Tests/Package/run .build/packages/pipam_*.deb $(ONLY)

.PHONY: demo
demo: ## Show the main job on a made-up cluster (DEMO=keep stays up, PACKAGE=file.deb compiles nothing)
	@Tests/Demo/run

.PHONY: pictures
pictures: servers build ## Save pictures of the demo's page in .build/pictures, and the README's in docs/
	@DEMO=pictures .build/servers/bin/python Tests/Demo/demo.py > /dev/null
	cp .build/pictures/{page,map}.png docs

include Tests/rules.mk

.PHONY: mixed-test
mixed-test: servers ## Test a cluster that mixes etcd 3.4 and 3.5 (OLD=pipam of Debian 12 NEW=of 13)
	@[ -n "$(OLD)" ] && [ -n "$(NEW)" ] || { sed -n '2,20p' Tests/Scenarios/upgrades/mixed_cluster.py; exit 2; }
	.build/servers/bin/python Tests/Scenarios/upgrades/mixed_cluster.py --old '$(OLD)' --new '$(NEW)'

.PHONY: upgrade-test
upgrade-test: servers ## Upgrade a cluster under queries (OLD=pipam of the release before NEW=of this one)
	@[ -n "$(OLD)" ] && [ -n "$(NEW)" ] || { sed -n '2,20p' Tests/Scenarios/upgrades/upgrade_cluster.py; exit 2; }
	.build/servers/bin/python Tests/Scenarios/upgrades/upgrade_cluster.py --old '$(OLD)' --new '$(NEW)' $(ARGS)

.PHONY: compare-test
compare-test: servers ## Compare two versions on random commands (OLD and NEW as above, ARGS="--seeds 1-200"; root)
	@[ -n "$(OLD)" ] && [ -n "$(NEW)" ] || { echo 'name two programs pipam, as OLD= and NEW=' >&2; exit 2; }
	PIPAM_PROGRAMS='$(dir $(NEW))' .build/servers/bin/python -B \
	    Tests/Scenarios/upgrades/random_commands.py '$(dir $(OLD))' $(ARGS)

.PHONY: directories-test
directories-test: servers ## Open data directories that releases write at random (OLD=their folders; root)
	@[ -n "$(OLD)" ] || { echo 'name the folders of released programs, as OLD="A B ..."' >&2; exit 2; }
	.build/servers/bin/python -B Tests/Scenarios/upgrades/write_directories.py \
	    .build/directories $(OLD) $(ARGS)
	PIPAM_PROGRAMS='$(dir $(or $(NEW),.build/debug/pipam))' .build/servers/bin/python -B \
	    Tests/Scenarios/upgrades/released_directories.py .build/directories

.PHONY: netbox-test
netbox-test: BUILD_PACKAGES += debhelper
netbox-test: servers $(PROGRAMS) ## Test against a real NetBox (ARGS="--guests 60 --rounds 5" for less)
	PIPAM_TESTS=NetBoxTests $(DEBUG) --product pipamPackageTests
	Tests/NetBox/server swift test --skip-build --no-parallel --filter '^NetBoxTests\.'
	Tests/NetBox/server .build/servers/bin/python Tests/Scenarios/ipam/netbox_guests.py \
	    --program $(PIPAM_PROGRAMS)/pipam $(ARGS)
	Tests/NetBox/server .build/servers/bin/python Tests/Scenarios/ipam/provider_edits.py
	Tests/NetBox/server .build/servers/bin/python Tests/Scenarios/ipam/claim_networks.py
	Tests/NetBox/server .build/servers/bin/python Tests/Scenarios/ipam/entry_rows.py
	Tests/NetBox/server .build/servers/bin/python Tests/Scenarios/ipam/edited_rows.py
	Tests/NetBox/server .build/servers/bin/python Tests/Scenarios/ipam/edited_rows.py --fields
	.build/servers/bin/python Tests/Scenarios/ipam/ipam_servers.py --program $(PIPAM_PROGRAMS)/pipam

BENCHMARKS := collect-bench powerdns-bench netbox-bench cluster-bench zone-server dns-bench

.PHONY: build-benchmarks
build-benchmarks: dependencies
	@$(foreach name,$(BENCHMARKS),PIPAM_BENCHMARKS=1 $(RELEASE) --product $(name) &&) true

.PHONY: bench
bench: BENCHED := $(if $(filter netbox,$(ONLY)),netbox-bench,$(BENCHMARKS))
# Benchmarks run the optimised programs directly, so no package is built.
bench: export PIPAM_PROGRAMS := $(CURDIR)/.build/release
bench: servers ## Compare speed with other programs (ONLY=name for one benchmark, ARGS= for its options)
	@# The NetBox benchmark does not start the agent.
	$(if $(filter netbox,$(ONLY)),,$(call build_with,$(RELEASE)))
	@# The benchmarks in this list need only the agent, and no program of their own.
	@for product in $(if $(filter footprint scale host page smartproxy updates wide,$(ONLY)),,$(BENCHED)); do \
	    PIPAM_BENCHMARKS=1 $(RELEASE) --product $$product || exit 1; \
	done
	@[ -z "$(ONLY)" ] || [ -x "Benchmarks/$(ONLY)/run" ] || \
	    { echo "no benchmark $(ONLY); there are: $$(ls Benchmarks)" >&2; exit 2; }
	@for name in $(or $(ONLY),$(notdir $(wildcard Benchmarks/*))); do \
	    echo "# $$name"; .build/servers/bin/python Benchmarks/$$name/run $(ARGS) || exit 1; \
	done

.PHONY: soak
soak: servers ## Change a zone a million times under queries and transfers (ARGS=--commits n)
	PIPAM_BENCHMARKS=1 $(RELEASE) --product zone-server
	.build/servers/bin/python Benchmarks/dns/soak $(ARGS)

.PHONY: simulate
simulate: dependencies ## Simulate clusters (SEEDS=n from FIRST=n on, NODES=3|5, KIND=elections|migration, or one SEED=n)
	$(RELEASE) --product simulate
	@Tests/Simulation/simulate/run .build/release/simulate $(if $(NODES),--nodes $(NODES)) \
	    $(if $(KIND),--kind $(KIND)) \
	    $(if $(SEED),--first $(SEED) --seeds 1,--first $(or $(FIRST),0) --seeds $(or $(SEEDS),500))

.PHONY: mutants
mutants: dependencies ## Check that the tests catch each bug in Tests/Mutants (ONLY=name for one)
	@Tests/Mutants/run $(ONLY)

include Tests/Fuzz/rules.mk

# swift format opens all its files at once, and a user may have only 1,024 open.
on_swift_files := tools/project-files | grep '\.swift$$' | xargs -n 500 -d '\n'

.PHONY: lint
lint: BUILD_PACKAGES += $(LINTERS)
lint: dependencies ## Check Swift's format and the scripts
	@set -o pipefail; $(on_swift_files) swift format lint --strict --parallel
	@Tests/Lint/run

.PHONY: format
format: ## Format the Swift sources
	@set -o pipefail; $(on_swift_files) swift format --in-place --parallel
