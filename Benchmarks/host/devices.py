#!/usr/bin/env python3
"""What hearing devices on a bridge takes; `run` starts it, and it has namespaces of its own.

1,000 devices behind a tap each send one ARP request in 30 s. Prints name=value lines:

    devices                             how many the table has
    devices_observer_rss_mb             resident memory of pipam-observer
    devices_observer_idle_cpu_percent   of one processor, while they speak
    devices_agent_idle_cpu_percent      the same of the agent
    devices_commands_at_rest            commands about devices that the log got meanwhile
"""

import os
import pathlib
import sys
import tempfile
import time

sys.dont_write_bytecode = True
sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Servers"))
import guest_frames as frames  # noqa: E402
import host_lab  # noqa: E402
from rig.waiting import wait  # noqa: E402

DEVICES = int(os.environ.get("GUESTS", "1000"))
REST_SECONDS = int(os.environ.get("REST_SECONDS", "30"))
CONFIGURATION = """\
cluster.listen = "127.0.0.1:8553"
nameserver.listen = ["127.0.0.1:5300"]
listening.devices = true
[mapping."lab.example"]
networks = ["10.20.0.0/16"]
[network.lan]
prefix = "10.20.0.0/16"
bridge = "vmbr0"
"""
REQUESTS = [
    frames.arp(host_lab.mac(number), f"10.20.{number // 250 + 1}.{number % 250 + 1}", "10.20.0.1")
    for number in range(DEVICES)
]


def speak(uplink: frames.Tap, seconds: float) -> None:
    """Each device once, spread over this time."""
    for request in REQUESTS:
        uplink.send(request)
        time.sleep(seconds / DEVICES)


def recorded(host: host_lab.Host) -> int:
    rows = host.ask("network", "show", "lan")["rows"]
    return sum(row.get("holder", {}).get("kind") == "device" for row in rows)


def measure(host: host_lab.Host) -> None:
    host.ip("link add vmbr0 type bridge forward_delay 0", "link set vmbr0 up")
    uplink = frames.Tap("uplink")
    host.ip("link set uplink master vmbr0 up")
    host.files.tell()
    host.configure(CONFIGURATION)
    host.start_observer()
    host.start_agent()
    wait("the devices", lambda: speak(uplink, 1) or recorded(host) == DEVICES)
    speak(uplink, REST_SECONDS)

    def counts() -> list[float]:
        commands = host.ctl("events").count(" seen in ")
        times = [time.clock_gettime(~one.pid << 3 | 2) for one in (host.observer, host.agent)]
        return [*times, time.monotonic(), commands]

    before = counts()
    speak(uplink, REST_SECONDS)
    observer, agent, seconds, commands = (
        new - old for new, old in zip(counts(), before, strict=True)
    )
    status = pathlib.Path(f"/proc/{host.observer.pid}/status").read_text()
    print(f"devices={recorded(host)}")
    print(f"devices_observer_rss_mb={int(status.split('VmRSS:')[1].split()[0]) / 1024:.1f}")
    print(f"devices_observer_idle_cpu_percent={100 * observer / seconds:.3f}")
    print(f"devices_agent_idle_cpu_percent={100 * agent / seconds:.2f}")
    print(f"devices_commands_at_rest={commands}")


def main() -> None:
    host_lab.enter()
    with tempfile.TemporaryDirectory(prefix="pipam-devices-") as folder:
        host = host_lab.Host("pve1", pathlib.Path(folder))
        try:
            measure(host)
        finally:
            host_lab.end(host.agent)


main()
