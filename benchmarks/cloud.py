"""Runs the lab's cloud in a separate process. Prints its endpoint and nonce, and exits at end of input."""

from __future__ import annotations

import json
import sys

from quorate_lab.cloud import Cloud

cloud = Cloud()
cloud.start()
print(json.dumps({"endpoint": cloud.endpoint, "nonce": cloud.nonce}), flush=True)
sys.stdin.read()
cloud.stop()
