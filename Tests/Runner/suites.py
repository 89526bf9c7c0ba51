"""The Swift suites. A new folder below Tests is found by itself."""

import re
from dataclasses import replace

from parts import LONG, PLAIN, QUICK, ROOT, SLOW_TESTS, SYSTEM, Suite

# These start no server and do not sleep.
QUICK_TARGETS = """
    AddressAllocationTests ClusterMembershipTests ClusterStateTests ConfigurationFilesTests
    DNSWireTests ForeignZonesTests ImportsTests InstallerTests InternationalNamesTests
    InventoryTests OpenSSLTests PlanningTests ProblemsTests ProvisioningTests RecordsTests
    ResolverSetupTests SimulationTests TidyTests WebServingTests ZonesTests
""".split()
# The same within another target.
QUICK_WITHIN = [
    "GuestObservationTests.GuestAddressSelectionTests",
    "GuestObservationTests.AddressRemovalRuleTests",
    "GuestObservationTests.GuestAdviceTests",
    "GuestObservationTests.HeardIPv6Tests",
    "GuestObservationTests.HomeLifeTests",
]
# These start pipam, pipamctl or pipam-observer.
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
FOLDERS = {path.name: path for path in ROOT.glob("Tests/**/*Tests") if any(path.rglob("*.swift"))}
TARGETS = sorted(FOLDERS)


def suite(tests: str) -> Suite:
    """One process for these tests."""
    target = tests.partition(".")[0]
    is_quick = target in QUICK_TARGETS or tests in QUICK_WITHIN
    return Suite(
        tests,
        tests=tests,
        skipped="" if tests.startswith(LONG_SIMULATIONS) else LONG_SIMULATIONS,
        tiers=QUICK if is_quick else SYSTEM,
        needs=("tests",)
        + ("servers",) * (not is_quick)
        + ("programs",) * (target in WITH_PROGRAMS),
        helpers=HELPERS.get(target, ()),
        seconds=150 if target in SHARDS or target in HELPERS else 60,
        computes=True,
    )


def quick(tests: str) -> Suite:
    return replace(suite(tests), slow=False)


def slow(target: str) -> Suite:
    """What `quick` leaves out of a target that starts no server."""
    whole = replace(suite(target), name=f"{target}-slow", tiers=SYSTEM, slow=True)
    # Beside the scenarios' agents, its minutes of computing get only a part of a core.
    return replace(whole, seconds=450) if target in SHARDS else whole


def plain(target: str) -> Suite:
    """The quick tests of a target that start no program and need no root."""
    return replace(quick(target), tiers=PLAIN, needs=("tests",), seconds=40, is_plain=True)


def rest(target: str) -> Suite:
    """The other tests of that target."""
    return replace(suite(target), name=f"{target}-system", is_rest=True)


def shards(whole: Suite) -> list[Suite]:
    count = SHARDS.get(whole.tests, 1)
    if count == 1:
        return [whole]
    return [replace(whole, name=f"{whole.name}-{n + 1}", shard=(n, count)) for n in range(count)]


MIXED_TARGETS = [target for target in TARGETS if target not in QUICK_TARGETS]
WITH_SLOW = {test.partition(".")[0] for test in SLOW_TESTS}
SUITES = [
    *(shard for target in QUICK_TARGETS for shard in shards(quick(target))),
    *(shard for target in QUICK_TARGETS if target in WITH_SLOW for shard in shards(slow(target))),
    *(plain(target) for target in MIXED_TARGETS),
    *(shard for target in MIXED_TARGETS for shard in shards(rest(target))),
    *(replace(quick(tests), tiers=("check",)) for tests in QUICK_WITHIN),
    replace(suite(LONG_SIMULATIONS), tiers=LONG, seconds=900),
    *(
        replace(suite(target), name=f"{target}-seeds", tiers=LONG, seconds=900, all_seeds=True)
        for target in TARGETS
        if any(SAMPLING.search(file.read_text()) for file in FOLDERS[target].rglob("*.swift"))
    ),
]
