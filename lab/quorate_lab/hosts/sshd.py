"""Run sshd on a host's loopback with the image's configuration, host key and key command.

It starts on the first session to save resources. Hosts share /etc and /usr with the machine, so sshd uses
private mounts that provide the image's accounts.
"""

from __future__ import annotations

import shutil
import socket
import sys
import time
from contextlib import suppress
from pathlib import Path
from shlex import quote

from quorate.contract.node_access import LOGIN_USER, SSH_PORT
from quorate.errors import Failed
from quorate.resources import resource_path
from quorate.swarm.volume_copy import PYTHON
from quorate_lab.checkout import agent_path
from quorate_lab.hosts import namespaces
from quorate_lab.hosts.host import Host

SSHD = Path("/usr/sbin/sshd")
IMAGE_FILES = resource_path("images/packer/rootfs/access")
START_SECONDS = 25.0
SETTINGS = "Include /etc/ssh/sshd_config.d/*.conf\nSubsystem sftp internal-sftp\n"
"""The settings that a node gets from Debian's default sshd_config, except PAM."""
PASSWD = f"""\
root:*:0:0::/root:/bin/sh
sshd:*:100:65534::/run/sshd:/usr/sbin/nologin
nobody:*:65534:65534::/nonexistent:/usr/sbin/nologin
{LOGIN_USER}:*:1000:1000::/home/{LOGIN_USER}:/bin/bash
"""
SUDO = f"""\
#!/bin/sh
while :; do
    case "$1 $2" in
        "-n "* | "-S "*) shift ;;
        "-H "*) export HOME=/root; shift ;;
        "-u root") shift 2 ;;
        -*) echo "sudo: the lab supports only -H, -S, -n and -u root, not $1" >&2; exit 1 ;;
        *) break ;;
    esac
done
[ "$1" != {PYTHON} ] || {{ shift; set -- env PYTHONPATH={quote(agent_path())} {quote(sys.executable)} "$@"; }}
exec /run/login/root/nsenter --target 1 --mount --setuid 0 --setgid 0 -- "$@"
"""
"""Stands in for the image's passwordless sudo and the agent's Python. Its setuid helper is on a tmpfs that
only this sshd's sessions see."""
LOGIN_PATH = "/run/login/bin:/usr/local/bin:/usr/bin:/bin"
START = f"""\
set -e
cd /run/login
mount -t overlay overlay -o lowerdir=/run/login/usr/lib:/usr/lib /usr/lib
for path in etc/passwd etc/group etc/ssh home; do mount --bind "$path" "/$path"; done
mount -t tmpfs -o size=2m,mode=0755 login root
install -m 6755 "$(command -v nsenter)" root/nsenter
/usr/lib/quorate/make-host-key
exec {SSHD} -D -e -o PidFile=none -o SetEnv=PATH={LOGIN_PATH}
"""


def connect(host: Host, port: int) -> socket.socket:
    """Connect to a port on the host's loopback. Raises OSError if nothing is listening."""
    return namespaces.inside(host.netns, lambda: socket.create_connection(("127.0.0.1", port)))


def ensure_sshd(host: Host) -> None:
    """Start sshd once per boot of the host, and wait until it is listening. Raises Failed on error."""
    folder = host.run / "login"  # /run is empty at every boot
    if folder.exists():
        return
    if not SSHD.exists():
        raise Failed(
            f"logging in to a host requires {SSHD}, which is missing. Run: apt-get install openssh-server"
        )
    try:
        _write_files(host, folder)
        _start(host)
    except BaseException:
        shutil.rmtree(folder, ignore_errors=True)
        raise


def _write_files(host: Host, folder: Path) -> None:
    engine_group = (host.run / "docker.sock").stat().st_gid
    shutil.copytree(IMAGE_FILES, folder)
    (folder / "etc/ssh/sshd_config").write_text(SETTINGS)
    (folder / "etc/passwd").write_text(PASSWD)
    (folder / "etc/group").write_text(f"{LOGIN_USER}:x:1000:\ndocker:x:{engine_group}:{LOGIN_USER}\n")
    for name in ("bin", "root"):
        (folder / name).mkdir()
    (folder / "bin/sudo").write_text(SUDO)
    home = folder / "home" / LOGIN_USER
    home.mkdir(parents=True)
    (host.run / "sshd").mkdir(mode=0o755, exist_ok=True)
    # sshd rejects a group-writable key command, and files in a checkout may be group-writable.
    for path in (host.run, folder, *folder.rglob("*")):
        path.chmod(0o755 if path.is_dir() or path.read_bytes().startswith(b"#!") else 0o644)
    shutil.chown(home, 1000, 1000)


def _start(host: Host) -> None:
    log = host.log / "sshd.log"
    with log.open("ab") as output:
        process = host.start(["unshare", "--mount", "sh", "-c", START], output)
    deadline = time.monotonic() + START_SECONDS
    while process.poll() is None and time.monotonic() < deadline:
        with suppress(ConnectionRefusedError), connect(host, SSH_PORT):
            return
        time.sleep(0.02)
    raise Failed(f"sshd on host {host.spec.name} is not listening; see {log}")
