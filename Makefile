# One short line each; `make help` lists them.
SHELL := /bin/bash
.DEFAULT_GOAL := help

# Debian packages that the build needs beside the Swift toolchain.
BUILD_PACKAGES := libldns-dev libidn2-dev libssl-dev libcurl4-openssl-dev libjansson-dev libyaml-dev pkg-config \
    golang-go golang-etcd-server-dev
# Libraries that an `import Foundation` in a dependency would link: half of the program, ICU above
# all. Nothing of ours needs them; if that changes, the link fails (decision 6).
UNLINKED := Foundation FoundationInternationalization CoreFoundation _FoundationICU
# No flag of the link may change what a program does: TOMLKit, for one, needs the tables for unwinding.
# Debian wants all symbols bound at the start; equal sources make equal programs in any folder.
RELEASE := swift build -c release --static-swift-stdlib --disable-local-rpath -Xswiftc -use-ld=lld \
    -Xlinker -z -Xlinker now -Xcc -ffile-prefix-map=$(CURDIR)=. \
    $(addprefix -Xswiftc ,-file-prefix-map $(CURDIR)=.) $(foreach library,$(UNLINKED),\
    $(addprefix -Xswiftc ,-Xfrontend -disable-autolink-library -Xfrontend $(library)))
LINTERS := eslint node-typescript python3-venv shellcheck
SECONDS ?= 600
# What tests are made of. Built by name: `--build-tests` would build the programs and tests of every
# package that Package.swift names, more than a thousand files of C++ among them.
TESTED := control-fixture log-child simulate zone-server pipamPackageTests
# The folder of the programs that tests start. With .build/debug no package is built.
SHIPPED := .build/shipped
export PIPAM_PROGRAMS ?= $(SHIPPED)
PROGRAMS := $(if $(filter $(SHIPPED),$(PIPAM_PROGRAMS)),shipped,build)
# The consensus engine: etcd's, as an archive that SwiftPM finds through pkg-config.
ENGINE := .build/etcdraft
export PKG_CONFIG_PATH := $(CURDIR)/$(ENGINE)$(if $(PKG_CONFIG_PATH),:$(PKG_CONFIG_PATH))

.PHONY: help
help: ## List the targets
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/:.*## /\t/' | expand -t 16

.PHONY: dependencies
dependencies:
	@missing=; for package in $(BUILD_PACKAGES); do \
	    dpkg-query -W -f '$${db:Status-Status}' $$package 2>/dev/null | grep -qx installed \
	        || missing="$$missing $$package"; \
	done; \
	if [ -n "$$missing" ]; then \
	    echo "installing from Debian, with what they depend on (needs root):$$missing"; \
	    as_root=; [ "$$(id -u)" = 0 ] || as_root=sudo; \
	    $$as_root apt-get update -q && \
	    $$as_root env DEBIAN_FRONTEND=noninteractive \
	        apt-get install -y --no-install-recommends $$missing; \
	fi

.PHONY: servers
servers: dependencies
	@Tests/Servers/install

.PHONY: engine
engine: dependencies ## Build the consensus engine from Debian's etcd packages
	@Sources/System/CEtcdRaft/build $(ENGINE)

.PHONY: build
build: dependencies engine ## Build the programs (debug)
	swift build --product pipam
	swift build --product pipamctl
	swift build --product pipam-observer

.PHONY: release
release: dependencies engine ## Build the programs as they are shipped
	$(RELEASE) --product pipam
	$(RELEASE) --product pipamctl
	$(RELEASE) --product pipam-observer

.PHONY: deb
deb: BUILD_PACKAGES += debhelper
deb: release ## Build the Debian package into .build/packages
	@packaging/build

.PHONY: shipped
shipped: deb ## Unpack the programs of the package into .build/shipped, where tests find them
	@rm -rf $(SHIPPED) && mkdir $(SHIPPED)
	@dpkg-deb --fsys-tarfile .build/packages/pipam_*.deb | \
	    tar -x -C $(SHIPPED) --strip-components=3 --wildcards './usr/*bin/pipam*'
	@dpkg-deb --fsys-tarfile .build/packages/pipam_*.deb | \
	    tar -x -C $(SHIPPED) --strip-components=4 ./usr/share/pipam/page

.PHONY: downloads
downloads: BUILD_PACKAGES += apt-utils gnupg
downloads: dependencies ## Put the package of make deb, checksums and apt's files into .build/downloads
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
demo: ## Show the main job on a made-up cluster (DEMO=keep stays up)
	@echo "The demo installs what is missing of these, and starts no service:"
	@echo "  to build pipam, from Debian: $(BUILD_PACKAGES)"
	@echo "  to show it, from Debian: PowerDNS with SQLite, dig, Python"
	@echo "  a simulated Proxmox, from PyPI into .build/servers: fakepve"
	@Tests/Servers/install demo
	@$(MAKE) --no-print-directory build
	@.build/servers/bin/python Tests/Demo/demo.py

