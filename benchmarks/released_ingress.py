"""The proxy and the router that the previous release generates, with its own code from the git history."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tests.compat.released_code import extract_release
from tests.lab.cluster.released_checkout import COMMITS

VERSION = "0.7.0"
RouteKeys = Mapping[str, Any]
"""The arguments of a `Route`."""

_GENERATE = """
import json, sys
from quorate import __version__
from quorate.operations.app.routes import Route
from quorate.operations.app.routes.ingress_specs import router_service
from tests.lab.router.haproxy_pair import proxy_service

assert __version__ == sys.argv[1], __version__
services = proxy_service(http2=True), router_service("", [Route(**keys) for keys in json.load(sys.stdin)])
for service in services:
    spec = service.spec({service.config_name(name): "" for name in service.files}, "key")
    print(json.dumps([dict(service.files), spec]))
"""


@dataclass(frozen=True)
class ReleasedService:
    """The members of an `IngressService` that `HaproxyPair.start` reads."""

    files: Mapping[str, str]
    generated_spec: Mapping[str, Any]

    def config_name(self, name: str) -> str:
        return name

    def spec(self, *_: object) -> Mapping[str, Any]:
        return self.generated_spec


class ReleasedIngress:
    """Extracts the release into `folder`."""

    def __init__(self, folder: Path) -> None:
        self._source = extract_release(COMMITS[VERSION], folder, tree="")

    def services(self, routes: Sequence[RouteKeys]) -> tuple[ReleasedService, ...]:
        """Return the proxy and the router."""
        output = subprocess.check_output(
            [sys.executable, "-c", _GENERATE, VERSION],
            input=json.dumps(routes),
            cwd=self._source,
            env=os.environ | {"PYTHONPATH": f"{self._source}/infra:{self._source}/lab"},
            text=True,
        )
        return tuple(ReleasedService(*json.loads(line)) for line in output.splitlines())
