"""One command's access to its application's stack."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from functools import cached_property, partial

from quorate.app.application import Application
from quorate.app.deployed.record import StackData
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.request_table import RequestTable
from quorate.deploy.findings import RefusalPolicy
from quorate.deploy.stack_access import StackAccess
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.retry import Deadline
from quorate.swarm.state.stacks import StackState


@dataclass(eq=False)
class AppSession:
    """A connection to a stack. `say` takes a subject and its progress, and `timeout` limits each wait."""

    application: Application
    table: RequestTable
    leader: LeaderCalls
    say: Callable[[str, str], None]
    timeout: float
    policy: RefusalPolicy = field(default_factory=RefusalPolicy, kw_only=True)

    @property
    def stack(self) -> str:
        return self.application.stack

    @cached_property
    def data(self) -> StackData:
        return StackData(self.table, self.leader.ask, self.stack, self.policy, self.say)

    def look(self) -> StackState:
        return self.leader.ask(partial(StackEngine.stack, name=self.stack))

    def access(self) -> StackAccess:
        return StackAccess(self.leader, self.stack, Deadline(self.timeout), self.say)

    def locked(self) -> AbstractContextManager[None]:
        """Hold the stack's lock. Every call to the leader renews it, and raises Failed if it is lost."""
        return self.access().locked()

    def wait_until_idle(self) -> StackState:
        return self.access().wait_until_idle()

    def suggest(self, *words: str) -> str:
        """Return a command for this environment, in backticks."""
        return f"`{self.application.command(*words)}`"
