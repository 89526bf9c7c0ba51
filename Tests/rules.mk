# The three tiers of tests: `check` after every edit, `test` for every change, `test-long` for a
# release. Tests/Runner builds what the chosen tests need, and runs them.

run_tests = exec python3 -B Tests/Runner/main.py $@ $(ONLY) $(if $(JOBS),--jobs $(JOBS)) \
    $(if $(ARGS),-- $(ARGS))

.PHONY: check
check: BUILD_PACKAGES += $(LINTERS)
check: PIPAM_PROGRAMS := $(if $(filter file,$(origin PIPAM_PROGRAMS)),.build/debug,$(PIPAM_PROGRAMS))
check: test-dependencies ## Lint, and the suites without servers; ONLY=name runs any suite or scenario
	@$(run_tests)

.PHONY: test
test: BUILD_PACKAGES += debhelper mmdebstrap $(LINTERS) $(TCMALLOC)
test: test-dependencies ## Everything that a change must pass, with the programs of the package (root)
	@$(run_tests)

.PHONY: test-long
test-long: BUILD_PACKAGES += debhelper user-mode-linux python3
test-long: test-dependencies ## The rest, before a release: more seeds, long scenarios, fuzzers (root)
	@$(run_tests)

.PHONY: update-test
update-test: ## Dynamic updates at three agents, also from Kea, certbot and Traefik (root)
	@$(MAKE) --no-print-directory test ONLY="cluster_updates cluster_update_clients"

.PHONY: test-dependencies
test test-long: NEEDS_ROOT := yes
test-dependencies:
	@tools/check-swift --early
	@[ -z "$(NEEDS_ROOT)" ] || [ "$$(id -u)" = 0 ] || \
	    { echo "These tests need root, for network namespaces; make check does not." >&2; exit 1; }
	@tools/phase packages "Installing what is missing from Debian, with no service enabled" \
	    tools/install-packages $(BUILD_PACKAGES)

.PHONY: reference
reference: ## Write openapi.yaml, the page's types, and the keys, codes and commands of the manual
	@PIPAM_WRITE_REFERENCE=1 PIPAM_PROGRAMS=.build/debug $(MAKE) --no-print-directory check \
	    ONLY="api_reference PipamAgentTests.ReferencePageTests SetupTests.ManPageTests"

.PHONY: layout-test
layout-test: BUILD_PACKAGES += debhelper user-mode-linux
layout-test: $(PROGRAMS) ## Follow guests' frames through real bridges, in user-mode Linux
	@Tests/Layouts/run $(PIPAM_PROGRAMS)/pipam-observer
