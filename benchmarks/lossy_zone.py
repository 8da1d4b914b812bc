"""Measure how a zone that loses packets affects the visitors of the other zones' addresses.

QUORATE_BENCH_CASES="leader follower"    Run only these cases, in this order
QUORATE_BENCH_SIZE=production            Use this size of `quorate init`, by default with the case `leader`

The rows go to standard output. Each case's timeline and the runbook's output go to standard error.
"""

from __future__ import annotations

import os
import sys
import time
from collections.abc import Iterator, Sequence
from dataclasses import astuple, dataclass

from tests.lab.docker_cli import docker
from tests.lab.outages.operations_page import commands
from tests.lab.site_recovery.lossy_site import RELAY, WEB, LossySite, lossy_site, nodes_to_drain
from tests.lab.site_recovery.visitors import Visit, Visitors
from tests.lab.waiting import eventually

from quorate.app.routes.ingress_specs import ROUTER
from quorate.errors import UsageError

_IGNORED_SECONDS = 30
_DRAINED_SECONDS = 30
_STEP_SECONDS = 10
_HEAD = (
    "\nLossy zone | Without a query | Target | With a query | Impaired address | Through the zone "
    "| Health changes | Replaced instances\n---|---|---|---|---|---|---|---"
)


@dataclass(frozen=True)
class _Case:
    """Packet loss in the zone of the `leader` or of a `follower`. `target` is a percentage of requests."""

    role: str
    percent: int
    seconds: int
    target: float | None = None
    runs_runbook: bool = False


_CASES = {
    "leader": _Case("leader", 20, 80, target=2),
    "follower": _Case("follower", 20, 80, target=2, runs_runbook=True),
    "light": _Case("follower", 5, 60),
    "heavy": _Case("follower", 50, 60),
}
_DEFAULT_CASES = {"small": "leader light follower heavy", "production": "leader"}


@dataclass(frozen=True)
class _Result:
    """The cells of a row, in the order of `_HEAD`."""

    name: str
    without_query: str
    target: str
    with_query: str
    impaired_address: str
    through_zone: int
    health_changes: int
    replaced_instances: int

    def row(self) -> str:
        return " | ".join(map(str, astuple(self)))


class _Observer:
    """Compares a site with its state before a zone became lossy."""

    def __init__(self, site: LossySite, visitors: Visitors, zone: str) -> None:
        self._site = site
        self._visitors = visitors
        self._zone = zone
        self._instances = {host.instance_id for host in site.lab.hosts()}
        self._elections = self._count_elections()
        servers = [task for service in (ROUTER, WEB) for task in site.tasks(service) if task.zone == zone]
        self._servers = {address for task in servers for address in task.addresses}

    def observe(self, name: str, seconds: int, ignored_seconds: int, target: float | None) -> _Result:
        start = time.time()
        health_changes = self._watch_targets(start, seconds)
        self._report_timeline(start, seconds)
        visits = self._visitors.between(start + ignored_seconds, start + seconds)
        plain = self._healthy(visits, has_query=False)
        queries = self._healthy(visits, has_query=True)
        verdict = ""
        if target is not None:
            verdict = f"{target:g}%" if _bad_percent(plain) <= target else f"{target:g}%, **missed**"
        return _Result(
            name=name,
            without_query=_share(plain),
            target=verdict,
            with_query=_share(queries),
            impaired_address=_share([visit for visit in visits if visit.zone == self._zone]),
            through_zone=self._through_zone([*plain, *queries]),
            health_changes=health_changes,
            replaced_instances=self._count_replaced(),
        )

    def side_effects(self) -> str:
        elections = self._count_elections() - self._elections
        return f"elections: {elections}; replaced instances: {self._count_replaced()}"

    def _watch_targets(self, start: float, seconds: int) -> int:
        """Return how often any zone's target became unhealthy or healthy."""
        changes = 0
        before = self._site.healthy_zones()
        while time.time() < start + seconds:
            time.sleep(1)
            healthy = self._site.healthy_zones()
            if healthy != before:
                _report(f"  {time.time() - start:3.0f} s: healthy targets in {sorted(healthy)}")
            changes += len(healthy ^ before)
            before = healthy
        return changes

    def _report_timeline(self, start: float, seconds: int) -> None:
        for offset in range(0, seconds, _STEP_SECONDS):
            visits = self._visitors.between(start + offset, start + offset + _STEP_SECONDS)
            plain = self._healthy(visits, has_query=False)
            _report(f"  {offset:3} s: {_share(plain)} bad; {self._through_zone(plain)} through the zone")

    def _healthy(self, visits: Sequence[Visit], *, has_query: bool) -> list[Visit]:
        return [visit for visit in visits if visit.zone != self._zone and visit.has_query == has_query]

    def _through_zone(self, visits: Sequence[Visit]) -> int:
        return sum(not self._servers.isdisjoint(visit.servers) for visit in visits)

    def _count_replaced(self) -> int:
        """Return the number of launches or of terminations, whichever is higher. A successor comes first."""
        instances = {host.instance_id for host in self._site.lab.hosts()}
        return max(len(instances - self._instances), len(self._instances - instances))

    def _count_elections(self) -> int:
        logs = self._site.lab.names.hosts.glob("*/log/engine.log")
        return sum(log.read_bytes().count(b"became leader at term") for log in logs)


