# The three tiers of tests: `check` after every edit, `test` for every change, `test-long` for a
# release. A suite is a folder of Tests, or a suite within one such as ControlTests.TableTests.

SUITES := $(notdir $(wildcard Tests/*Tests))
# Suites that start no server and do not sleep.
QUICK := AddressAllocationTests ClusterMembershipTests ClusterStateTests ConfigurationFilesTests \
    ControlAnswersTests DNSWireTests ForeignZonesTests InternationalNamesTests InventoryTests \
    OpenSSLTests PlanningTests ProblemsTests ProvisioningTests RecordsTests ResolverSetupTests \
    SimulationTests TidyTests WebServingTests ZonesTests \
    GuestObservationTests.AddressChoiceTests GuestObservationTests.MachineLifeTests
# Suites that take minutes. They start first, so that the others run beside them.
SLOW := ClusterTests IntegrationTests TransferTests
LONG := SimulationTests.LongSimulationTests
# How many suites run at a time. Each has a process of its own and runs one test after the other, so
# that no test waits for a thread that another one blocks.
SUITE_JOBS ?= 3
# The output of the suites. What failed in it is printed again at the end.
TEST_LOG := .build/test.log
export REPEATED := $(CURDIR)/.build/repeated

empty :=
filter_of = ^($(subst $(empty) $(empty),|,$(strip $(1))))[./]
submake := $(MAKE) --no-print-directory --output-sync=target

.PHONY: tests
tests: dependencies engine
	@for product in $(TESTED); do swift build --product $$product || exit 1; done

.PHONY: check
check: BUILD_PACKAGES += $(LINTERS)
check: tests lint ## The quick part of make test: lint, and the suites without servers or sleeps
	@Tests/again --filter '$(call filter_of,$(QUICK))' --skip '$(call filter_of,$(LONG))'

.PHONY: reference
reference: tests ## Write the configuration keys, problem codes and commands into docs/ and man/
	@PIPAM_WRITE_REFERENCE=1 Tests/again --filter '\.(ReferencePage|ManPage)Tests/'

suite-%:
	@echo "# $*"
	@Tests/again --no-parallel --filter '$(call filter_of,$*)'

.PHONY: replay-test
replay-test:
	.build/servers/bin/python Tests/Servers/host_replay.py $(ARGS)

.PHONY: problem-test
problem-test:
	.build/servers/bin/python Tests/Servers/problems.py $(ARGS)

.PHONY: update-test
update-test:
	@Tests/Servers/install long
	unshare --net --mount --pid --fork --kill-child --mount-proc .build/servers/bin/python \
	    Tests/Servers/cluster_update_clients.py --program $(abspath $(PIPAM_PROGRAMS))/pipam $(ARGS)

.PHONY: test
test: BUILD_PACKAGES += debhelper mmdebstrap $(LINTERS)
test: dependencies ## Everything that a change must pass, with the programs of the package (root)
	@$(submake) --jobs=2 servers engine
	@rm -f $(REPEATED)
	@$(MAKE) --no-print-directory check $(PROGRAMS)
	@$(submake) --keep-going --jobs=$(SUITE_JOBS) \
	    $(addprefix suite-,$(SLOW) $(filter-out $(QUICK) $(SLOW),$(SUITES))) problem-test replay-test \
	    $(if $(filter shipped,$(PROGRAMS)),install-test) 2>&1 | tee $(TEST_LOG); \
	status=$${PIPESTATUS[0]}; \
	grep -aE '^(failed|FAILED|the tests ended|make.*: \*\*\* |[a-z-]+ WRONG: )' $(TEST_LOG); \
	cat $(REPEATED) 2> /dev/null || echo "no test was repeated"; exit $$status

.PHONY: test-long
test-long: BUILD_PACKAGES += debhelper user-mode-linux
test-long: servers tests $(PROGRAMS) ## The rest: 600 simulations, clients of updates, slow problems, more mutated inputs, recordings with pauses, user-mode Linux, fuzzers
	@Tests/Servers/install long
	@$(submake) --keep-going --jobs=2 $(LONG_PARTS) fuzz SECONDS=30

# The longest starts first, so that the others run beside it.
LONG_PARTS := long-inputs long-problems long-replays update-test long-month long-simulations long-layouts
.PHONY: $(LONG_PARTS)

long-inputs:
	.build/servers/bin/python Tests/Servers/mutated_inputs.py --programs $(PIPAM_PROGRAMS) --rounds 10

long-problems:
	.build/servers/bin/python Tests/Servers/problems.py --slow

long-replays:
	.build/servers/bin/python Tests/Servers/host_replay.py --pauses

long-month:
	[ ! -x .build/servers/tofu/bin/tofu ] || .build/servers/bin/python Tests/Servers/tofu_month.py --whole

long-simulations:
	Tests/again --filter '$(call filter_of,$(LONG))'

long-layouts:
	LAYOUTS=optional Tests/Layouts/run $(PIPAM_PROGRAMS)/pipam-observer

.PHONY: layout-test
layout-test: BUILD_PACKAGES += debhelper user-mode-linux
layout-test: $(PROGRAMS) ## Follow guests' frames through real bridges, in user-mode Linux
	@Tests/Layouts/run $(PIPAM_PROGRAMS)/pipam-observer
