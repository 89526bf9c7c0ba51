# The tiers of tests, which CONTRIBUTING.md describes. Tests/Runner builds what the chosen tests need,
# and runs them.

# The runner gets Debian's Python, since another one in PATH may be too old.
define run_tests
tools/check-swift --early
tools/phase packages "Installing what is missing from Debian, with no service enabled" \
    tools/install-packages $(BUILD_PACKAGES) python3
exec /usr/bin/python3 -B Tests/Runner/main.py $@ $(ONLY) $(if $(JOBS),--jobs $(JOBS)) \
    $(if $(REPEAT),--repeat $(REPEAT)) $(if $(ARGS),-- $(ARGS))
endef

# These share one debug build, unless the caller names other programs.
check test test-system update-test: PIPAM_PROGRAMS := \
    $(if $(filter file,$(origin PIPAM_PROGRAMS)),.build/debug,$(PIPAM_PROGRAMS))
check test: BUILD_PACKAGES += $(LINTERS)
test-system test-shipped: BUILD_PACKAGES += debhelper mmdebstrap

.PHONY: check
check: ## Lint, and the quickest suites; ONLY=name runs any suite or scenario, REPEAT=n so often
	@$(run_tests)

.PHONY: test
test: ## Lint, all tests that need no server and no root, and the demo
	@$(run_tests)

.PHONY: test-system
test-system: ## The other tests: real servers, the browser, an installation (root)
	@Tests/Runner/check-rights $@
	@$(run_tests)

.PHONY: test-release
test-release: ## All that a release must pass beyond those (STAGES=some of them, OLD=earlier.deb; root)
	@Tests/Runner/check-rights $@
	@Tests/Runner/release $(STAGES)

.PHONY: test-shipped
test-shipped: ## Build the package, and run the scenarios on its programs (root)
	@Tests/Runner/check-rights $@
	@$(run_tests)

.PHONY: test-long
test-long: BUILD_PACKAGES += debhelper
test-long: ## More seeds, long scenarios and fuzzers, on the package's programs (root)
	@Tests/Runner/check-rights $@
	@$(run_tests)

.PHONY: update-test
update-test: ## Dynamic updates at three agents, also from Kea, certbot and Traefik (root)
	@$(MAKE) --no-print-directory test-system ONLY="cluster_updates cluster_update_clients"

.PHONY: reference
reference: ## Write openapi.yaml, the page's types, the manual's lists, and the transcripts
	@PIPAM_WRITE_REFERENCE=1 PIPAM_PROGRAMS=.build/debug $(MAKE) --no-print-directory check \
	    ONLY="api_reference PipamAgentTests.ReferencePageTests SetupTests.ManPageTests \
	    OperationsTests.ProblemTranscriptTests"
	@PIPAM_WRITE_REFERENCE=1 PIPAM_PROGRAMS=.build/debug $(MAKE) --no-print-directory check \
	    ONLY=page_problems

.PHONY: layout-test
layout-test: BUILD_PACKAGES += debhelper user-mode-linux
layout-test: servers $(PROGRAMS) ## Follow guests' frames through real bridges, in user-mode Linux
	@.build/servers/bin/python Tests/Layouts/run $(PIPAM_PROGRAMS)/pipam-observer
