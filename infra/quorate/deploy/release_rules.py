"""How the release of an application differs from a plain stack deployment."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence, Set
from dataclasses import dataclass, field

from quorate.deploy.findings import Finding
from quorate.deploy.stack_specs import StackSpecs
from quorate.swarm.state.services import Raw

_ByName = Mapping[str, Raw]
AddDefaults = Callable[[_ByName, _ByName, _ByName], tuple[_ByName, Sequence[Finding]]]
"""Takes the files' specs, the present specs and the swarm's networks, and returns the specs to write."""


@dataclass(frozen=True, kw_only=True)
class ReleaseRules:
    """The rules that an application's release adds to a deployment. Services have their Swarm names."""

    add_defaults: AddDefaults | None = None
    without_watcher: Callable[[Raw], Raw] | None = None
    """Gives a planned spec its program's own stop signal, if its tasks cannot finish their requests."""
    complete_setups: Callable[[StackSpecs], StackSpecs] | None = None
    """Decides which databases' setup services run, and adds their configs and secrets."""
    untouched: Set[str] = frozenset()
    """The services that a rollback neither writes nor removes."""
    started_first: Set[str] = frozenset()
    """The services that the others wait for in a rollback, which has no `depends_on`."""
    removed_last: Set[str] = frozenset()
    """The services that, if the release drops them, stay until it is verified."""
    verified: Set[str] = frozenset()
    """The services that run the spec of a good release. They are not watched unless they change."""
    watch_seconds: Mapping[str, float] = field(default_factory=dict)
    """How long a changed service must keep running, where that is longer than usual."""
    own_checks: Mapping[str, Raw] = field(default_factory=dict)
    """The health checks whose start period `add_defaults` has lengthened, as they were before that."""
    first_runs: Mapping[str, float] = field(default_factory=dict)
    """The services that are done if they exit with 0, and the seconds in which the steward may say so."""
    repeating: Set[str] = frozenset()
    """The services that have exited with 0 and restarted before this release, which is then no failure."""
    may_repeat: Set[str] = frozenset()
    """The new services whose exit with 0 gets a warning. They keep restarting."""
    image_independent: Set[str] = frozenset()
    """The migrations that do not run again when a service that waits for them gets another image."""
    strict_addresses: Set[str] = frozenset()
    """See `ProbeTerms.strict`."""
    stays_stopped: Callable[[Raw], bool] | None = None
    """In a stopped application, selects the specs that are written without starting a task."""
    defers_migrations: bool = False
    """True if the data is inconsistent. Only the `image_independent` migrations run, which are Quorate's."""
    withheld: Set[str] = frozenset()
    """The services that have the image of another release. A migration among them runs only with --rerun."""
    requires_response: bool = True
    """False when restoring a release whose routes were already failing."""
