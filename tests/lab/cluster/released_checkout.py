"""Runs an earlier release from the git history."""

import json
import os
import subprocess
import sys

from quorate_lab.hosts.engines import IMAGE_ENGINE, engine_root
from quorate_lab.hosts.node_programs import node_programs

from ...compat.released_code import extract_release
from .. import debian_13
from .operator_user import CLUSTER, REPOSITORY
from .released_agents import install_released_agent

COMMITS = {
    "0.2.0": "877d1ca",
    "0.3.0": "ad4b07be",
    "0.7.0": "acda5cdb",
    "0.8.0": "f9d91d18",
}
PULUMI_UP = """
import json, pathlib, sys
from quorate_lab.pulumi_engine import Run
config, state, endpoint, nonce = json.load(sys.stdin)
run = Run(pathlib.Path(), "lab", config, state_path=pathlib.Path(state), endpoint=endpoint, nonce=nonce)
print(json.dumps(run.up()))
"""


class ReleasedCheckout:
    """The Pulumi program, the agent and the CLI of a release."""

    def __init__(self, version, directory, unknown_keys=()):
        self.commit, self.unknown_keys = COMMITS[version], unknown_keys
        self.directory = extract_release(self.commit, directory, tree="")
        (directory / ".venv").symlink_to(REPOSITORY / ".venv")

    @property
    def variables(self):
        """The environment variables with which a command and its subprocesses import this release.

        Releases up to 0.6.0 refuse a lab unless the machine has Docker's programs and BusyBox.
        """
        engine = engine_root(IMAGE_ENGINE)
        return {
            "PYTHONPATH": f"{self.directory}/infra:{self.directory}/lab",
            "PATH": f"{engine}/usr/sbin:{engine}/usr/bin:{node_programs()}:{os.environ['PATH']}",
        }

    def install_agent(self, image):
        install_released_agent(image, self.commit)

    def provision(self, lab, config):
        known = {key: value for key, value in config.items() if key not in self.unknown_keys}
        stdin = json.dumps([known, str(lab.directory / "state.json"), lab.endpoint, lab.daemon.nonce])
        environment = os.environ | self.variables
        return json.loads(self._run([sys.executable, "-c", PULUMI_UP], environment, stdin))

    def cluster(self, operator, *arguments):
        environment = operator.environment
        environment["PATH"] = f"{debian_13.cli_folder()}:{environment['PATH']}"
        return self._run(["scripts/cluster", *arguments, "--cluster", CLUSTER], environment)

    def _run(self, argv, environment, stdin=""):
        result = subprocess.run(
            argv,
            cwd=self.directory,
            env=environment,
            input=stdin,
            capture_output=True,
            text=True,
            check=False,
        )
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout
