"""Run Packer with the template and its variables, and let it clean up if it is interrupted."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import tempfile
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from quorate.client.ansible_program import ansible_environment, ansible_version, find_ansible_playbook
from quorate.client.aws.delegated_credentials import delegate_credentials
from quorate.client.programs import failure_in, output_of, run_logged
from quorate.errors import Failed
from quorate.image.variables import read_variables, variable_files
from quorate.resources import resource_path

OLDEST = (1, 6, 6)
WITH_PLUGINS = (1, 7, 0)
"""The first version that supports required_plugins and `packer init`."""
BUILDER_MARK = "  # Replaced by current/builder.hcl if Packer supports it.\n"
INSTALL = "Install Packer 1.6.6 or later: https://developer.hashicorp.com/packer/install"
_STEP = re.compile(
    r"==> [\w.-]+: ((?:Authorizing|Cancelling|Connected|Converting|Copying|Creating|Deleting|Deregistering"
    r"|Gracefully|Launching|Modifying attributes|Prevalidating|Provisioning|Starting|Stopping|Terminating"
    r"|Waiting)\b.*)"
)
"""Current plugins print details and Ansible's output with the same prefix as their steps."""
_AMI_WAIT_SECONDS = 1800
_POLL_DELAY_SECONDS = 2


@dataclass(frozen=True)
class Packer:
    """Runs the Packer at `program`. `vars_folder` is a folder of variable files, or a project's file."""

    program: str = "packer"
    ansible_playbook: Path = field(default_factory=find_ansible_playbook)
    images: Path = field(default_factory=lambda: resource_path("images/packer"))
    vars_folder: Path | None = None
    log: Path | None = None
    environment: Mapping[str, str] = field(default_factory=lambda: dict(os.environ))

    def version(self) -> tuple[int, ...]:
        """Return Packer's version. Raises Failed when it is missing or too old for the template."""
        if shutil.which(self.program) is None:
            raise Failed(f"`{self.program}` was not found. {INSTALL}")
        output = output_of([self.program, "version"], env={**os.environ, "CHECKPOINT_DISABLE": "1"})
        found = re.search(r"v(\d+)\.(\d+)\.(\d+)", output)
        version = tuple(int(part) for part in found.groups()) if found else ()
        if version < OLDEST:
            raise Failed(f"Packer {output.strip()!r:.60} is too old. {INSTALL}")
        return version

    def require_programs(self) -> None:
        """Raise Failed unless Packer and Ansible start. Packer would not say why Ansible does not."""
        self.version()
        ansible_version(self.ansible_playbook)

    def build(
        self, target: str, work: Path, variables: Mapping[str, str], say: Callable[[str], None]
    ) -> None:
        """Build `target`, qemu or amazon-ebs. Raises Failed once Packer has cleaned up."""
        with self._environment(work) as environment:
            if target == "amazon-ebs":
                environment.update(delegate_credentials(self.environment, Path(environment["TMPDIR"])))
            arguments: list[str | Path] = [self.program, "build", "-color=false", f"-only={target}.node"]
            arguments += self._variables(variables)
            log = self.log_in(work)
            code = run_logged(
                [*arguments, self._template(work, environment)],
                log,
                cwd=Path(environment["TMPDIR"]),  # A plugin that panics writes crash.log here.
                env=environment,
                say=say,
                progress=_progress,
            )
            if code != 0:
                reason = failure_in(log, Path(self.program).name, code)
                if "waiting for SSH" in reason:
                    reason = f"the machine started, but SSH did not become available: {reason}"
                if b"PendingVerification" in log.read_bytes():
                    reason += "\nAWS is verifying this account. Wait for its email, then repeat the command"
                raise Failed(reason)

    def given(self, concern: str) -> dict[str, str]:
        """Return the string variables from PKR_VAR_<name>, overridden by those in a variable file."""
        named = {
            name.removeprefix("PKR_VAR_"): value
            for name, value in self.environment.items()
            if name.startswith("PKR_VAR_")
        }
        return named | read_variables(concern, self.vars_folder)

    def log_in(self, work: Path) -> Path:
        """Return the file that Packer's output goes to."""
        return self.log or work / "packer.log"

    def write_current_template(self, copy: Path) -> None:
        """Copy the template to a new directory, adding the parts that only current Packer accepts."""
        shutil.copytree(self.images, copy)
        shutil.copy(self.images / "current/plugins.pkr.hcl", copy)
        node = copy / "node.pkr.hcl"
        builder = (self.images / "current/builder.hcl").read_text()
        node.write_text(node.read_text().replace(BUILDER_MARK, builder))

    def _template(self, work: Path, environment: Mapping[str, str]) -> Path:
        """Return the template directory. For current Packer, this is a copy that includes `current`."""
        if self.version() < WITH_PLUGINS:
            return self.images
        copy = work / "template/images/packer"
        if not copy.exists():
            self.write_current_template(copy)
            (work / "template/ansible").symlink_to(resource_path("ansible"))
            output_of([self.program, "init", copy], env=environment)
        return copy

    @contextlib.contextmanager
    def _environment(self, work: Path) -> Iterator[dict[str, str]]:
        """Give Packer a temporary directory with a short path for its plugin sockets.

        Socket paths are limited to 107 bytes; see unix(7).
        """
        # Packer 1.6.6 ignores these variables, and would build on AWS while boto3 calls another endpoint.
        endpoint = self.environment.get("AWS_ENDPOINT_URL_EC2") or self.environment.get("AWS_ENDPOINT_URL")
        with tempfile.TemporaryDirectory(prefix="quorate-") as scratch:
            yield {
                "PKR_VAR_endpoint_ec2": endpoint or "",
                **ansible_environment(_without_short_waits(self.environment), Path(scratch)),
                "CHECKPOINT_DISABLE": "1",
                "PACKER_CACHE_DIR": str(work / "cache"),
                "PACKER_LOG": "",
                "TMPDIR": scratch,
            }

    def _variables(self, variables: Mapping[str, str]) -> list[str | Path]:
        arguments: list[str | Path] = [f"-var-file={path}" for path in variable_files(self.vars_folder)]
        given = {"ansible_playbook": str(self.ansible_playbook), **variables}
        return arguments + [token for name, value in given.items() for token in ("-var", f"{name}={value}")]


def _without_short_waits(environment: Mapping[str, str]) -> dict[str, str]:
    """Remove the polling variables if they would shorten the amazon plugin's default wait for an AMI.

    The AWS SDKs read AWS_MAX_ATTEMPTS as a retry limit, but the plugin also reads it as a number of polls.
    """
    others = dict(environment)
    attempts = others.pop("AWS_MAX_ATTEMPTS", "")
    delay = others.pop("AWS_POLL_DELAY_SECONDS", "") or _POLL_DELAY_SECONDS
    with contextlib.suppress(ValueError):
        if not attempts or int(attempts) * int(delay) >= _AMI_WAIT_SECONDS:
            return dict(environment)
    return others


def _progress(line: str) -> str | None:
    """Convert a line of Packer output to a progress message, or return None."""
    if found := re.search(r"TASK \[(.*?)\] \*", line):
        return found[1]
    found = _STEP.match(line)
    return found[1] if found else None
