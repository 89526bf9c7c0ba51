"""Ports and processes for scripts that start programs."""

import ctypes
import fcntl
import json
import os
import pathlib
import random
import signal
import socket
import subprocess
import sys

PR_SET_PDEATHSIG = 1
PROXMOX = pathlib.Path(__file__).with_name('fakepve_cluster.py')
# Tests/Support/TestServers/FreePort.swift explains the range and the locks.
PORTS = iter(random.SystemRandom().sample(range(10_000, 30_000), 20_000))
PORT_LOCKS = os.open('/dev/full', os.O_RDWR)


def free_port():
    """A port of 127.0.0.1 that nobody uses, for UDP and TCP, and that no other test will get."""
    for port in PORTS:
        with socket.socket() as stream, socket.socket(type=socket.SOCK_DGRAM) as datagram:
            try:
                fcntl.lockf(PORT_LOCKS, fcntl.LOCK_EX | fcntl.LOCK_NB, 1, port)
                stream.bind(('127.0.0.1', port))
                datagram.bind(('127.0.0.1', port))
                return port
            except OSError:
                continue
    raise RuntimeError('no free port')


def end_with_parent():
    """Runs in the child, which gets SIGTERM when this process ends or is killed (prctl(2))."""
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGTERM)


def die_with_parent():
    """The same with SIGKILL."""
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)


def free_ports(count):
    """So many ports that nobody listens on."""
    return [free_port() for _ in range(count)]


def stop(process, seconds):
    """Ends a program, by force if it takes longer than so many seconds."""
    process.terminate()
    try:
        process.wait(seconds)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()


class ProxmoxServer:
    """A simulated Proxmox cluster, which reads its guests from a file."""

    def __init__(self, file, guests, *options):
        file.write_text(json.dumps({'guests': guests}))
        self.process = subprocess.Popen(
            [sys.executable, str(PROXMOX), str(file), *options],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.ready = json.loads(self.process.stdout.readline())

    def command(self, **fields):
        """Sends a command to the server."""
        self.process.stdin.write(json.dumps(fields) + '\n')
        self.process.stdin.flush()
        answer = json.loads(self.process.stdout.readline())
        if not answer['ok']:
            raise RuntimeError('{0}: {1}'.format(fields, answer['error']))
