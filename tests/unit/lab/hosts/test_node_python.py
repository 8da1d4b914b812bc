"""A lab host's Python has the system calls that the agent uses, whichever build runs the lab."""

import subprocess
import sys

from quorate_lab.checkout import NODE_PYTHON

PROBE = """
import os, signal, subprocess
for module, name in ((os, "memfd_create"), (os, "pidfd_open"), (signal, "pidfd_send_signal")):
    vars(module).pop(name, None)
import sitecustomize

key = os.memfd_create("key")
os.write(key, b"text")
print(open(f"/proc/self/fd/{key}").read(), os.get_inheritable(key))
child = subprocess.Popen(["sleep", "60"])
handle = os.pidfd_open(child.pid)
signal.pidfd_send_signal(handle, signal.SIGKILL)
print(child.wait())
try:
    signal.pidfd_send_signal(handle, signal.SIGKILL)
except ProcessLookupError:
    print("ended")
"""


def test_a_python_without_the_agents_system_calls_gets_them():
    output = subprocess.check_output([sys.executable, "-S", "-c", PROBE], cwd=NODE_PYTHON, text=True)

    assert output.splitlines() == ["text False", "-9", "ended"]