def figures() -> Iterator[_Result]:
    size = os.environ.get("QUORATE_BENCH_SIZE") or "small"
    if size not in _DEFAULT_CASES:
        raise UsageError(f"invalid QUORATE_BENCH_SIZE {size!r}: expected {' or '.join(_DEFAULT_CASES)}")
    names = os.environ.get("QUORATE_BENCH_CASES", "").split() or _DEFAULT_CASES[size].split()
    if unknown := set(names) - set(_CASES):
        raise UsageError(f"invalid QUORATE_BENCH_CASES {min(unknown)!r}: expected {', '.join(_CASES)}")
    _report(f"starting a {size} site")
    with lossy_site(size) as site:
        print(_HEAD, flush=True)
        for name in names:
            yield from _measure(site, size, _CASES[name])


def _measure(site: LossySite, size: str, case: _Case) -> Iterator[_Result]:
    zone = _zone_of(site, case.role)
    name = f"`{size}`, {case.role}, {case.percent}%"
    site.prepare(zone)
    with site.visitors() as visitors:
        site.wait_until_all_serve(visitors)
        _check_placement(site, zone, case.role)
        observer = _Observer(site, visitors, zone)
        _report(f"{name}: the loss begins in {zone}")
        site.lab.switches.zone_lossy(zone, case.percent)
        yield observer.observe(name, case.seconds, _IGNORED_SECONDS, case.target)
        if case.runs_runbook:
            yield from _run_runbook(site, observer, zone)
        else:
            site.lab.switches.zone_up(zone)
        site.wait_until_all_serve(visitors)
        _report(f"{name}: all serve again; {observer.side_effects()}")


def _zone_of(site: LossySite, role: str) -> str:
    return eventually(site.leader_zone if role == "leader" else site.follower_zone)


def _check_placement(site: LossySite, zone: str, role: str) -> None:
    assert (zone == site.leader_zone()) == (role == "leader"), "the leader has changed"
    assert zone in {task.zone for task in site.tasks(WEB)}
    for service in (ROUTER, RELAY):
        (task,) = (task for task in site.tasks(service) if task.zone == zone)
        version = docker(task.engine, "exec", task.container, "haproxy", "-v")
        assert version.startswith("HAProxy version 3.0."), version


def _run_runbook(site: LossySite, observer: _Observer, zone: str) -> Iterator[_Result]:
    """The loss lasts until the operator returns to the zone."""
    recognize, drain, return_to_zone = commands("Partial zone failure")
    nodes = nodes_to_drain(_run(site, recognize))
    _run(site, drain, nodes=nodes)
    yield observer.observe("The same, after the drain", _DRAINED_SECONDS, 0, None)
    site.lab.switches.zone_up(zone)
    _run(site, return_to_zone, nodes=nodes)


def _run(site: LossySite, block: str, **variables: str) -> str:
    _report(block.strip())
    output = site.run(block, **variables)
    _report(f"its output:\n{output}")
    return output


def _bad_percent(visits: Sequence[Visit]) -> float:
    return 100 * sum(visit.is_bad for visit in visits) / len(visits)


def _share(visits: Sequence[Visit]) -> str:
    return f"{_bad_percent(visits):.1f}% of {len(visits)}"


def _report(text: str) -> None:
    print(f"{time.strftime('%T')} {text}", file=sys.stderr, flush=True)
