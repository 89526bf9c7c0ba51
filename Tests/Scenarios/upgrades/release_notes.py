#!/usr/bin/env python3
"""The lines of a release's notes install the package of the host's architecture.

apt, dpkg and gpg are real, and work in a folder of their own. The packages hold one file each.
Needs root, and a network namespace of its own.
"""

import functools
import http.server
import os
import pathlib
import re
import subprocess
import tempfile
import threading

ROOT = pathlib.Path(__file__).resolve().parents[3]
VERSION = re.search(r"\((.*?)\)", (ROOT / "packaging/debian/changelog").read_text())[1]
KEY = "packages@lab.example"
PORT = 8080
PROJECT = f"http://127.0.0.1:{PORT}/pipam"


class Forge(http.server.SimpleHTTPRequestHandler):
    """Redirects to a release's files, as GitHub does."""

    def do_GET(self):
        file = re.fullmatch(
            rf"/pipam/releases/(latest/download|download/v{VERSION})(/.+)", self.path
        )
        if file:
            self.send_response(http.HTTPStatus.FOUND)
            self.send_header("Location", f"http://127.0.0.1:{PORT}{file[2]}")
            self.send_header("Content-Length", "0")
            self.end_headers()
        else:
            super().do_GET()


def run(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def add_package(folder, architecture, version=VERSION):
    tree = pathlib.Path(tempfile.mkdtemp(dir=folder))
    (tree / "DEBIAN").mkdir(mode=0o755)
    (tree / "DEBIAN/control").write_text(
        f"Package: pipam\nVersion: {version}\nArchitecture: {architecture}\n"
        f"Maintainer: pipam <{KEY}>\nDescription: one file\n"
    )
    (tree / "built-for").write_text(architecture)
    run("dpkg-deb", "--build", tree, folder)


def release(key):
    run(ROOT / "packaging/downloads", f"{PROJECT}/releases/latest/download", key, f"v{VERSION}")
    run("env", "-C", os.environ["DOWNLOADS"], "sha256sum", "--check", "SHA256SUMS")
    return run(ROOT / "packaging/release-notes", PROJECT)


def paste(notes, folder, architecture):
    """Runs the notes' lines on a new host; returns the architecture of what they installed."""
    host = pathlib.Path(tempfile.mkdtemp(dir=folder))
    for path in (
        "etc/apt/sources.list.d",
        "var/lib/dpkg",
        "var/lib/apt",
        "var/cache/apt",
        "var/log/apt",
    ):
        (host / path).mkdir(parents=True)
    (host / "var/lib/dpkg/status").touch()
    (host / "apt.conf").write_text(
        f'Dir "{host}"; APT::Sandbox::User ""; APT::Get::Assume-Yes "true";\n'
        f'APT::Architecture "{architecture}"; APT::Architectures {{ "{architecture}"; }};\n'
        f'DPkg::Options {{ "--root={host}"; "--log={host}/log"; "--force-architecture"; }};\n'
    )
    lines = ["mount --bind etc/apt /etc/apt || exit", *re.findall(r"(?m)^    (.*)", notes)]
    subprocess.run(
        ["unshare", "--mount", "bash", "-xc", "\n".join(lines)],
        cwd=host,
        env={"PATH": os.environ["PATH"], "APT_CONFIG": str(host / "apt.conf")},
        check=False,
    )
    installed = host / "built-for"
    return installed.read_text() if installed.exists() else None


def check_changes(notes):
    section = (ROOT / "CHANGELOG.md").read_text().split(f"\n## {VERSION}\n")[1].split("\n## ")[0]
    sources = f"{PROJECT}/blob/v{VERSION}/"
    assert notes.split("## Changes")[1].replace(sources, "").split() == section.split()
    for link in re.findall(r"\]\(([^)#]+)", notes):
        assert "://" in link, link
        assert not link.startswith(sources) or (ROOT / link.removeprefix(sources)).exists(), link


def check_releases(folder):
    add_package(folder, "amd64")
    notes = release(KEY)
    assert "no package for arm64" in notes
    assert paste(notes, folder, "amd64") == "amd64"
    assert paste(notes, folder, "arm64") is None

    add_package(folder, "arm64")
    notes = release(KEY)
    print(notes, flush=True)
    check_changes(notes)
    for architecture in ("amd64", "arm64"):
        assert paste(notes, folder, architecture) == architecture
    signed = folder / "downloads/InRelease"
    signed.write_text(signed.read_text().replace("Origin: pipam", "Origin: other"))
    assert paste(notes, folder, "amd64") is None, "apt does not check the signature"

    native = run("dpkg", "--print-architecture").strip()
    assert paste(release(key=""), folder, native) == native

    add_package(folder, "arm64", "9.9.9")
    mixed = [ROOT / "packaging/downloads", PROJECT, KEY, f"v{VERSION}"]
    refusal = subprocess.run(mixed, check=False, capture_output=True, text=True)
    assert refusal.returncode == 1 and "has version 9.9.9" in refusal.stderr, refusal


def main():
    run("ip", "link", "set", "lo", "up")
    with tempfile.TemporaryDirectory(prefix="pipam-release-") as folder:
        downloads = f"{folder}/downloads"
        os.environ.update(GNUPGHOME=folder, PACKAGES=folder, DOWNLOADS=downloads)
        forge = functools.partial(Forge, directory=downloads)
        server = http.server.ThreadingHTTPServer(("127.0.0.1", PORT), forge)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            run("gpg", "--batch", "--passphrase=", "--quick-generate-key", KEY, "ed25519", "sign")
            check_releases(pathlib.Path(folder))
        finally:
            run("gpgconf", "--kill", "all")


if __name__ == "__main__":
    main()
