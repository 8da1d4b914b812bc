"""Give a service's tasks the settings that make a release safe, whenever those tasks are replaced anyway.

A label has a digest of the service's own values for these settings. While it matches and nothing else has
changed, the service keeps the defaults that it has, whichever version of Quorate chose them.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from quorate.app.build.image_config import image_config
from quorate.app.build.plan import UNBUILT_TAG, image_sources
from quorate.app.database.relay_stop import with_graceful_stop, with_present_stop
from quorate.app.draft import Draft
from quorate.app.needed_services import LABEL_CALLED
from quorate.app.prepare.recovery_period import (
    merged_check,
    needs_recovery_period,
    with_recovery_period,
    would_delay_autoscaling,
)
from quorate.app.prepare.update_order import called_services
from quorate.app.routes.finish_requests import finishes_requests, has_watcher, with_delayed_stop
from quorate.app.routes.readiness import (
    PROBE_TARGET,
    own_check,
    with_early_checks,
    with_first_probe,
    with_probe,
)
from quorate.app.routes.shared_names import shared_hostnames, without_hostname
from quorate.app.storage.efs import finished_creators, with_present_lookups
from quorate.contract.databases import LABEL_DATABASE
from quorate.contract.labels import LABEL_APP_PREFIX, LABEL_FINISH_REQUESTS, LABEL_KILL_UNREADY, LABEL_PORT
from quorate.contract.routed_hosts import routed_hosts
from quorate.deploy.findings import Finding
from quorate.deploy.plan.preview import replaces_tasks
from quorate.deploy.probe_terms import terms_of, with_terms
from quorate.deploy.read.dependencies import Condition
from quorate.deploy.stack_specs import container_of, mounts_of, referenced, sysctls_of, with_container
from quorate.deploy.written_data import written_data
from quorate.scaling.scale_labels import scale_labels
from quorate.swarm.state.first_runs import RESTART_DELAY_SECONDS
from quorate.swarm.state.migrations import is_migration
from quorate.swarm.state.pins import starts_first
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import by_path

WATCH_SECONDS = 30.0
_ROUTED_STOP_SECONDS = 60
_WORKER_STOP_SECONDS = 30
_LABEL_OWN = f"{LABEL_APP_PREFIX}settings"
_LABEL_NO_WATCHER = f"{LABEL_APP_PREFIX}no-watcher"
"""Records that a task's user could not signal its PID 1, so that later releases do not try again."""
_CONTAINER_KEYS = ("Healthcheck", "Hostname", "StopGracePeriod")
_DELAYED_STOP_KEYS = (*_CONTAINER_KEYS, "StopSignal")
_SECOND = 10**9
_KEEPALIVE = "net.ipv4.tcp_keepalive_time"
_KEEPALIVE_SECONDS = "300"
"""A virtual IP forgets an idle connection after 900 seconds, and a NAT gateway after 350."""


