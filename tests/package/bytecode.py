"""Lets an installation reuse the bytecode of earlier ones, because pulumi_aws and moto compile slowly."""

import sys
from contextlib import suppress
from pathlib import Path

_prefixes = [Path(sys.prefix)]


def reuse_bytecode(prefix):
    """Link the bytecode of each source file that uv has linked into both this and an earlier environment.

    Python replaces outdated bytecode with a new file, so an edit affects no other environment.
    """
    for earlier in _prefixes:
        for compiled in earlier.glob("lib/**/__pycache__/*.pyc"):
            link = prefix / compiled.relative_to(earlier)
            with suppress(FileNotFoundError):  # The environments have different packages.
                if not link.exists() and _source(link).samefile(_source(compiled)):
                    link.parent.mkdir(exist_ok=True)
                    link.hardlink_to(compiled)
    _prefixes.append(prefix)


def _source(compiled):
    module = compiled.name.partition(".")[0]
    return compiled.parents[1] / f"{module}.py"
