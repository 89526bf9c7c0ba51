"""The scenarios, in `make test-system` unless `tiers` is given. Each script says what it checks.

A variant "-sample" is the share that `make test-system` has time for; `make test-shipped` runs the
whole in its place.
"""

import functools
import shlex

from expectations import (
    answers_validate,
    clients_were_served,
    counts,
    peers_agree,
    says,
    taken_and_refused,
)
from parts import IS_SHIPPED, LONG, PLAIN, PROGRAMS, QUICK, ROOT, SERVERS, SHIPPED, SYSTEM, Scenario

PYTHON = str(SERVERS / "bin/python")
# The namespaces end with the script, so that the machine itself is not touched.
ISOLATED = ("unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc")
# The folder of the programs, as a word of the shell.
FOLDER = shlex.quote(str(PROGRAMS))
ZONE_SERVER = shlex.quote(str(ROOT / ".build/debug/zone-server"))
TOFU = "tofu/bin/tofu"
# The procedures of owner/interruptions.py: the number of hosts, and the stride and tiers of the
# short run.
INTERRUPTED = {
    "reset": (3, 20, SHIPPED),
    "founding": (1, 20, SHIPPED),
    "recovery": (2, 20, SHIPPED),
    "restore": (1, 5, SYSTEM),
    "merge": (1, 20, SYSTEM),
}
REPLAYED_SAMPLE = "ct-rename ct-restore-new-vmid sdn-vm-create-start vm-migrate-live vm-rollback"
SCRIPTS = {
    path.stem: path
    for path in ROOT.glob("Tests/Scenarios/*/[a-z]*[a-z0-9]")
    if path.is_file() and path.suffix in ("", ".py")
}


def script(name: str, words: str = "", before: tuple[str, ...] = (), **fields) -> Scenario:
    """A script of Tests/Scenarios; in the name, a hyphen sets a variant apart from the file."""
    path = SCRIPTS[name.partition("-")[0]]
    python = [PYTHON] if path.suffix == ".py" else []
    command = (*before, *python, str(path), *shlex.split(words))
    fields.setdefault("needs", ("servers", "programs"))
    return Scenario(name, command=command, subject=path.parent.name, **fields)


def cluster(name: str, words: str = "", **fields) -> Scenario:
    """A script that starts agents on a network of its own."""
    return script(name, f"--program {FOLDER}/pipam {words}", ISOLATED, **fields)


def shell(name: str, line: str, needs=("servers", "programs"), **fields) -> Scenario:
    return Scenario(name, command=("bash", "-c", line), needs=needs, **fields)


name_server = functools.partial(
    script, needs=("servers", "tests"), helpers=("zone-server",), computes=True
)
DENIALS = ("nsec", "nsec3", "optout")
FLOODS = ("wildcard", "random", "cookies", "stream", "half_open", "overlong")

