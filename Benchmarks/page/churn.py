"""The memory of three agents while entries change: two serve four tabs each, and one serves none.

    churn_peak_mib_VIEWS, churn_rss_mib_VIEWS   the highest and the last resident size
    churn_cpu_s_VIEWS                           CPU time
    churn_imports                               how often 100 entries were renamed
"""

import pathlib
import time
from collections.abc import Iterator

import page_lab
from rig.waiting import wait

GUESTS = 1000
SECONDS = 75
SETTINGS = '[mapping."lab.example"]\nnetworks = ["10.0.0.0/8"]\n'
TABS = {
    "history": ("activity", "activity", "activity", "guests/1001"),
    "lists": ("", "guests", "networks", "records"),
    "none": (),
}


def cpu_seconds(node: page_lab.Node) -> float:
    """The agent's CPU time, from the clock that clock_getcpuclockid(3) returns."""
    return time.clock_gettime(~node.agent.pid << 3 | 2)


def memory_mib(node: page_lab.Node, field: str) -> float:
    status = pathlib.Path(f"/proc/{node.agent.pid}/status").read_text()
    return int(status.split(f"{field}:")[1].split()[0]) / 1024


def rename_entries(node: page_lab.Node) -> int:
    sheet, end, turn = node.directory / "hosts", time.monotonic() + SECONDS, 0
    while time.monotonic() < end:
        sheet.write_text("".join(f"10.9.0.{n} e{n}-{turn}.lab.example\n" for n in range(10, 110)))
        node.ctl("address", "import", "--yes", str(sheet))
        turn += 1
        time.sleep(0.7)
    return turn


def measure() -> Iterator[tuple[str, float]]:
    proxmox = page_lab.Server(page_lab.ROOT / "Benchmarks/scale/proxmox.py", GUESTS)
    with page_lab.Lab(proxmox, SETTINGS, len(TABS)) as lab, page_lab.chromium() as browser:
        nodes = dict(zip(TABS, lab.nodes, strict=True))
        wait(
            "names",
            lambda: nodes["none"].ask("status").get("guests", {}).get("named") == GUESTS,
            pause=1,
        )
        for name, node in nodes.items():
            for view in TABS[name]:
                page = browser.new_page(ignore_https_errors=True)
                page.goto(node.ctl("web").strip())
                page.wait_for_selector("main table")
                page.goto(f"{node.url}/#/{view}")
        yield "churn_imports", rename_entries(nodes["none"])
        for name, node in nodes.items():
            yield f"churn_peak_mib_{name}", memory_mib(node, "VmHWM")
            yield f"churn_rss_mib_{name}", memory_mib(node, "VmRSS")
            yield f"churn_cpu_s_{name}", cpu_seconds(node)
