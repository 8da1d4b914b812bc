"""The earlier interfaces of `operations.deploy`, which reported strings and `Problem`s instead of findings.

Each one calls the current code. `names` serves them under their old import paths.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence, Set
from dataclasses import dataclass, field, replace
from typing import Any

from quorate.errors import QuorateError
from quorate.operations.deploy.check import context, labels, validation
from quorate.operations.deploy.check.addresses import address_findings
from quorate.operations.deploy.check.data_warnings import local_data_findings
from quorate.operations.deploy.check.host_needs import sysctl_problems
from quorate.operations.deploy.check.ports import port_problems, waiting_cycles
from quorate.operations.deploy.check.prepare import Prepared, check_plan
from quorate.operations.deploy.check.service_roles import role_findings
from quorate.operations.deploy.findings import Finding, Level
from quorate.operations.deploy.plan.durable_zones import StackVolumes
from quorate.operations.deploy.plan.planner import StackPlan, plan_stack
from quorate.operations.deploy.read.cluster import ClusterReaders
from quorate.operations.deploy.read.dependencies import Dependencies
from quorate.operations.deploy.read.ignored_keys import ignored_keys
from quorate.operations.deploy.read.request import DeployRequest
from quorate.operations.deploy.read.specs import read_specs
from quorate.operations.deploy.stack_specs import Objects, StackSpecs
from quorate.swarm.state.services import Raw, SwarmService, read_service
from quorate.swarm.state.stacks import StackState


@dataclass(frozen=True)
class Problem:
    """Use `Finding`, which has the same attributes."""

    code: str
    subject: str
    message: str


def split_findings(findings: Collection[Finding] | None, fields: Collection[str]) -> dict[str, Any]:
    """Return the earlier `fields` of a result, for `merged_fields`."""
    findings = () if findings is None else findings
    kind = list if isinstance(findings, list) else tuple
    texts = kind(finding.message for finding in findings if finding.level is not Level.PROBLEM)
    problems = [finding for finding in findings if finding.level is Level.PROBLEM]
    apart = [finding for finding in problems if finding.forceable and "placement_problems" in fields]
    others = kind(finding for finding in problems if finding not in apart)
    return {"warnings": texts, "notes": texts, "problems": others, "placement_problems": kind(apart)}


def merge_findings(findings: Collection[Finding] | None, earlier: Mapping[str, Any]) -> Sequence[Finding]:
    """Replace the findings that the `earlier` fields stand for."""
    before = split_findings(findings, {*earlier, "placement_problems"})
    replaced = [item for name in earlier for item in before[name]]
    merged = [found for found in findings or () if found not in replaced and found.message not in replaced]
    for item in (item for items in earlier.values() for item in items):
        text = isinstance(item, str)
        merged.append(Finding("other", "", item) if text else Finding(item.code, item.subject, item.message))
    return merged if any(isinstance(items, list) for items in earlier.values()) else tuple(merged)


def split_readers(readers: ClusterReaders | None, _fields: Collection[str]) -> dict[str, Any]:
    return vars(readers or ClusterReaders())


def merge_readers(readers: ClusterReaders | None, earlier: Mapping[str, Any]) -> ClusterReaders:
    return replace(readers or ClusterReaders(), **earlier)


@dataclass
class Planner:
    """Use `read_specs`, `plan_stack` and `check_plan`."""

    ask: Any
    say: Any
    meanwhile: Any
    stack: str
    files: Any
    prune: bool
    pools: Any
    pinning: Any
    volume_facts: Any
    read_secret: Any
    role_names: Any
    read_report: Any

    @property
    def dependencies(self) -> Dependencies:
        return self._request().dependencies

    def prepare(self, source: Any, before: StackState) -> Prepared:
        request = self._request()
        return check_plan(request, plan_stack(request, read_specs(request, source), before))

    def _request(self) -> DeployRequest:
        given = {name: getattr(self, name) for name in Planner.__dataclass_fields__}
        own = {name: given.pop(name) for name in ("ask", "say", "meanwhile", "stack", "files", "prune")}
        return DeployRequest(**own, readers=ClusterReaders(**given))


def prepare(
    engine: Any,
    *,
    stack: str,
    specs: StackSpecs,
    current: Mapping[str, Raw],
    changes: Any,
    existing: Objects,
    prune: bool,
    pools: Any,
    pins: Any = None,
    volumes: StackVolumes | None = None,
    role_names: Any = lambda: None,
) -> Prepared:
    """Use `check_plan`."""
    volumes = volumes or StackVolumes()
    readers = ClusterReaders(pools=pools, role_names=role_names)
    before = StackState(tuple(map(read_service, engine.objects("service").values())))
    plan = StackPlan(
        specs=replace(specs, services=pins.constrain(specs.services, before)) if pins else specs,
        existing=existing,
        before=before,
        current=current,
        changes=changes,
        pins=pins,
        volume_zones=volumes.zones,
        findings=[*volumes.findings, *(pins.findings if pins else ())],
    )
    request = DeployRequest(
        stack=stack, files=None, prune=prune, ask=lambda call: call(engine), readers=readers
    )
    return check_plan(request, plan)


def find_problems(
    engine: Any, stack: str, specs: StackSpecs, existing: Objects, live: Mapping[str, Raw]
) -> list[Finding]:
    objects = validation.object_problems(
        context.ask_engine(engine, specs, existing), stack, specs, existing, live
    )
    return [*objects, *port_problems(specs.services, live), *sysctl_problems(specs.services)]


def order_problems(prepared: Prepared, dependencies: Dependencies) -> Iterator[Finding]:
    return waiting_cycles(
        {name: prepared.port_holders.get(name, ()) for name in prepared.order}, dependencies
    )


def label_warnings(specs: StackSpecs) -> Iterator[str]:
    return (
        found.message for item in sorted(specs.services.items()) for found in labels.invalid_labels(*item)
    )


def network_warnings(specs: StackSpecs, existing: Objects) -> Iterator[str]:
    return (finding.message for finding in validation.network_changes(specs, existing))


def data_warnings(specs: Iterable[Raw], *, recommend_pins: bool = False) -> tuple[str, ...]:
    services = [SwarmService("", 0, spec) for spec in specs]
    return tuple(finding.message for finding in local_data_findings(services, recommend_pins=recommend_pins))


def ignored_key_warnings(stack: str, documents: Any, *, ordered: bool) -> list[str]:
    return [finding.message for finding in ignored_keys(stack, documents, ordered=ordered)]


@dataclass(frozen=True)
class AddressCheck:
    problems: tuple[Finding, ...] = ()
    warnings: tuple[str, ...] = ()


def check_addresses(
    count: Callable[[], Any],
    now: Any,
    specs: StackSpecs,
    *,
    removed: Set[str],
    replaced: Set[str],
    new_nodes: int,
) -> AddressCheck:
    try:
        networks = count()
    except QuorateError as error:
        return AddressCheck(warnings=(f"network addresses are not counted: {error}",))
    found = address_findings(networks, now, specs, removed=removed, replaced=replaced, new_nodes=new_nodes)
    parts = split_findings(tuple(found), ())
    return AddressCheck(parts["problems"], parts["warnings"])


@dataclass
class RoleFindings:
    problems: list[Finding] = field(default_factory=list)
    outdated: list[Finding] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)


def check_roles(
    specs: Mapping[str, Raw], nodes: Sequence[Any], role_names: Callable[[], Any]
) -> RoleFindings:
    found = role_findings(specs, nodes, role_names() if context.involves_roles(specs) else None)
    parts = split_findings(list(found), {"placement_problems"})
    return RoleFindings(parts["problems"], parts["placement_problems"], parts["warnings"])
