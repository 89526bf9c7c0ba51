#!/usr/bin/env python3
"""What listening on machines' ports takes; `run` starts it, and it has namespaces of its own.

1,000 machines without a guest agent are taps that this program feeds. Prints name=value lines:

    agent_wakeups_per_second      how often a thread of a lone agent goes to sleep, at rest
    observer_wakeups_per_second   the same of the observer
    listening_observer_rss_mb     its memory with all ports open
    listening_observer_idle_cpu_percent
    lease_to_answer_ms            from a DHCP answer until DNS has its address, the slowest of 5
    lease_to_answer_with_agent_ms   the same for a machine whose guest agent has to be asked
    frame_ns                      processor time to pass a frame from tap to tap, with the two
                                  system calls; median of 61 rounds
    frame_listened_ratio          the same from a port that is listened on, divided by that
"""

import json
import os
import pathlib
import resource
import statistics
import sys
import tempfile
import time

sys.dont_write_bytecode = True
SERVERS = pathlib.Path(__file__).resolve().parents[2] / "Tests/Servers"
sys.path.append(str(SERVERS))
import guest_frames as frames  # noqa: E402
import host_lab  # noqa: E402
from host_lab import LOCAL, mac  # noqa: E402
from page_lab import Server  # noqa: E402
from rig.waiting import seconds_until, wait  # noqa: E402

PORTS = int(os.environ.get("GUESTS", "1000"))
REST_SECONDS = int(os.environ.get("REST_SECONDS", "30"))
PLAIN, WITH_AGENT, IGNORED = 1000, 1001, 1002
ROUTER = "02:00:00:00:00:01"
CONFIGURATION = """\
cluster.listen = "127.0.0.1:8553"
nameserver.listen = ["127.0.0.1:5300"]
listening.enabled = true
[mapping."lab.example"]
networks = ["10.20.0.0/15"]
"""
API = '[proxmox]\nurl = "{url}"\ntoken_id = "{token}"\ntoken_uuid = "{secret}"\n'


def address(vmid: int) -> str:
    return f"10.20.{vmid // 250}.{vmid % 250 + 1}"


def settings(vmid: int) -> dict[str, str]:
    return {
        "name": f"g{vmid}",
        "net0": f"virtio={mac(vmid)},bridge=vmbr0",
        "agent": str(int(vmid == WITH_AGENT)),
    }


def inside(given: str) -> dict:
    """What the guest agent says."""
    found = [{"ip-address": given, "ip-address-type": "ipv4", "prefix": 15}]
    return {
        "interfaces": [{"name": "eth0", "hardware-address": mac(WITH_AGENT), "ip-addresses": found}]
    }


def sleeps(pid: int) -> int:
    return sum(
        int(path.read_text().split("\nvoluntary_ctxt_switches:")[1].split()[0])
        for path in pathlib.Path(f"/proc/{pid}/task").glob("*/status")
    )


