"""A pool's `sysctls` key."""

from __future__ import annotations

import difflib
from collections.abc import Iterator, Mapping
from typing import Annotated

from pydantic import Field

from quorate.contract.sysctls import ALLOWED_SYSCTLS
from quorate.settings.problems import Problem
from quorate.settings.schema.fields import Bound, Count, Text

Sysctls = Annotated[
    dict[Text, Count],
    Field(
        description="Kernel parameters for the pool's new nodes: "
        + ", ".join(f"{name} ({low} to {high})" for name, (low, high) in ALLOWED_SYSCTLS.items())
        + "."
    ),
    Bound(
        "must map kernel parameters to non-negative integers, such as {vm.overcommit_memory: 1}",
        "they are applied to the node's kernel at boot",
    ),
]


def sysctl_problems(key: str, sysctls: Mapping[str, int]) -> Iterator[Problem]:
    """Yield a problem for each name or value that is not allowed. `key` is the path of the map."""
    for name, value in sysctls.items():
        if name not in ALLOWED_SYSCTLS:
            nearest = difflib.get_close_matches(name, ALLOWED_SYSCTLS, n=1, cutoff=0.85)
            yield Problem(
                f"{key}.{name:.80}",
                value,
                "is not an allowed parameter" + (f" (did you mean {nearest[0]}?)" if nearest else ""),
                f"a pool can set {', '.join(ALLOWED_SYSCTLS)}. Set a container's own network and IPC "
                "parameters in its service's `sysctls`",
            )
            continue
        lowest, highest = ALLOWED_SYSCTLS[name]
        if not lowest <= value <= highest:
            reason = "the kernel rejects other values, or they can make the node unusable"
            yield Problem(f"{key}.{name}", value, f"must be {lowest} to {highest}", reason)