.PHONY: pictures
pictures: servers build ## Save pictures of the demo's page in .build/pictures, and the README's in docs/
	@DEMO=pictures .build/servers/bin/python Tests/Demo/demo.py > /dev/null
	cp .build/pictures/page.png docs/page.png

include Tests/rules.mk

.PHONY: mixed-test
mixed-test: servers ## One cluster of etcd 3.4 and 3.5 (OLD=pipam of Debian 12 NEW=of 13)
	@[ -n "$(OLD)" ] && [ -n "$(NEW)" ] || { sed -n '2,20p' Tests/Servers/mixed_cluster.py; exit 2; }
	.build/servers/bin/python Tests/Servers/mixed_cluster.py --old '$(OLD)' --new '$(NEW)'

.PHONY: upgrade-test
upgrade-test: servers ## Upgrade a cluster under queries (OLD=pipam of the release before NEW=of this one)
	@[ -n "$(OLD)" ] && [ -n "$(NEW)" ] || { sed -n '2,20p' Tests/Servers/upgrade_cluster.py; exit 2; }
	.build/servers/bin/python Tests/Servers/upgrade_cluster.py --old '$(OLD)' --new '$(NEW)'

.PHONY: netbox-test
netbox-test: BUILD_PACKAGES += debhelper
netbox-test: servers engine $(PROGRAMS) ## Show guests at a real NetBox (ARGS="--guests 60 --rounds 5" for less)
	PIPAM_TESTS=NetBoxTests swift build --product pipamPackageTests
	Tests/NetBox/server swift test --skip-build --no-parallel --filter '^NetBoxTests\.'
	Tests/NetBox/server .build/servers/bin/python Tests/Servers/netbox_guests.py \
	    --program $(PIPAM_PROGRAMS)/pipam $(ARGS)
	.build/servers/bin/python Tests/Servers/ipam_servers.py --program $(PIPAM_PROGRAMS)/pipam

.PHONY: bench
bench: BENCHED := $(if $(filter netbox,$(ONLY)),netbox-bench,collect-bench powerdns-bench netbox-bench \
    cluster-bench zone-server dns-bench)
# It builds its programs itself, and no package.
bench: export PIPAM_PROGRAMS := $(CURDIR)/.build/release
bench: servers engine ## Measure against others (ONLY=name for one of them, ARGS= for its options)
	@# The one of NetBox has no agent.
	$(if $(filter netbox,$(ONLY)),,$(RELEASE) --product pipam)
	$(if $(filter netbox,$(ONLY)),,$(RELEASE) --product pipam-observer)
	$(if $(filter netbox,$(ONLY)),,$(RELEASE) --product pipamctl)
	@# These run the agent alone.
	@for product in $(if $(filter footprint scale host page smartproxy updates,$(ONLY)),,$(BENCHED)); do \
	    PIPAM_BENCHMARKS=1 $(RELEASE) --product $$product || exit 1; \
	done
	@[ -z "$(ONLY)" ] || [ -x "Benchmarks/$(ONLY)/run" ] || \
	    { echo "no benchmark $(ONLY); there are: $$(ls Benchmarks)" >&2; exit 2; }
	@for name in $(or $(ONLY),$(notdir $(wildcard Benchmarks/*))); do \
	    echo "# $$name"; .build/servers/bin/python Benchmarks/$$name/run $(ARGS) || exit 1; \
	done

.PHONY: soak
soak: servers engine ## Change a zone a million times under queries and transfers (ARGS=--commits n)
	PIPAM_BENCHMARKS=1 $(RELEASE) --product zone-server
	.build/servers/bin/python Benchmarks/dns/soak $(ARGS)

.PHONY: simulate
simulate: engine ## Simulate clusters (SEEDS=n from FIRST=n on, NODES=3|5, KIND=elections, or one SEED=n)
	$(RELEASE) --product simulate
	@Tests/Simulate/run .build/release/simulate $(if $(NODES),--nodes $(NODES)) \
	    $(if $(KIND),--kind $(KIND)) \
	    $(if $(SEED),--first $(SEED) --seeds 1,--first $(or $(FIRST),0) --seeds $(or $(SEEDS),500))

.PHONY: mutants
mutants: engine ## Plant faults and demand that the simulation finds each (ONLY=name for one)
	@Tests/Mutants/run $(ONLY)

include Tests/Fuzz/rules.mk

.PHONY: lint
lint: BUILD_PACKAGES += $(LINTERS)
lint: dependencies ## Check Swift's format and the scripts; TidyTests checks the walls between modules
	swift format lint --strict --recursive --parallel Sources Tests Package.swift
	@Tests/Lint/run

.PHONY: format
format: ## Bring the sources into the format
	swift format --in-place --recursive --parallel Sources Tests Package.swift
