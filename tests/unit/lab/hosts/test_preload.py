"""The fork server imports what each host's agents would otherwise import separately."""

import subprocess
import sys

from quorate_lab.checkout import PYTHON_PATH

PROBE = """
import sys
from quorate_lab.hosts.fork_server import AGENTS
for module in AGENTS:
    __import__(module)
before = set(sys.modules)
from quorate.agent import rejoin
from quorate.agent.backup import __main__, schedule, survivor, take
from quorate.agent.restore import worker
print(*set(sys.modules) - before)
"""


def test_the_lab_preloads_the_imports_of_the_backup_and_rejoin_agents():
    found = subprocess.check_output([sys.executable, "-c", PROBE], env={"PYTHONPATH": PYTHON_PATH}, text=True)
    assert found.split() == ["quorate.agent.rejoin"]  # runpy must load the entry point itself