@dataclass
class TaskDefaults:
    """The default probes, stop periods, keepalives and restart policies of one release's services.

    `first_runs` names the services that may turn out to run once; see `swarm.state.first_runs`.
    `add` fills `own_checks`; see `ReleaseRules`.
    """

    draft: Draft
    first_runs: frozenset[str] = frozenset()
    is_stopped: bool = False
    _images: dict[str, Raw | None] = field(default_factory=dict)
    own_checks: dict[str, Raw] = field(default_factory=dict, init=False)
    _own_specs: dict[str, Raw] = field(default_factory=dict, init=False)

    def add(
        self, specs: Mapping[str, Raw], current: Mapping[str, Raw], networks: Mapping[str, Raw]
    ) -> tuple[Mapping[str, Raw], Sequence[Finding]]:
        self._own_specs = dict(specs)
        result = dict(specs)
        for name in (specs.keys() & current.keys()) - self._long_running:
            # A new mount option alone must not run a job or a migration again.
            if container_of(specs[name]).get("Image") == container_of(current[name]).get("Image"):
                result[name] = with_present_lookups(specs[name], current[name])
        result |= finished_creators(self.draft, specs, current)
        findings = list[Finding]()
        for name in sorted(self._long_running):
            spec = specs[name]
            live = current.get(name)
            kept = _with_present_defaults(spec, live) if live else None
            labels = {LABEL_CALLED: "true" if name in self.called else "false"}
            was_obstructed = live is not None and _LABEL_NO_WATCHER in live["Labels"]
            if live and kept and not replaces_tasks(kept, live, networks):
                result[name] = kept
                if _LABEL_OWN not in live["Labels"]:
                    continue  # A new label would make this another revision.
                labels[_LABEL_OWN] = live["Labels"][_LABEL_OWN]
            else:
                obstacle = _reason_against_watcher(spec, live, is_stopped=self.is_stopped)
                result[name] = self._with_defaults(spec, findings, obstacle)
                labels[_LABEL_OWN] = _digest(spec, is_delayed=has_watcher(result[name]))
            if was_obstructed and not has_watcher(result[name]):
                labels[_LABEL_NO_WATCHER] = "true"
            result[name] = {**result[name], "Labels": {**spec["Labels"], **labels}}
        return result, [*findings, *shared_hostnames(self.draft.application.stack, result, self.draft.live)]

    def without_watcher(self, planned: Raw) -> Raw:
        """Return a spec that `add` has given the watcher as it would have been without it."""
        own = self._own_specs[planned["Name"]]
        opted_out = {**own, "Labels": {**own["Labels"], LABEL_FINISH_REQUESTS: "false"}}
        plain = container_of(self._with_defaults(opted_out, findings=[]))
        spec = with_container(planned, {key: plain.get(key) for key in _DELAYED_STOP_KEYS})
        labels = {**planned["Labels"], _LABEL_NO_WATCHER: "true"}
        return {**with_terms(spec, terms_of(planned)), "Labels": labels}

    @cached_property
    def called(self) -> set[str]:
        return set(map(self.draft.application.service, called_services(self.draft)))

    def unchecked_builds(self) -> set[str]:
        """Name the built services that Swarm counts as ready as soon as they start."""
        routed = {name for name in self._built if LABEL_PORT in self.draft.labels(self._key(name))}
        unprobed = (self._built & self._long_running) - routed
        return {name for name in unprobed if not self.has_check(name)}

    def has_check(self, name: str) -> bool:
        """Return whether the file or a built image has a health check. Other images are not pulled."""
        check = self.draft.services[self._key(name)].get("healthcheck") or {}
        test = ["NONE"] if check.get("disable") else check.get("test")
        needs_image = name in self._built and not test
        image = self._image(name) if needs_image else None
        return bool(own_check({"Test": test}, image))

    def _with_defaults(self, spec: Raw, findings: list[Finding], obstacle: str = "") -> Raw:
        name = spec["Name"]
        may_recover = needs_recovery_period(spec)
        if LABEL_PORT in spec["Labels"]:
            stop_seconds = _ROUTED_STOP_SECONDS if starts_first(spec) else 0
            spec = self._with_readiness(without_hostname(spec), findings)
        else:
            stop_seconds = 0 if written_data(spec) else _WORKER_STOP_SECONDS
        if name in self._built or LABEL_PORT in spec["Labels"]:
            spec = with_early_checks(spec, self._image(name))
        if may_recover:
            spec = self._with_recovery_period(spec)
        if finishes_requests(spec):
            spec = self._with_delayed_stop(spec, findings, obstacle)
        if stop_seconds and container_of(spec).get("StopGracePeriod") is None:
            spec = with_container(spec, {"StopGracePeriod": stop_seconds * _SECOND})
        if starts_first(spec) and self._may_be_killed(spec):
            spec = _with_kill_label(spec)
        if name in self.first_runs:
            spec = _with_restart_policy(spec, {"Condition": "any", "Delay": RESTART_DELAY_SECONDS * _SECOND})
        if _is_relay(spec):
            spec = with_graceful_stop(spec)
        return _with_keepalive(spec)

    def _with_delayed_stop(self, spec: Raw, findings: list[Finding], obstacle: str) -> Raw:
        name = spec["Name"]
        if not obstacle:
            is_unbuilt = UNBUILT_TAG in container_of(spec)["Image"]
            try:
                return with_delayed_stop(spec, {} if is_unbuilt else self._image(name))
            except ValueError as error:
                obstacle = str(error)
        cause = f"{self._key(name)} gets its stop signal without a wait for its open requests: {obstacle}"
        findings.append(Finding("other", name, cause))
        return spec

    def _with_recovery_period(self, spec: Raw) -> Raw:
        image = self._image(spec["Name"])
        lengthened = with_recovery_period(spec, image)
        if lengthened != spec:
            self.own_checks[spec["Name"]] = merged_check(spec, image)
        return lengthened

    def _may_be_killed(self, spec: Raw) -> bool:
        """An unready server has no requests. A worker may have a job, and a database may be recovering."""
        if LABEL_PORT in spec["Labels"]:
            return True
        is_server = spec["Name"] in self.called or bool((spec.get("EndpointSpec") or {}).get("Ports"))
        return is_server and not written_data(spec)

    def _with_readiness(self, spec: Raw, findings: list[Finding]) -> Raw:
        name = spec["Name"]
        key = self._key(spec["Name"])
        image = self._image(spec["Name"])
        check = container_of(spec).get("Healthcheck") or {}
        if image is None and not check.get("Test") and UNBUILT_TAG not in container_of(spec)["Image"]:
            cause = f"the image of {key} was not inspected for a health check, so only its port is probed"
            findings.append(Finding("check-skipped", name, cause))
        return with_probe(spec, image)

    def _image(self, name: str) -> Raw | None:
        image = self.draft.services[self._key(name)]["image"]
        if image not in self._images:
            self._images[image] = image_config(self.draft, self._key(name))
        return self._images[image]

    def _key(self, name: str) -> str:
        return self.draft.application.short_name(name)

    @cached_property
    def _built(self) -> set[str]:
        return set(
            map(self.draft.application.service, image_sources(self.draft).keys() & self.draft.services)
        )

    @cached_property
    def _long_running(self) -> set[str]:
        """Jobs and migrations get no defaults, because a changed spec would run them again."""
        services = self.draft.services
        application = self.draft.application
        edges = (edge for service in services.values() for edge in (service.get("depends_on") or {}).items())
        awaited = {key for key, edge in edges if edge.get("condition") == Condition.COMPLETED}
        names = set()
        for key, service in services.items():
            if key in awaited or service["deploy"].get("mode", "").endswith("-job"):
                continue
            if LABEL_PORT in self.draft.labels(key) or not _was_migration(self.draft, key):
                names.add(application.service(key))
        return names