SCENARIOS = [
    # automation
    script("page_examples", seconds=40),
    script("page_examples-tofu", "tofu", requires=TOFU, tiers=LONG, seconds=50),
    script("page_inventory"),
    cluster("proxy_cluster", expect=counts("callers", 220)),
    cluster("proxy_dhcp"),
    script("proxy_guests"),
    script("recipes", seconds=50, computes=True),
    script("recipes-tofu", "tofu", requires=TOFU, tiers=SHIPPED, seconds=70, computes=True),
    script("tofu_month", requires=TOFU, seconds=90),
    script("tofu_month-whole", "--whole", requires=TOFU, tiers=LONG, seconds=400),
    # cluster
    cluster("cluster_alerts", seconds=90),
    cluster("cluster_backup", seconds=40),
    cluster("cluster_backup-lone", "--hosts 1"),
    script("cluster_checks_test", needs=("servers",)),
    cluster("cluster_clock"),
    cluster("cluster_faults-3", "--nodes 3 --rounds 6 --seed 1", expect=clients_were_served),
    cluster(
        "cluster_faults-5", "--nodes 5 --rounds 4 --seed 1", expect=clients_were_served, tiers=LONG
    ),
    cluster("cluster_history"),
    cluster("cluster_looking", seconds=70),
    cluster("cluster_night", tiers=SHIPPED, seconds=110),
    script("cluster_owner", "--hosts 3 roll_back renumber_all split_off recover", seconds=150),
    script("cluster_owner-moved", "--hosts 2 --seeds 1-4 recover remove_after_move", tiers=LONG),
    script("cluster_owner-rested", "--hosts 3 add_at_rest", tiers=LONG, seconds=90),
    script("cluster_owner-seeds", "--seeds 1-40", tiers=LONG, seconds=1800),
    script("cluster_owner-sites", "--hosts 1 --sites 1 join claims_at_once leave", seconds=60),
    script("cluster_owner-estates", "--sites 2 --seeds 1-12 --steps 8", tiers=LONG, seconds=1500),
    script("cluster_owner-copies", "--hosts 1 clone roll_back_to_the_night", seconds=60),
    *(
        script(f"cluster_owner-{name}{suffix}", f"--hosts {hosts} interrupt_{name} {more}", **how)
        for name, (hosts, stride, tiers) in INTERRUPTED.items()
        for suffix, more, how in (
            ("", f"--seeds 1-2 --stride {stride}", {"tiers": tiers, "seconds": 60}),
            ("-everywhere", "--seeds 1-4", {"tiers": LONG, "seconds": 900}),
        )
    ),
    cluster("cluster_removal", seconds=50),
    cluster("cluster_return", expect=counts("members", 3)),
    cluster("cluster_runbook", seconds=90),
    script("strict_rig"),
    script("unreachable_host", seconds=40),
    # commands
    script("api_contract", tiers=LONG, seconds=700),
    script("control_lists"),
    script("every_edit", tiers=SHIPPED, seconds=50),
    script("whole_entries", tiers=SHIPPED, seconds=40),
    *(
        script(
            f"mutated_inputs-{kind}",
            f"--programs {FOLDER} --only {kind}",
            expect=taken_and_refused(kind),
            tiers=LONG,
            seconds=60,
            computes=True,
        )
        for kind in ("settings", "guests", "commands")
    ),
    script("mutated_inputs-more", f"--programs {FOLDER} --rounds 10", tiers=LONG, seconds=1800),
    script("network_origins", tiers=SHIPPED, seconds=130),
    script("operator_edits"),
    script("sdn_networks"),
    script("typed_values"),
    script("workbook_import"),
    # dns
    cluster("cluster_resolvers", expect=counts("resolvers", 6), seconds=60),
    cluster("cluster_signing", expect=counts("killed", 2), seconds=40),
    cluster("cluster_update_clients", tiers=LONG, seconds=400),
    cluster("cluster_updates"),
    *(
        name_server(
            f"dns_differential-{seed}",
            f"{ZONE_SERVER} --queries 5000 --seed {seed}",
            expect=peers_agree(5000),
        )
        for seed in (1, 2)
    ),
    *(
        name_server(
            f"{name}-{denial}", f"{ZONE_SERVER} --queries 3000 --signed {denial}", expect=expect
        )
        for name, expect in (
            ("dns_differential", peers_agree(3000)),
            ("dns_validate", answers_validate),
        )
        for denial in DENIALS
    ),
    name_server(
        "dns_floods",
        f"--program {ZONE_SERVER} --queries 20000",
        expect=says(
            *(f"flood_{kind}_kb=" for kind in FLOODS), never=("more than", "does not answer")
        ),
    ),
    # hosts
    script("host_behind_guests", seconds=80),
    script("host_devices", seconds=60),
    *(script(f"host_duplicates-{way}", way, seconds=80) for way in ("guests", "devices")),
    script("host_duplicates-unheard", "unheard", seconds=20),
    script("host_ipv6", seconds=300),
    script("host_leases-changes", "changes", seconds=90),
    script("host_leases-ends", "ends", seconds=150),
    script("host_leases-owners", "owners", seconds=60),
    script("host_life", expect=says("queries="), seconds=40),
    script("host_listening", seconds=70),
    script("host_machines", requires="kernel/vmlinuz", seconds=60, computes=True),
    script("host_mending"),
    script("host_ports", seconds=60),
    cluster("host_months", seconds=50),
    *(
        script(f"host_moves-{n}", f"--rounds 8 --agents {n}", expect=says("wrong_answers=0\n"))
        for n in (1, 2)
    ),
    script("host_prefixes-radvd", "radvd", seconds=180),
    script("host_prefixes-dnsmasq", "dnsmasq", tiers=SHIPPED, seconds=180),
    script("host_prefixes-flood", "flood", tiers=SHIPPED, seconds=180),
    script("host_replay", tiers=SHIPPED, seconds=200, computes=True),
    script("host_replay-sample", REPLAYED_SAMPLE, seconds=40, computes=True),
    script("host_replay-pauses", "--pauses", tiers=LONG, seconds=600),
    # ipam
    script("claim_networks"),
    cluster("claims_cluster", expect=counts("callers", 220), seconds=40),
    script("edited_rows", seconds=60),
    script("edited_rows-fields", "--fields", seconds=40),
    script("entry_rows"),
    script("netbox_exchanges", needs=("servers",)),
    script("provider_edits", seconds=60),
    # page
    script("page_access"),
    script("page_browser", seconds=60, computes=True),
    script("page_widths", tiers=LONG, seconds=20, computes=True),
    script("page_conflicts", tiers=LONG, seconds=20),
    script("page_fields", tiers=LONG, seconds=120, computes=True),
    script("page_jobs", tiers=SHIPPED, seconds=50, computes=True),
    script("page_modules"),
    script("page_problems"),
    script("page_proxy"),
    script("page_scan"),
    script("page_sites", seconds=30),
    # problems
    script("problems", tiers=SHIPPED, seconds=600, computes=True),
    script("problems-sample", "--sample", seconds=300, computes=True),
    script("problems-slow", "--slow", tiers=LONG, seconds=2_400),
    # setup
    script("apt_sources", needs=("servers",)),
    script("hand_edits", seconds=50),
    script("own_domains"),
    script("reverse_proxy", seconds=80),
    script("laptop_names-check", "check", seconds=90),
    script("laptop_names-watch", "watch", tiers=SHIPPED, seconds=180),
    script("laptop_names-others", "others", seconds=90),
    script("firewall_and_page", FOLDER, seconds=40),
    script("first_setup", FOLDER),
    script("manual_output", before=ISOLATED, seconds=40),
    script("proxmox_host", FOLDER, seconds=60),
    script("three_hosts", FOLDER, seconds=40),
    # upgrades
    script("comparing_test", needs=("servers",)),
    script("mended_settings", before=ISOLATED, needs=("servers",)),
    script("release_notes", before=ISOLATED, needs=("servers",)),
    script("released_answers", before=ISOLATED),
    script("released_commands", before=ISOLATED, seconds=300),
    script("released_directories", seconds=60, computes=True),
    script("released_marks"),
    script("released_members"),
    script("released_state", tiers=SHIPPED, seconds=400),
    script("released_state-sample", "ac1c36e 7dea3bfd", seconds=80),
    # Outside Tests/Scenarios
    shell("lint", "make lint", (), tiers=QUICK, computes=True, builds=True),
    shell("runner", "python3 Tests/Runner/runner_test.py", (), tiers=QUICK),
    shell(
        "api_reference",
        "python3 Tests/Reference/main.py",
        ("tests",),
        tiers=QUICK,
        helpers=("control-fixture",),
    ),
    shell("mutants_apply", "Tests/Mutants/run --check", (), tiers=QUICK),
    shell(
        "demo",
        f"PIPAM={FOLDER}/pipam .build/servers/bin/python Tests/Demo/demo.py",
        ("demo-servers", "programs"),
        tiers=PLAIN,
    ),
    shell(
        "host_benchmark",
        "GUESTS=20 CHANGES=10 REST_SECONDS=0 .build/servers/bin/python Benchmarks/host/run",
        expect=says(
            "event_to_commit_p99_ms=",
            "stop_to_commit_max_ms=",
            "frame_listened_ratio=",
            "devices=20\n",
            "uplink_bulk_ratio=",
        ),
        seconds=60,
    ),
    shell(
        "install",
        "make install-test" if IS_SHIPPED else f"Tests/Package/try-programs {FOLDER}",
        seconds=100,
        computes=True,
        builds=True,
    ),
    shell(
        "layouts",
        f".build/servers/bin/python Tests/Layouts/run {FOLDER}/pipam-observer",
        tiers=LONG,
    ),
    shell("fuzz", "make fuzz SECONDS=30", tiers=LONG, seconds=900, computes=True, builds=True),
]
