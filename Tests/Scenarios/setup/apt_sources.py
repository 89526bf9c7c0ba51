#!/usr/bin/env python3
"""tools/install-packages goes on beside a source that refuses, and names it if it is needed.

The real apt asks two sources on loopback. It only downloads, and keeps its state in a folder.
"""

import functools
import http.server
import os
import pathlib
import tempfile
import threading

from page_lab import ROOT
from rig.commands import run_command
from rig.waiting import check

SETTINGS = """
Dir::Etc "{0}/etc"; Dir::State "{0}"; Dir::State::status "/dev/null"; Dir::Cache "{0}";
Acquire::http::Proxy "DIRECT"; APT::Get::Download-Only "true"; APT::Sandbox::User "root";
"""
FIELDS = "Version: 1\nArchitecture: all\nMaintainer: pipam\nDescription: empty\n"


class Sources(http.server.SimpleHTTPRequestHandler):
    has_subscription = False

    def do_GET(self) -> None:
        if self.path.startswith("/enterprise") and not self.has_subscription:
            self.send_error(401)
        else:
            super().do_GET()


def publish(source: pathlib.Path, *packages: str) -> None:
    for package in packages:
        (source / package / "DEBIAN").mkdir(parents=True)
        (source / package / "DEBIAN/control").write_text(f"Package: {package}\n{FIELDS}")
        run_command(["dpkg-deb", "--build", source / package])
    index = run_command(["apt-ftparchive", "packages", "."], cwd=source)
    (source / "Packages").write_text(index.stdout)


def main(folder: pathlib.Path, url: str) -> None:
    for name in ("etc/apt.conf.d", "etc/preferences.d", "lists/partial", "archives/partial"):
        (folder / name).mkdir(parents=True)
    publish(folder / "free", "for-all")
    publish(folder / "enterprise", "paid-one", "paid-two")
    lines = [f"deb [trusted=yes] {url}/{source} ./\n" for source in ("free", "enterprise")]
    (folder / "etc/sources.list").write_text("".join(lines))
    (folder / "apt.conf").write_text(SETTINGS.format(folder))
    environment = os.environ | {"APT_CONFIG": str(folder / "apt.conf")}

    def gets(package: str, refused: str = "") -> bool:
        run_command([ROOT / "tools/install-packages", package], refused=refused, env=environment)
        return any(folder.glob(f"archives/{package}_*.deb"))

    named = f"cannot read these sources: {url}/enterprise. "
    check("the other source's package comes", gets("for-all"), True)
    check("the source is named if no other has the package", gets("paid-one", named), False)
    Sources.has_subscription = True
    check("with a subscription it comes", gets("paid-one"), True)
    Sources.has_subscription = False
    check("the source is named after the subscription's end", gets("paid-two", named), False)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as directory:
        handler = functools.partial(Sources, directory=directory)
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        main(pathlib.Path(directory), f"http://127.0.0.1:{server.server_port}")
