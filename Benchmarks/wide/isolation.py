"""Keeps the benchmark away from this computer's network, /etc/pipam, systemd and mail server."""

import contextlib
import os
import pathlib
import shutil
import subprocess
import sys

from children import die_with_parent, stop
from rig.commands import run_command

MARK = "PIPAM_WIDE_ISOLATED"
# What the programs need of /etc.
SYSTEM_FILES = ("group", "hosts", "ld.so.cache", "nsswitch.conf", "passwd")


def is_entered() -> bool:
    return MARK in os.environ


def enter() -> None:
    """Starts this program anew as root of namespaces that have only loopback, and an empty /run."""
    if not is_entered():
        user = ["--map-root-user"] if os.geteuid() else []
        words = ["unshare", *user, "--net", "--mount", sys.executable, *sys.argv]
        os.execvpe("unshare", words, os.environ | {MARK: "1"})
    os.environ["PATH"] += ":/usr/sbin"
    run_command(["ip", "link", "set", "lo", "up"])
    run_command(["mount", "--no-mtab", "-t", "tmpfs", "none", "/run"])


def own_etc(folder: pathlib.Path, cleanup: contextlib.ExitStack) -> list:
    """The words before a command for which this folder is /etc."""
    for name in SYSTEM_FILES:
        shutil.copy(f"/etc/{name}", folder)
    script = 'mount --no-mtab --bind "$0" /etc && echo && exec sleep infinity'
    holder = subprocess.Popen(
        ["unshare", "--mount", "sh", "-c", script, folder],
        stdout=subprocess.PIPE,
        preexec_fn=die_with_parent,
    )
    cleanup.callback(stop, holder, 10)
    if not holder.stdout.readline():
        raise OSError(f"{folder} cannot be mounted at /etc")
    return ["nsenter", f"--mount=/proc/{holder.pid}/ns/mnt"]
