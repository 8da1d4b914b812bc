"""Keep a mode that Docker drops or misreads from being the only reason to restart a service.

A service from `docker stack deploy` or from an earlier Quorate lacks these modes, although its files have
them. It gets them with the next update that replaces its tasks.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace

from quorate.deploy.findings import Finding
from quorate.deploy.plan.images import ImagePlan, keeps_tasks
from quorate.deploy.plan.preview import ServiceChange
from quorate.deploy.read.modes import OCTAL, Modes, Target, WrittenMode, format_mode, modes_of, with_modes
from quorate.deploy.stack_specs import StackSpecs, container_of, with_container
from quorate.swarm.state.services import Raw

_REMEDY = "To apply it now, change another setting, such as an environment variable"


@dataclass(frozen=True)
class DeferredModes:
    """The modes in a stack's files, and its `current` specs."""

    written: Mapping[str, Mapping[Target, WrittenMode]]
    current: Mapping[str, Raw]

    def withhold(self, specs: StackSpecs) -> StackSpecs:
        """Keep the running modes, so that the steps that follow see no change in them."""
        services = dict(specs.services)
        for name in self.written.keys() & services.keys():
            if outdated := self._outdated(name):
                services[name] = _with_tmpfs_of(with_modes(services[name], outdated), self.current[name])
        return replace(specs, services=services)

    def apply(self, specs: StackSpecs, networks: Mapping[str, Raw]) -> ImagePlan:
        """Give the withheld modes to the services whose tasks are replaced, and report the others."""
        services = dict(specs.services)
        findings: list[Finding] = []
        for name in sorted(self.written.keys() & services.keys()):
            written = self.written[name]
            targets = self._outdated(name).keys() & modes_of(services[name]).keys()
            # `mode: 1777` would make a working tmpfs unusable. It gets a finding of its own.
            due = {target: written[target].value or 0 for target in targets if not written[target].is_misread}
            if due and keeps_tasks(services[name], self.current[name], networks):
                findings += (_deferral(name, target, mode) for target, mode in sorted(due.items()))
            else:
                services[name] = with_modes(services[name], due)
        return ImagePlan(replace(specs, services=services), findings)

    def describe(
        self, change: ServiceChange, specs: StackSpecs, networks: Mapping[str, Raw]
    ) -> ServiceChange:
        """Correct an application's change. An earlier Quorate's stack file spelled the modes otherwise."""
        name = change.service
        sections = {target.section for target in self.written.get(name, ())}
        if sections.isdisjoint(change.details) or not keeps_tasks(
            specs.services[name], self.current[name], networks
        ):
            return change
        details = tuple(detail for detail in change.details if detail not in sections)
        return ServiceChange(name, "update" if details else "unchanged", details)

    def _outdated(self, name: str) -> Modes:
        """Return the running modes that are what Docker makes of the written ones."""
        running = modes_of(self.current[name]) if name in self.current else {}
        return {
            target: running[target]
            for target, mode in self.written[name].items()
            if target in running and mode.value != running[target] == _converted(target, mode)
        }


def _converted(target: Target, mode: WrittenMode) -> int | None:
    if target.is_tmpfs:
        return None if mode.value is None else 0
    if mode.is_decimal_string and OCTAL.fullmatch(mode.text):
        return int(mode.text, base=8)
    return int(mode.text) if mode.is_octal_string else None


def _with_tmpfs_of(spec: Raw, live: Raw) -> Raw:
    """Spell equal options as the running service does. To Swarm, empty options differ from none."""

    def options(mount: Raw) -> Raw:
        return {key: value for key, value in (mount.get("TmpfsOptions") or {}).items() if value}

    running = {mount.get("Target"): mount for mount in container_of(live).get("Mounts") or ()}
    mounts = []
    for mount in container_of(spec).get("Mounts") or ():
        present = running.get(mount.get("Target"))
        if present and options(mount) == options(present):
            others = {key: value for key, value in mount.items() if key != "TmpfsOptions"}
            mounts.append(others | {key: present[key] for key in present.keys() & {"TmpfsOptions"}})
        else:
            mounts.append(mount)
    return with_container(spec, {"Mounts": mounts}) if mounts else spec


def _deferral(name: str, target: Target, mode: int) -> Finding:
    cause = (
        f"{name} gets the mode {format_mode(mode)} for {target.path:.200} only with the next update that "
        "replaces its tasks"
    )
    return Finding("mode-deferred", name, cause, _REMEDY)
