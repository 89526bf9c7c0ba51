#!/usr/bin/env python3
"""An upgrade mends the files that only earlier versions read, and keeps the originals.

Needs root, and a mount namespace of its own, in which /etc and /var/lib are replaced.
"""

import os
import pathlib
import shlex
import shutil
import subprocess
import tempfile

from rig.waiting import check

ROOT = pathlib.Path(__file__).resolve().parents[3]
OWN = pathlib.Path("/etc/pipam")
SHARED = pathlib.Path("/etc/pve/pipam/cluster.toml")
SECRETS = pathlib.Path("/etc/pve/priv/pipam")
KEPT = pathlib.Path("/var/lib/pipam/secrets")
DROP_IN = pathlib.Path("/etc/systemd/system/pipam.service.d/own.conf")
PEM = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
VALUE = 'a = "Łódź # 5 €"\n'
NAMES = (
    "proxmox = { token_uuid_file = 'my token', ca_file = \"/etc/pipam/ca.pem\" }\n"
    "[web]\ncertificate_file = chain.pem\nKey_File = “key.pem”\n# ca_file = 'unused'\n"
    '[cluster]\nsettings_file = "/etc/pipam/shared.json"\n'
)

# The content of a file before and after; None if it stays.
Files = dict[pathlib.Path, tuple[bytes, str | None]]
SETTINGS: list[tuple[bytes, str | None]] = [
    (VALUE.encode(), None),
    (VALUE.encode("utf-8-sig"), None),
    (VALUE.encode("utf-16"), None),
    (b"", None),
    (b'a = """\n```\n"""\n', None),
    (b"# \xfc\na = '#\xfc'\n", None),
    (VALUE.encode("utf-16-le"), VALUE),
    (VALUE.encode("utf-16-be"), VALUE),
    (f"\n```toml\n{VALUE}```\n\n".encode(), f"\n\n{VALUE}\n\n"),
    (f"```\n{VALUE}".encode("utf-8-sig"), f"\n{VALUE}"),
    ("```\r\na = 1\r\n```".encode("utf-16"), "\r\na = 1\r\n"),
    (b"// B\xfcro\n{}", "// B?ro\n{}"),
    (b"\xef\xbb\xbf// B\xfcro\n{}", "\ufeff// B?ro\n{}"),
    ("# нёё\n".encode("cp1251") + "# 😀\n".encode(), "# ???\n# 😀\n"),
    (b"```\ra = 1 # \xfc\rb = 2\r```", "\na = 1 # ?\nb = 2\n"),
    ("b = '#' # Сеть\n".encode("cp1251") + "# €\n".encode(), "b = '#' # ????\n# €\n"),
]
NAMED: Files = {
    OWN / "config.toml": (NAMES.encode("utf-16"), None),
    OWN / "my token": (b"```\nsecret\n```\n", "\nsecret\n\n"),
    OWN / "ca.pem": (PEM.encode() + PEM.encode("utf-16-le"), 2 * PEM),
    OWN / "chain.pem": (PEM.encode("utf-16") + PEM.encode(), 2 * PEM),
    OWN / "key.pem": (PEM.encode("utf-16-be"), PEM),
    OWN / "unused": ("secret".encode("utf-16-le"), None),
    OWN / "shared.json": (b'```\n{"ca_file": "marked.pem"}', '\n{"ca_file": "marked.pem"}'),
    OWN / "marked.pem": (f"Łódź\n{PEM}".encode("utf-16"), None),
    SECRETS / "tsig-router": ("secret".encode("utf-16-le"), "secret"),
    DROP_IN: (b"[Service]\nLoadCredential=netbox-token:/etc/pipam/credential\n", None),
    OWN / "credential": ("secret".encode("utf-16-le"), "secret"),
}
# Ways to name /etc/pipam/my key.
NAMING = [
    "# a\rkey_file = 'my key'\r",
    'key_file = """my key"""\n',
    "key_file = my key # a\r\n",
    "key_file:\n  my key\n",
    "ca_file:\nkey_file: my key\n",
    "key_file: >-\n  my key\n",
]
SECRET = ("secret".encode("utf-16-le"), "secret")


def run(*command: str | pathlib.Path) -> None:
    subprocess.run(command, check=True)


