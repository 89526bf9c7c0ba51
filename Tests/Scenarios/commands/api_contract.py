#!/usr/bin/env python3
"""Schemathesis sends a real agent whatever the OpenAPI document allows, and much that it forbids.

Every answer has to be one that the document describes, and the agent has to live through all of it,
and through a restart afterwards. It has a network of its own, since requests name addresses.
"""

import os
import pathlib
import subprocess
import sys

import host_lab
from page_lab import HERE, ROOT, Lab, Server, container
from rig.waiting import check, wait

SETTINGS = """\
[mapping."lab.example"]
networks = ["10.0.0.0/24", "2001:db8::/64"]
[network.lan]
prefix = "10.0.0.0/24"
ranges = ["10.0.0.100-10.0.0.199"]
"""
EXAMPLES = 25


def main() -> None:
    host_lab.enter()
    with Lab([container(100, "web1", "10.0.0.20/24")], SETTINGS) as lab:
        (node,) = lab.nodes
        wait("the guest", lambda: node.ask("guest", "show", "100").get("name"))
        relay = Server(HERE / "control_relay.py", node.directory / "control")
        done = subprocess.run(
            [
                pathlib.Path(sys.executable).with_name("schemathesis"),
                *("--config-file", HERE / "control_api_agent.toml"),
                *("run", ROOT / "Sources/Serve/ControlServing/openapi.yaml"),
                *("--url", relay.facts["url"], "--max-examples", str(EXAMPLES), "--seed", "1"),
                *sys.argv[1:],
            ],
            cwd=lab.directory,
            env=os.environ | {"SCHEMATHESIS_HOOKS": str(HERE / "control_hooks.py")},
        )
        relay.end()
        check("the agent still runs", node.agent.poll(), None)
        check("every answer is as the document says", done.returncode, 0)
        node.kill_agent()
        node.start_agent()
        wait("the zones after a restart", lambda: node.ask("zone", "list").get("zones"))


if __name__ == "__main__":
    main()
