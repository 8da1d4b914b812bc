"""Look up ECR images, and give new tasks a token. The steward would add one only after they were rejected.

The user's own token can push, so this one comes from the leader, whose role can only pull.
"""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass, field
from functools import cached_property

from quorate.client.access.ecr_login import ecr_login
from quorate.client.access.engine_tunnel import EngineTunnel
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.background import in_background
from quorate.client.request_table import RequestTable, is_simulated
from quorate.deploy.read.registry_access import RegistryAccess
from quorate.errors import QuorateError, Unknown

_READ_ENDPOINT = "grep ^AWS_ENDPOINT_URL= /etc/quorate/environment"


@dataclass
class EcrAccess(RegistryAccess):
    """The ECR token of a deployment, which is requested when it is first needed."""

    table: RequestTable
    leader: LeaderCalls
    say: Callable[[str, str], None]
    _early: Future[str] | None = field(default=None, init=False, repr=False)

    def request_early(self) -> None:
        """Request the token in the background. If that fails, it is requested again when it is needed."""
        if self._registry:
            self._early = in_background(self._request())

    def login(self, image: str) -> str:
        return self._token if self.is_own(image) else ""

    def is_own(self, image: str) -> bool:
        return ".dkr.ecr." in image and bool(self._registry) and image.startswith(f"{self._registry}/")

    @cached_property
    def _registry(self) -> str:
        try:
            plan = self.table.plan()
        except QuorateError:
            # A pipeline needs no access to the table. With `ecr`, the registry is that of its own account.
            _, partition, _, _, account, *_ = self.table.caller().split(":")
            domain = "amazonaws.com.cn" if partition == "aws-cn" else "amazonaws.com"
            return f"{account}.dkr.ecr.{self.table.session.region_name}.{domain}"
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
