"""The program in QUORATE_LAB_HELPER: `DIRECTORY proxy-image` or `DIRECTORY curl ARGUMENTS`.

`quorate deploy` runs it, because lab nodes cannot pull HAProxy and this machine cannot reach lab domains.
"""

from __future__ import annotations

import atexit
import gc
import subprocess
import sys
from pathlib import Path
from tempfile import NamedTemporaryFile

from quorate.errors import QuorateError
from quorate_lab.lab import Lab
from quorate_lab.outside.outside_client import OutsideClient


def _curl(lab: Lab, arguments: list[str]) -> int:
    """Run curl as an external client that trusts the lab's certificates."""
    acm = lab.aws.client("acm")
    with NamedTemporaryFile("w") as trusted:
        for summary in acm.list_certificates(CertificateStatuses=["ISSUED"])["CertificateSummaryList"]:
            trusted.write(acm.get_certificate(CertificateArn=summary["CertificateArn"])["Certificate"] + "\n")
        trusted.flush()
        return subprocess.call(OutsideClient(lab.names).argv(["curl", *arguments, "--cacert", trusted.name]))


def _main(directory: str, action: str, *arguments: str) -> int | str:
    try:
        lab = Lab(Path(directory))
        if action == "curl":
            return _curl(lab, list(arguments))
        sys.stdout.write(lab.image("web"))
    except QuorateError as error:
        return str(error)
    return 0


if __name__ == "__main__":
    # A release waits for this process, which is too short-lived to benefit from garbage collection.
    gc.disable()
    atexit.register(gc.freeze)
    sys.exit(_main(*sys.argv[1:]))
