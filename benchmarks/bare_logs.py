"""The baseline for `quorate cluster logs`: `docker service logs` through the login of bare_login.py."""

import subprocess
import sys

from bare_login import leader_socket

with leader_socket(sys.argv[1]) as path:
    logs = ["service", "logs", "--timestamps", "--tail=1000", sys.argv[2]]
    subprocess.run(["docker", "-H", f"unix://{path}", *logs], check=True)
