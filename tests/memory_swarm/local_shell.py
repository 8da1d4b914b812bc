"""A shell whose commands run on this machine instead of in a task."""

import os
import re
import shutil

from quorate.operations.app.transfer.shell import BUSYBOX, Shell


def local_shell(environment=None, mounts=None):
    """`mounts` maps paths in the task to local ones. They are replaced in arguments and variables."""
    busybox = shutil.which("busybox")
    assert busybox, "install busybox-static"
    paths = {**(mounts or {}), BUSYBOX: busybox}
    targets = "|".join(map(re.escape, sorted(paths, key=len, reverse=True)))
    pattern = re.compile(rf"(?<![\w/.-])({targets})(?![\w.-])")
    variables = {"PATH": os.environ["PATH"], **(environment or {})}

    def command(argv):
        words = [*(f"{name}={value}" for name, value in variables.items()), *argv]
        return ["env", "-i", *(pattern.sub(lambda match: str(paths[match[0]]), word) for word in words)]

    return Shell(command, address=lambda: "127.0.0.1")
