"""The Swift suites. A new folder below Tests is found by itself, and runs in `make test`."""

import re
from dataclasses import replace

from parts import LONG, ROOT, Suite

# These start no server and do not sleep.
QUICK = """
    AddressAllocationTests ClusterMembershipTests ClusterStateTests ConfigurationFilesTests
    DNSWireTests ForeignZonesTests ImportsTests InternationalNamesTests InventoryTests
    OpenSSLTests PlanningTests ProblemsTests ProvisioningTests RecordsTests ResolverSetupTests
    SimulationTests TidyTests WebServingTests ZonesTests
""".split()
# The same within a target that `make test` runs whole.
QUICK_WITHIN = [
    "GuestObservationTests.AddressChoiceTests",
    "GuestObservationTests.AddressEndTests",
    "GuestObservationTests.GuestAdviceTests",
    "GuestObservationTests.HeardIPv6Tests",
    "GuestObservationTests.HomeLifeTests",
]
# These start pipam, pipamctl or pipam-observer. The others run while those are compiled.
WITH_PROGRAMS = ["ControlTests", "HostNetworkTests", "IntegrationTests", "SetupTests"]
HELPERS = {
    "ConsensusTests": ("log-child",),
    "ControlTests": ("control-fixture",),
    "NameserverTests": ("zone-server",),
    "SimulationTests": ("simulate",),
}
# Suites that take minutes, and among how many processes their tests are dealt out.
SHARDS = {
    "ClusterStateTests": 2,
    "DynamicUpdateTests": 2,
    "IntegrationTests": 3,
    "PowerDNSTests": 2,
    "TransferTests": 2,
}
LONG_SIMULATIONS = "SimulationTests.LongSimulationTests"
SAMPLING = re.compile(r"\b(seeds|sampled)\(")
FOLDERS = {folder.name: folder for folder in (ROOT / "Tests").rglob("*Tests")}
TARGETS = sorted(FOLDERS)


def suite(tests: str) -> Suite:
    """One process for these tests."""
    target = tests.partition(".")[0]
    is_quick = target in QUICK or tests in QUICK_WITHIN
    return Suite(
        tests,
        tests=tests,
        skipped="" if tests.startswith(LONG_SIMULATIONS) else LONG_SIMULATIONS,
        tiers=("check", "test") if is_quick else ("test",),
        needs=("tests",)
        + ("servers",) * (not is_quick)
        + ("programs",) * (target in WITH_PROGRAMS),
        helpers=HELPERS.get(target, ()),
        seconds=150 if target in SHARDS or target in HELPERS else 60,
        computes=True,
    )


def shards(target: str) -> list[Suite]:
    whole, count = suite(target), SHARDS.get(target, 1)
    if count == 1:
        return [whole]
    return [replace(whole, name=f"{target}-{n + 1}", shard=(n, count)) for n in range(count)]


SUITES = [
    *(shard for target in TARGETS for shard in shards(target)),
    *(replace(suite(tests), tiers=("check",)) for tests in QUICK_WITHIN),
    replace(suite(LONG_SIMULATIONS), tiers=LONG, seconds=900),
    *(
        replace(suite(target), name=f"{target}-seeds", tiers=LONG, seconds=400, all_seeds=True)
        for target in TARGETS
        if any(SAMPLING.search(file.read_text()) for file in FOLDERS[target].rglob("*.swift"))
    ),
]
