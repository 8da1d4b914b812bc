"""The files that this machine's programs need to run in an image."""

import re
import subprocess


def linked_files(*programs):
    """Return their libraries, and the loader's cache, which finds those outside the default directories."""
    listed = subprocess.check_output(["ldd", *programs], text=True)
    return {*re.findall(r"(/\S+) \(0x", listed), "/etc/ld.so.cache"}
