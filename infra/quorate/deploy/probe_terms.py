"""The argument of the readiness probe that belongs to one release, and that comparisons ignore."""

from __future__ import annotations

from dataclasses import dataclass

from quorate.deploy.stack_specs import container_of, with_container
from quorate.swarm.state.services import Raw

_INDEX = 6
"""The argument follows `CMD BUSYBOX sh -c SCRIPT BUSYBOX`."""
_PREFIX = "quorate-terms"
_MAX_TIME_DIGITS = 12


@dataclass(frozen=True)
class ProbeTerms:
    """The requirements that one release gives its readiness probe.

    A new task must answer on its routes until the Unix time `expires`, and while a predecessor runs.

    `predecessors` are names in Docker's DNS. They keep the task of an abandoned release from getting requests
    after the expiry. `strict` has the addresses that must answer below 400 instead of below 500.
    """

    expires: int = 0
    strict: frozenset[str] = frozenset()
    predecessors: tuple[str, ...] = ()

    @property
    def argument(self) -> str:
        addresses = ",".join(sorted(self.strict))
        # The outer commas keep an empty list a word of its own.
        return " ".join([_PREFIX, str(self.expires), f",{addresses},", *self.predecessors])


def terms_of(spec: Raw) -> ProbeTerms | None:
    """Return None for a service without the probe."""
    test = (container_of(spec).get("Healthcheck") or {}).get("Test") or ()
    if len(test) <= _INDEX:
        return None
    match test[_INDEX].split():
        case [prefix, expires, strict, *predecessors] if prefix == _PREFIX and expires.isdecimal():
            addresses = frozenset(address for address in strict.split(",") if address)
            return ProbeTerms(int(expires[:_MAX_TIME_DIGITS]), addresses, tuple(predecessors))
    return None


def with_terms(spec: Raw, terms: ProbeTerms | None) -> Raw:
    """Replace the terms of a service that has the probe. None stands for blank ones."""
    if terms_of(spec) is None:
        return spec
    check = container_of(spec)["Healthcheck"]
    test = list(check["Test"])
    test[_INDEX] = (terms or ProbeTerms()).argument
    return with_container(spec, {"Healthcheck": {**check, "Test": test}})
