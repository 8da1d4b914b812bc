"""Deploy a stack: read, plan, check, write and follow, under the stack's lock.

Every step is idempotent, so a deployment can resume after an interruption or a leader change.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field, replace
from functools import cached_property, partial

from quorate.client.access.leader_calls import LeaderCalls
from quorate.deploy.check.prepare import Prepared, check_plan
from quorate.deploy.deploy_lock import DeployLock
from quorate.deploy.deployment import Deployment
from quorate.deploy.history import DeploymentHistory
from quorate.deploy.outcome import DeployOutcome
from quorate.deploy.plan.planner import plan_stack
from quorate.deploy.plan.preview import DeployPreview
from quorate.deploy.read.cluster import ClusterReaders
from quorate.deploy.read.dependencies import migrations_of
from quorate.deploy.read.files import ComposeFiles
from quorate.deploy.read.request import DeployRequest
from quorate.deploy.read.secret_sources import secret_mask
from quorate.deploy.read.specs import read_specs
from quorate.deploy.release_rules import ReleaseRules
from quorate.deploy.revisions.revision import NO_FACTS, RevisionFacts
from quorate.deploy.revisions.store import (
    LABEL_REVISION_OF,
    Origin,
    Revision,
    read_revisions,
    with_later_migrations,
)
from quorate.deploy.stack_access import POLLS, StackAccess
from quorate.errors import Failed, UsageError
from quorate.swarm.docker.batching import listing
from quorate.swarm.docker.pipelining import Request
from quorate.swarm.docker.stack_client import StackEngine, stack_listings
from quorate.swarm.retry import Deadline
from quorate.swarm.state.stacks import LABEL_STACK, StackState

REGISTRATION_SECONDS = 30.0
"""How long nodes may be unknown to a new leader before it marks them as down."""
_SHARED_LISTS = (
    *map(listing, ("networks", "nodes", "services")),
    listing("tasks", desired_state=["running"]),
    listing("tasks", desired_state=["ready", "running", "complete"]),
)


@dataclass
class StackDeploy(StackAccess):
    """A deployment of `source`, either files or a revision. `say` takes a subject and a message."""

    leader: LeaderCalls
    stack: str
    source: ComposeFiles | Revision | int
    prune: bool
    deadline: Deadline
    say: Callable[[str, str], None]
    outcome: DeployOutcome = field(default_factory=DeployOutcome)
    _lock: DeployLock | None = None
    readers: ClusterReaders = field(default_factory=ClusterReaders, kw_only=True)
    rerun: Sequence[str] = field(default=(), kw_only=True)
    delete_volumes: Sequence[str] = field(default=(), kw_only=True)
    origin: Origin = field(default=Origin(), kw_only=True)
    facts: RevisionFacts = field(default=NO_FACTS, kw_only=True)
    """What the revision records about the source of an application's files and images."""
    migrate_for_images: bool = field(default=False, kw_only=True)
    mask: Callable[[str], str] = field(default=str, kw_only=True)
    """Hides values in the errors of tasks. The default, `str`, hides nothing."""
    review: Callable[[], Mapping[str, str]] | None = field(default=None, kw_only=True)
    """A last test once all services have converged, which returns a reason for each that fails it."""
    rules: ReleaseRules | None = field(default=None, kw_only=True)

    def check(self) -> None:
        """Compute the preview without changing anything."""
        revisions = listing("configs", label=[f"{LABEL_REVISION_OF}={self.stack}"])
        with self._snapshot(*stack_listings(self.stack), revisions):
            self._prepare(self._source, self._look())

    def run(self, approve: Callable[[DeployPreview], None]) -> None:
        """Deploy unless `approve` raises. Return when no service is converging, or on timeout."""
        with self.locked():
            before = self.wait_until_idle()
            prepared = self.prepare(before)
            approve(prepared.preview)
            with self.begin(prepared, before) as deployment:
                deployment.write()
                deployment.follow()
                if self.review and deployment.has_converged:
                    deployment.reject(self.review())
                deployment.finish()

    def prepare(self, before: StackState) -> Prepared:
        """Read, plan and check the deployment of a stack in this state, without changing the swarm."""
        source = self._source
        # The Docker CLI asks for the stack's services.
        with self._snapshot(listing("services", label=[f"{LABEL_STACK}={self.stack}"])):
            return self._prepare(source, before)

    def begin(
        self, prepared: Prepared, before: StackState, *, content: str = "", serving: int = 0
    ) -> Deployment:
        """Return the deployment to enter under the lock. `content` and `serving` are as in `LogEntry`."""
        if prepared.blockers:
            raise Failed(prepared.blockers[0].message)
        history = DeploymentHistory(self._ask, self.stack, self.origin, content=content, serving=serving)
        history.facts = replace(
            self.facts,
            released_by=self.origin.deployed_by,
            commit=self.origin.commit,
            checkout=self.facts.checkout or self.origin.commit,
        )
        history.strict = tuple(sorted(self.rules.strict_addresses)) if self.rules else ()
        if isinstance(self._source, Revision):
            history.origin = replace(self.origin, commit=self._source.origin.commit)
            history.restores = self._source.number
        return Deployment(
            self.leader,
            self._request,
            source=self._source,
            prepared=prepared,
            before=before,
            history=history,
            outcome=self.outcome,
            polls=partial(POLLS.rounds, self.deadline),
            remaining=lambda: self.deadline.left,
            mask=self.mask,
            is_verified=bool(self.review or self.rules),
        )

    def _prepare(self, source: ComposeFiles | Revision, before: StackState) -> Prepared:
        """Read, plan and check. None of these steps changes the swarm."""
        given = read_specs(self._request, source)
        plan = plan_stack(self._request, given, before)
        prepared = check_plan(self._request, plan)
        mask = secret_mask(prepared.specs)
        self.outcome.preview = prepared.preview
        self.outcome.mask = mask
        self.outcome.specs = (before.specs, prepared.specs.services)
        return prepared

    @cached_property
    def _request(self) -> DeployRequest:
        return DeployRequest(
            stack=self.stack,
            files=self.source if isinstance(self.source, ComposeFiles) else None,
            prune=self.prune,
            rerun=self.rerun,
            migrate_for_images=self.migrate_for_images,
            delete_volumes=self.delete_volumes,
            ask=self._ask,
            say=self.say,
            meanwhile=self._continue,
            readers=self.readers,
            rules=self.rules,
        )

    def _declared_migrations(self) -> Iterable[str]:
        return migrations_of(self._request.dependencies)

    @cached_property
    def _source(self) -> ComposeFiles | Revision:
        if not isinstance(self.source, int):
            return self.source
        number = self.source
        revisions = self._ask(partial(read_revisions, stack=self.stack))
        for revision in revisions:
            if revision.number == number:
                return with_later_migrations(revision, revisions)
        known = ", ".join(str(revision.number) for revision in revisions) or "none"
        raise UsageError(
            f"{self.stack} has no revision {number} (available: {known}). List them with --revisions"
        )

    @contextmanager
    def _snapshot(self, *others: Request) -> Iterator[None]:
        """Read the lists that the planners and checks share, once the leader knows the state of each node."""
        with ExitStack() as held:
            for _ in POLLS.rounds(Deadline(REGISTRATION_SECONDS)):
                held.close()  # Discard the previous round's snapshot.
                held.enter_context(self.leader.snapshot(*others, *_SHARED_LISTS))
                if all(node.state != "unknown" for node in self._ask(StackEngine.nodes)):
                    break
            yield

    def _continue(self, engine: StackEngine) -> None:
        """Enforce the timeout while the CLI runs, and renew the lock, which also detects a lost leader."""
        engine.renew_locks()
        if self.deadline.passed:
            raise Failed(
                f"`docker stack deploy` timed out after {self.deadline.seconds:g} s. Increase --timeout"
            )
