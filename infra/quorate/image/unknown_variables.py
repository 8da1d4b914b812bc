"""Find image variables that the template does not declare. Packer ignores them."""

from __future__ import annotations

import re
from difflib import get_close_matches
from pathlib import Path

from quorate.image.variables import own_names
from quorate.resources import resource_path

_DECLARATION = re.compile(r'^variable "(\w+)"', re.MULTILINE)
_MAX_WARNINGS = 20


def variable_warnings(source: Path) -> list[str]:
    """Describe each unknown variable in `source`, with the nearest name that a user can set."""
    template = resource_path("images/packer/variables.pkr.hcl").read_text()
    # The variables that Quorate computes come before the first section.
    settable = _DECLARATION.findall(template.partition("\n# vars/")[2])
    unknown = own_names(source) - set(_DECLARATION.findall(template))
    return [
        f"{source.name}: unknown variable {name:.80} is ignored ({_hint(name, settable)})"
        for name in sorted(unknown)[:_MAX_WARNINGS]
    ]


def _hint(name: str, settable: list[str]) -> str:
    if name.endswith("tags"):
        return "set tags in the stack file"
    (nearest,) = get_close_matches(name[:80].lower(), settable, n=1, cutoff=0)
    return f"did you mean {nearest}?"
