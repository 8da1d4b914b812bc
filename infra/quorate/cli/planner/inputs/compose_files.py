"""Read the services in Compose files, without requiring Docker."""

from __future__ import annotations

from quorate.cli.planner.files import read_text
from quorate.cli.planner.packages import require_package
from quorate.errors import UsageError
from quorate.placement.compose import read_service
from quorate.placement.inputs import Service


def read_services(name: str, *overrides: str) -> list[Service]:
    """Return the services of the merged files; `-` is standard input. Raise UsageError if one is invalid."""
    require_package("yaml", "reading a compose file")
    from quorate.cli.planner.inputs.compose_merge import merge_services
    from quorate.cli.planner.inputs.yaml_nodes import parse

    if (name, *overrides).count("-") > 1:
        raise UsageError("standard input can be read only once: pass `--compose -` once")
    roots = []
    for file in (name, *overrides):
        roots.append(parse(read_text(file, "the compose file", stdin=file == "-"), file))
        if roots[-1] is None:
            raise UsageError(f"the compose file {file!r} is empty: expected a map with `services`")
    return [read_service(service, raw) for service, raw in merge_services(roots).items()]
