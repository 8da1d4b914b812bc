"""Asks AWS by the provider's functions, before any resource is declared."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import TypeVar

from quorate.errors import QuorateError, Unknown

Answer = TypeVar("Answer")
ABSENT = re.compile(r"Parameter(Version)?NotFound|ResourceNotFound|couldn't find resource|empty result", re.I)
"""How AWS says that something is not there, or the provider does (terraform-provider-aws, tfresource)."""


def is_absent(error: Exception) -> bool:
    """Says whether a function of the provider failed because AWS has no such thing."""
    return ABSENT.search(str(error)) is not None


def ask_aws(what: str, ask: Callable[[], Answer]) -> Answer:
    """Returns AWS's answer; Unknown with `what` was not said where there is none."""
    try:
        return ask()
    except QuorateError:
        raise
    except Exception as error:  # Pulumi raises a plain Exception for an invoke that failed
        said = " ".join(str(error).split())
        raise Unknown(
            f"AWS did not say {what}: {said}; nothing was changed. "
            "Check credentials, aws:region and the network, then run it again"
        ) from error
