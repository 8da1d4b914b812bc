"""Lab images that run the agent of an earlier release."""

import subprocess

from quorate_lab.hosts.units import IMAGE_PRODUCT

from .operator_user import REPOSITORY


def install_released_agent(image, release="299a3ec"):
    target = image / IMAGE_PRODUCT.removeprefix("/")
    target.mkdir(parents=True)
    archive = subprocess.run(
        ["git", "-C", REPOSITORY, "archive", f"{release}:infra"], capture_output=True, check=False
    )
    assert archive.returncode == 0, "this test needs the git history: run `git fetch --unshallow`"
    subprocess.run(["tar", "-xC", target], input=archive.stdout, check=True)
