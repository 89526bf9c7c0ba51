#!/usr/bin/env python3
"""What status advises when the other of two hosts does not answer, by what Proxmox sees of it."""

import signal

from page_lab import Lab, Node, container
from rig.waiting import check, wait


def remedy(node: Node) -> str:
    problems = node.ask("status")["problems"]
    return next((problem["remedy"] for problem in problems if problem["code"] == "no_quorum"), "")


def main() -> None:
    with Lab([container(100, "web", "10.20.0.10/24")], "", count=2) as lab:
        first, second = lab.nodes
        second.agent.send_signal(signal.SIGSTOP)
        try:
            wait("the network as remedy", lambda: "Proxmox sees pve2 online" in remedy(first))
            check("a host that runs is no reason to recover", "recover" in remedy(first), False)
            lab.proxmox.do("offline", node="pve2")
            wait("recovery as remedy", lambda: "pipamctl cluster recover" in remedy(first))
        finally:
            second.agent.send_signal(signal.SIGCONT)
        wait("the majority", lambda: not remedy(first))


if __name__ == "__main__":
    main()
