#!/usr/bin/env python3
"""What status advises when the other of two hosts does not answer, by what Proxmox sees of it."""

import signal

from page_lab import Lab, Node, check, container, wait_for


def remedy(node: Node) -> str:
    problems = node.ask("status").get("problems", [])
    return next((problem["remedy"] for problem in problems if problem["code"] == "no_quorum"), "")


def main() -> None:
    with Lab([container(100, "web", "10.20.0.10/24")], "", count=2) as lab:
        first, second = lab.nodes
        second.agent.send_signal(signal.SIGSTOP)
        try:
            wait_for(lambda: "Proxmox sees pve2 online" in remedy(first), "the network as remedy")
            check("a host that runs is no reason to recover", "recover" in remedy(first), False)
            lab.proxmox.do("offline", node="pve2")
            wait_for(lambda: "pipamctl cluster recover" in remedy(first), "recovery as remedy")
        finally:
            second.agent.send_signal(signal.SIGCONT)
        wait_for(lambda: not remedy(first), "the majority")


if __name__ == "__main__":
    main()