def may_run_once(draft: Draft) -> set[str]:
    """Name the services of which the files do not say whether they are workers or run once."""
    names = set()
    for key in draft.services.keys() - called_services(draft):
        service = draft.services[key]
        written = draft.model["services"].get(key)
        deploy = service["deploy"]
        if written is None or any(written.get(setting) for setting in ("restart", "ports", "expose")):
            continue
        if LABEL_PORT in draft.labels(key) or deploy.get("restart_policy") or _was_migration(draft, key):
            continue
        mode = deploy.get("mode") or "replicated"
        is_single = mode == "replicated" and deploy.get("replicas", 1) == 1
        if is_single and not scale_labels(draft.labels(key)):
            names.add(draft.application.service(key))
    return names


def _was_migration(draft: Draft, key: str) -> bool:
    return is_migration(SwarmService(key, version=0, spec=draft.live.get(draft.application.service(key), {})))


def _asks_for_watcher(spec: Raw) -> bool:
    return finishes_requests(spec) and LABEL_FINISH_REQUESTS in spec["Labels"]


def _reason_against_watcher(spec: Raw, live: Raw | None, *, is_stopped: bool) -> str:
    """Return why a service does not get the watcher by default, or an empty string."""
    if _asks_for_watcher(spec) or (live and has_watcher(live)):
        return ""
    if live and _LABEL_NO_WATCHER in live["Labels"]:
        return (
            "in an earlier release, its user could not signal its PID 1. "
            f'To try again, set `{LABEL_FINISH_REQUESTS}: "true"`'
        )
    # Only a release can fall back to the program's own signal. `start` and `scale` would fail.
    if is_stopped or SwarmService(spec["Name"], version=0, spec=spec).replicas == 0:
        return "this release starts no task that could test the wait. A later release adds it with new tasks"
    return ""