class Bench:
    """The host, with the guests' ends of their taps."""

    def __init__(self, host: host_lab.Host):
        self.host, self.taps = host, {}
        host.bridge("vmbr0", "eno0")
        for vmid in range(PLAIN, PLAIN + PORTS):
            text = "".join(f"{key}: {value}\n" for key, value in settings(vmid).items())
            host.files.put(vmid, "qemu", "#pipam%3A ignore\n" * (vmid == IGNORED) + text)
            host.start_machine(vmid, "vmbr0")
            self.taps[vmid] = frames.Tap(f"tap{vmid}i0")
        self.router = frames.Tap("router")
        host.ip("link set router master vmbr0 up")
        self.router.send(frames.arp(ROUTER, "10.20.0.1", "10.20.0.1"))
        host.files.tell()

    def start(self, more: str = "") -> None:
        host_lab.end(self.host.agent)
        self.host.configure(CONFIGURATION + more)
        self.host.start_agent()
        sockets = pathlib.Path("/proc/net/packet")
        wait("the agent", lambda: self.host.guest(PLAIN), pause=0.1)
        # Sockets on ports get all protocols.
        wait("sockets", lambda: sockets.read_text().count(" 0003 ") >= PORTS - 1, pause=0.1)

    def rest(self) -> None:
        for vmid, tap in self.taps.items():
            tap.send(frames.arp(mac(vmid), address(vmid), "10.20.0.1", to=ROUTER))
        wait("names", lambda: LOCAL.resolve(f"g{PLAIN + PORTS - 1}.lab.example"), pause=0.1)
        time.sleep(REST_SECONDS)
        agent, observer = self.host.agent.pid, self.host.observer.pid

        def counts() -> tuple[float, ...]:
            return sleeps(agent), sleeps(observer), time.clock_gettime(~observer << 3 | 2)

        before = counts()
        time.sleep(REST_SECONDS)
        rates = [
            (new - old) / max(1, REST_SECONDS) for new, old in zip(counts(), before, strict=True)
        ]
        status = pathlib.Path(f"/proc/{observer}/status").read_text()
        print(f"agent_wakeups_per_second={rates[0]:.1f}")
        print(f"observer_wakeups_per_second={rates[1]:.1f}")
        print(f"listening_observer_rss_mb={int(status.split('VmRSS:')[1].split()[0]) / 1024:.1f}")
        print(f"listening_observer_idle_cpu_percent={100 * rates[2]:.3f}", flush=True)

    def lease(self, vmid: int, given: str) -> float:
        """Milliseconds until DNS has the address."""
        self.taps[vmid].send(frames.lease_request(mac(vmid), given))
        self.router.send(frames.lease_grant(ROUTER, mac(vmid), given))
        return 1000 * seconds_until(
            "a lease", lambda: LOCAL.resolve(f"g{vmid}.lab.example") == [given], pause=0.002
        )

    def lease_with_agent(self) -> float:
        guests = self.host.directory / "guests.json"
        guests.write_text(
            json.dumps(
                {
                    "guests": [
                        {
                            "vmid": vmid,
                            "name": f"g{vmid}",
                            "config": settings(vmid),
                            "agent": inside("10.21.1.9") if vmid == WITH_AGENT else None,
                        }
                        for vmid in self.taps
                        if vmid != IGNORED
                    ]
                    + [
                        {
                            "vmid": IGNORED,
                            "config": {**settings(IGNORED), "description": "pipam: ignore"},
                        }
                    ]
                }
            )
        )
        proxmox = Server(SERVERS / "fakepve_cluster.py", guests, "--nodes", 1)
        self.start(API.format(**proxmox.facts) + f'ca_file = "{proxmox.facts["authority"]}"\n')
        wait(
            "the API",
            lambda: LOCAL.resolve(f"g{WITH_AGENT}.lab.example") == ["10.21.1.9"],
            pause=0.1,
        )
        time.sleep(REST_SECONDS)
        taken = []
        for given in (f"10.21.1.{number}" for number in range(1, 6)):
            proxmox.do("set", vmid=WITH_AGENT, agent=inside(given))
            taken.append(self.lease(WITH_AGENT, given))
            time.sleep(REST_SECONDS / 6)
        proxmox.end()
        return max(taken)

    def frame_nanoseconds(self, vmid: int) -> float:
        frame = frames.udp(mac(vmid), address(vmid), to=ROUTER)
        source, target = self.taps[vmid].file, self.router.file
        started = time.thread_time_ns()
        for _ in range(2000):
            os.write(source, frame)
            os.read(target, 2048)
        return (time.thread_time_ns() - started) / 2000


def main() -> None:
    host_lab.enter()
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    # Else each tap sends its own neighbour discovery to all others.
    pathlib.Path("/proc/sys/net/ipv6/conf/default/disable_ipv6").write_text("1")
    with tempfile.TemporaryDirectory(prefix="pipam-listening-") as folder:
        bench = Bench(host_lab.Host("pve1", pathlib.Path(folder)))
        bench.host.start_observer()
        bench.start()
        bench.rest()
        print(
            f"lease_to_answer_ms={max(bench.lease(PLAIN, f'10.21.0.{n}') for n in range(1, 6)):.0f}"
        )
        print(f"lease_to_answer_with_agent_ms={bench.lease_with_agent():.0f}")
        rounds = [
            (bench.frame_nanoseconds(IGNORED), bench.frame_nanoseconds(PLAIN + 3))
            for _ in range(61)
        ]
        print(f"frame_ns={statistics.median(plain for plain, _ in rounds):.0f}")
        ratio = statistics.median(listened / plain for plain, listened in rounds)
        print(f"frame_listened_ratio={ratio:.3f}")
        host_lab.end(bench.host.agent)


main()
