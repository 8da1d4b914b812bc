"""Give new tasks an ECR token from the start. The steward would add one only after they were rejected.

The user's own token can push, so this one comes from the leader, whose role can only pull.
"""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass, field
from functools import cached_property

from quorate.contract.repositories import repository_path
from quorate.errors import Unknown
from quorate.operations.app.build.plan import UNBUILT_TAG
from quorate.operations.cluster.access.engine_tunnel import EngineTunnel
from quorate.operations.cluster.request_table import RequestTable
from quorate.operations.cluster.verify.background import in_background
from quorate.operations.cluster.verify.node_checks import is_simulated
from quorate.operations.cluster.verify.registry_check import ecr_login
from quorate.operations.deploy.leader_calls import LeaderCalls
from quorate.operations.deploy.read.registry_access import RegistryAccess

_READ_ENDPOINT = "grep ^AWS_ENDPOINT_URL= /etc/quorate/environment"


@dataclass
class PullAccess(RegistryAccess):
    """The ECR token of a release's tasks, which is requested when it is first needed."""

    table: RequestTable
    leader: LeaderCalls
    say: Callable[[str, str], None]
    _early: Future[str] | None = field(default=None, init=False, repr=False)

    def request_early(self) -> None:
        """Request the token in the background. If that fails, it is requested again when it is needed."""
        if self._registry:
            self._early = in_background(self._request())

    def login(self, image: str) -> str:
        return self._token if self._registry and image.startswith(f"{self._registry}/") else ""

    def is_built(self, image: str) -> bool:
        prefix = f"{self._registry}/{repository_path(self.table.cluster)}/"
        return image.endswith(UNBUILT_TAG) or (image.startswith(prefix) and "@" in image)

    @cached_property
    def _registry(self) -> str:
        plan = self.table.plan()
        return plan.ecr_registry if plan else ""

    @cached_property
    def _token(self) -> str:
        if self._early and self._early.exception() is None:
            return self._early.result()
        request = self._request()
        try:
            return request()
        except Unknown as error:
            self.say(self.table.cluster, f"warning: new tasks must wait for the steward's ECR token: {error}")
            return ""

    def _request(self) -> Callable[[], str]:
        """Return a function that uses only the tunnel, and so can run in any thread."""
        # `ask` first opens the connection if there is none.
        tunnel = self.leader.ask(lambda _: self.leader.connection)
        registry = self._registry
        region = self.table.session.region_name
        simulated = is_simulated(self.table)

        def request() -> str:
            assert isinstance(tunnel, EngineTunnel)
            setting = tunnel.run(_READ_ENDPOINT, b"").decode() if simulated else ""
            _, _, endpoint = setting.strip().partition("=")
            return ecr_login(tunnel, registry, region, endpoint)

        return request