def mend(status: int = 0) -> str:
    done = subprocess.run(
        ROOT / "packaging/mend-settings", capture_output=True, text=True, check=False
    )
    check("the status and errors", (done.returncode, done.stderr), (status, ""))
    return done.stdout


def lay_out(files: Files) -> None:
    for folder in (OWN, SHARED.parent, SECRETS, DROP_IN.parent):
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
    for path, (content, _) in files.items():
        path.write_bytes(content)
        path.chmod(0o640)
        os.chown(path, 0, 33)


def is_mended(files: Files) -> None:
    lay_out(files)
    said = mend()
    for path, (before, after) in files.items():
        original = path.with_name(f"{path.name}.before-0.9.0")
        wanted = before if after is None else after.encode()
        check(f"{path} of {before!r}", path.read_bytes(), wanted)
        check(f"{original} is made", original.exists(), bool(after))
        check(f"{original} is named", str(original) in said, bool(after))
        if after:
            check(f"{original}", original.read_bytes(), before)
            modes = {(file.stat().st_mode & 0o777, file.stat().st_gid) for file in (path, original)}
            check(f"the permissions of {path}", modes, {(0o640, 33)})
    check("a second time", mend(), "")


def follows_names() -> None:
    for text in NAMING:
        is_mended({OWN / "config.toml": (text.encode(), None), OWN / "my key": SECRET})
    other = SHARED.with_name("other.toml")
    for option in (f"-c {other}", f'--config "{other}"', f"--config={other}"):
        files: Files = {
            DROP_IN: (f"[Service]\nExecStart=/usr/bin/pipam run {option}\n".encode(), None),
            other: (b"```\nkey_file = 'a'", "\nkey_file = 'a'"),
            other.with_name("a"): SECRET,
            OWN / "config.toml": (b"key_file = 'b'", None),
            OWN / "b": SECRET,
        }
        is_mended(files)


def may_start() -> bool:
    """Runs the unit's command for what is left to mend, with an agent that would refuse it."""
    unit = (ROOT / "systemd/pipam.service").read_text().replace("\\\n", "")
    line = next(line for line in unit.splitlines() if "mend-settings" in line)
    line = line.removeprefix("ExecStartPre=+").replace("/usr/bin/pipam", "false")
    words = shlex.split(line.replace("/usr/libexec/pipam", str(ROOT / "packaging")))
    return subprocess.run(words, capture_output=True, check=False).returncode == 0


def is_mended_at_a_start() -> None:
    token = SECRETS / "netbox-token"
    lay_out({token: SECRET})
    check("a start without an upgrade", (may_start(), token.read_bytes()), (True, SECRET[0]))
    KEPT.mkdir(parents=True)
    shutil.copy(token, KEPT)
    os.chown(KEPT, 33, 33)
    for mount in (("-t", "tmpfs", "away"), ("--bind", "-o", "ro", "/etc/pve")):
        lay_out({token: SECRET})
        run("mount", *mount, "/etc/pve")
        mend(1)
        check("a start while it cannot be written", may_start(), False)
        run("umount", "/etc/pve")
        check("a later start", (may_start(), token.read_bytes()), (True, b"secret"))
        check("what is left in /etc/pipam", list(OWN.iterdir()), [])


def without_quorum() -> None:
    for path, status in ((SHARED, 0), (SECRETS / "netbox-token", 1)):
        lay_out({path: (b"```\na = 1\n```\n", None)})
        run("mount", "--bind", "-o", "ro", "/etc/pve", "/etc/pve")
        check("it is said", f"{path} has a Markdown fence, and cannot" in mend(status), True)
        run("umount", "/etc/pve")
        check("it is mended later", f"mended {path}" in mend(), True)


def main() -> None:
    check("the script is the first process of its namespaces", os.getpid(), 1)
    with tempfile.TemporaryDirectory() as folder:
        run("mount", "--bind", folder, "/etc")
        run("mount", "-t", "tmpfs", "state", "/var/lib")
        for file in SETTINGS:
            is_mended({OWN / "config.toml": file, SHARED: file})
        is_mended(NAMED)
        follows_names()
        without_quorum()
        is_mended_at_a_start()


if __name__ == "__main__":
    main()
