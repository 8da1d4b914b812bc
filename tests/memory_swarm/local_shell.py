"""A shell whose commands run on this machine instead of in a task."""

import os
import re

from quorate.data.shell import BUSYBOX, Shell
from quorate_lab.hosts.node_programs import static_busybox

from ..lab.debian_13 import require_debian_packages


def local_shell(environment=None, mounts=None):
    """`mounts` maps paths in the task to local ones. They are replaced in arguments and variables."""
    require_debian_packages()
    paths = {**(mounts or {}), BUSYBOX: static_busybox()}
    targets = "|".join(map(re.escape, sorted(paths, key=len, reverse=True)))
    pattern = re.compile(rf"(?<![\w/.-])({targets})(?![\w.-])")
    variables = {"PATH": os.environ["PATH"], **(environment or {})}

    def command(argv):
        words = [*(f"{name}={value}" for name, value in variables.items()), *argv]
        return ["env", "-i", *(pattern.sub(lambda match: str(paths[match[0]]), word) for word in words)]

    return Shell(command, address=lambda: "127.0.0.1")