def _container_keys(*, is_delayed: bool) -> tuple[str, ...]:
    return _DELAYED_STOP_KEYS if is_delayed else _CONTAINER_KEYS


def _digest(spec: Raw, *, is_delayed: bool = False) -> str:
    own = {key: container_of(spec).get(key) for key in _container_keys(is_delayed=is_delayed)}
    own |= {"restart": spec["TaskTemplate"].get("RestartPolicy"), "route": _route(spec)}
    own["kill"] = _kill_label(spec)
    if is_delayed:
        own["finish"] = True
    return hashlib.sha256(json.dumps(by_path(own), sort_keys=True).encode()).hexdigest()[:12]


def _route(spec: Raw) -> list[str]:
    return [routed_hosts(spec["Labels"]), spec["Labels"].get(LABEL_PORT, "")]


def _with_present_defaults(spec: Raw, live: Raw) -> Raw | None:
    """Return the spec with the defaults of `live`, or None if the service's own settings have changed."""
    present = container_of(live)
    is_delayed = has_watcher(live)
    if is_delayed and not finishes_requests(spec):
        return None
    if not is_delayed and _asks_for_watcher(spec) and not _asks_for_watcher(live):
        return None
    # A service that was refused its watcher can have either digest.
    digests = {_digest(spec, is_delayed=True), _digest(spec, is_delayed=is_delayed)}
    if _LABEL_OWN not in live["Labels"] and _route(spec) == _route(live):
        spec = with_first_probe(spec, live)
    elif live["Labels"].get(_LABEL_OWN) in digests and not would_delay_autoscaling(spec, live):
        spec = with_container(spec, {key: present.get(key) for key in _container_keys(is_delayed=is_delayed)})
        spec = _with_restart_policy(spec, live["TaskTemplate"].get("RestartPolicy"))
    else:
        return None
    if _kill_label(live) == "true":
        spec = _with_kill_label(spec)
    if sysctls_of(live).get(_KEEPALIVE) == _KEEPALIVE_SECONDS:
        spec = _with_keepalive(spec)
    if _is_relay(spec):
        spec = with_present_stop(spec, live)
    spec = with_present_lookups(spec, live)
    for index, mount in enumerate(mounts_of(live)):
        if mount["Target"] == PROBE_TARGET:  # Swarm also compares the order.
            mounts = mounts_of(spec)
            spec = with_container(spec, {"Mounts": [*mounts[:index], mount, *mounts[index:]]})
    return spec


def _is_relay(spec: Raw) -> bool:
    return LABEL_DATABASE in spec["Labels"] and "haproxy" in (container_of(spec).get("Command") or ())


def _with_keepalive(spec: Raw) -> Raw:
    """The engine refuses this sysctl on the host network, where the node's own value applies."""
    has_own = any(name.replace("/", ".") == _KEEPALIVE for name in sysctls_of(spec))
    if has_own or "host" in referenced(spec, "network"):
        return spec
    return with_container(spec, {"Sysctls": {**sysctls_of(spec), _KEEPALIVE: _KEEPALIVE_SECONDS}})


def _kill_label(spec: Raw) -> str | None:
    return (container_of(spec).get("Labels") or {}).get(LABEL_KILL_UNREADY)


def _with_kill_label(spec: Raw) -> Raw:
    """Keep an unhealthy new task from stopping its predecessor; see `agent.unready_tasks`."""
    labels = container_of(spec).get("Labels") or {}
    return with_container(spec, {"Labels": {LABEL_KILL_UNREADY: "true", **labels}})


def _with_restart_policy(spec: Raw, policy: Raw | None) -> Raw:
    return {**spec, "TaskTemplate": {**spec["TaskTemplate"], "RestartPolicy": policy}}
