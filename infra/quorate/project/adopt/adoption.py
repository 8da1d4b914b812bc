"""Export a stack's state, repair it, and import the result."""

from __future__ import annotations

import json
import shutil
import tempfile
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from quorate.client.aws.credentials import caller_account, use_stack_credentials
from quorate.client.aws.delegated_credentials import pulumi_environment
from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.session import new_session
from quorate.client.programs import output_of
from quorate.client.stack_state import require_account
from quorate.errors import Failed, UsageError
from quorate.project.adopt.created_resources import CreatedResources
from quorate.project.adopt.interrupted_creates import RepairedState, repair
from quorate.pulumi_project import find_project


@dataclass(frozen=True)
class Adoption:
    """A repaired state that is not imported yet. `pulumi` runs a command for its stack."""

    repaired: RepairedState
    region: str
    pulumi: Callable[..., str]

    def apply(self) -> None:
        """Import the state, and refresh it."""
        with tempfile.TemporaryDirectory(prefix="quorate-stack-") as folder:
            file = Path(folder) / "state.json"
            file.touch(mode=0o600)
            file.write_text(json.dumps(self.repaired.state))
            self.pulumi("stack", "import", "--file", file)
        self.pulumi("refresh", "--yes", "--skip-preview")


def plan_adoption(stack: str | None, region: str | None) -> Adoption:
    """Look up the pending resources of a stack, by default the selected one. This changes nothing."""
    if shutil.which("pulumi") is None:
        raise Failed("`pulumi` is not on PATH. Install it from https://www.pulumi.com/docs/install/")
    pulumi = partial(_pulumi, stack, *_use_credentials(stack))
    state = json.loads(pulumi("stack", "export"))
    region = region or pulumi("config", "get", "aws:region").strip()
    with translate_aws_errors("sts GetCallerIdentity"):
        require_account(state, caller_account(region)[0])
    return Adoption(repair(state, CreatedResources(new_session(region).client).find), region, pulumi)


def _pulumi(stack: str | None, region: str | None, profile: str | None, *arguments: str | Path) -> str:
    selection = ["--stack", stack] if stack else []
    with pulumi_environment(region, profile) as environment:
        return output_of(["pulumi", "--non-interactive", *arguments, *selection], env=environment)


def _use_credentials(name: str | None) -> tuple[str | None, str | None]:
    """Select the stack's account, and return its region and profile."""
    # A stack may have no file, or an encrypted profile. Its state is still compared with the credentials.
    with suppress(UsageError):
        if project := find_project():
            stack = project.stack(name)
            use_stack_credentials(stack)
            return stack.region, stack.profile
    return None, None
