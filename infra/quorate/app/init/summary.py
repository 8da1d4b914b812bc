"""Describe the decisions of `init`, one line for each."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.app.application import OVERLAY_FILE
from quorate.app.init.decisions import Decisions, ServiceDecisions, Target
from quorate.app.init.volumes import Contents
from quorate.app.storage.drivers import DEFAULT_GIB
from quorate.suggestions import suggest

_SURVIVAL = {
    "durable": "survives its node. If its zone fails, it is down until the zone returns or you restore it",
    "pinned": "keeps its users on one node, has no backup, and is lost with that node",
    "efs": "survives the loss of a zone. It has no backup unless the cluster sets efsBackups",
}


def describe(decisions: Decisions, target: Target) -> Iterator[str]:
    if not decisions.public:
        if target.routes:
            yield f"no service is public: choose one in {OVERLAY_FILE}, or with --public SERVICE:PORT"
        else:
            yield "no service is public: the cluster has no domain"
    for name in decisions.services:
        yield from _describe_service(name, decisions, target)
        yield from _describe_mounts(name, decisions)
    if any(service.replicas for service in decisions.services.values()):
        yield (
            "replicas share no memory, and each runs its own timers: keep sessions in a database or a "
            f"cookie. To decline, set `replicas: 1` in {OVERLAY_FILE}"
        )
    if decisions.stop_first:
        names = ", ".join(decisions.stop_first)
        yield f"a release that changes one of these stops it to hand over its volume: {names}"
    yield from _describe_data(decisions, target)
    yield from _describe_import(decisions)


def _describe_service(name: str, decisions: Decisions, target: Target) -> Iterator[str]:
    service = decisions.services[name]
    if service.host:
        yield f"{name} is public at {service.host}, and gets its requests on port {service.port}"
    elif service.port:
        yield f"{name} is public, and gets its requests on port {service.port}"
    if service.left_out:
        yield f"{name} is not deployed: the load balancer terminates TLS, and nothing else calls {name}"
        yield f"if {name} also serves files or restricts access, make {name} public instead, with plain HTTP"
    if service.behind:
        yield f"{name} serves the site behind {service.behind}"
    if service.hostname_aliases:
        yield f"the hostname of {name} becomes an alias, because other stacks could resolve it"
    if service.binds_hostname:
        yield f"{name} gets HOSTNAME=0.0.0.0, because Next.js would listen on only one of its networks"
    if service.replicas and target.zones > 1:
        yield f"{name} has {service.replicas} replicas in different zones"
    elif service.replicas:
        yield f"{name} has {service.replicas} replicas, so that releases do not interrupt it"
    if service.sticky:
        yield f"a cookie keeps each visitor on one replica of {name}"
    if service.local_sessions:
        yield f"{name} keeps one replica, because {service.local_sessions} stores sessions in one task"


def _describe_mounts(name: str, decisions: Decisions) -> Iterator[str]:
    service = decisions.services[name]
    if service.unshared:
        yield f"{name} does not mount {', '.join(service.unshared)}"
    if service.drop_mounts:
        yield f"{name} uses its image's files instead of the mounts at {', '.join(service.drop_mounts)}"
    if paths := ", ".join(service.loses_writes):
        yield f"files that {name} writes to {paths} outside a volume are lost at each release"
    if service.disposable:
        yield f"{name} loses {service.disposable} when it restarts"
    if not service.database:
        for path, key in service.volumes.items():
            yield f"{name} stores {path} in volume {key}, without your local data"
    if service.stops_for:
        yield (
            f"each release interrupts the site if it changes {name}, which must stop to hand over "
            f"{', '.join(service.stops_for)}. {_against_interruption(service, decisions)}"
        )
    elif service.lacks_health_check:
        yield f"each release interrupts the site until {name} listens. To avoid that, give it a `healthcheck`"


def _against_interruption(service: ServiceDecisions, decisions: Decisions) -> str:
    zonal = {decisions.contents[key] for key in service.stops_for if decisions.storage[key] != "efs"}
    if not zonal:
        return "If it can run twice, set `replicas: 2`"
    if Contents.DATABASE in zonal:
        return "To avoid that, leave database files to a server such as PostgreSQL"
    if Contents.SOCKET in zonal:
        return "To avoid that, use TCP instead of the socket"
    if Contents.PACKAGES in zonal:
        return "To avoid that, install its packages in its image"
    if Contents.INDEX in zonal:
        return "To avoid that, leave its index to a search server"
    return "If it can run twice and stores only plain files, set `storage: efs` and `replicas: 2`"


def _describe_data(decisions: Decisions, target: Target) -> Iterator[str]:
    for name, service in decisions.services.items():
        if service.database:
            yield (
                f"{name} is PostgreSQL {decisions.databases[service.database]} on RDS, and fails over to "
                "another zone. It starts empty. `--database container` declines"
            )
        if service.stays_container:
            yield f"{name} stays in a container: {service.stays_container}"
    used = {key: kind for key, kind in decisions.storage.items() if key not in decisions.unused_volumes}
    of_site = {key for service in decisions.services.values() for key in service.stops_for}
    for key, kind in used.items():
        details = [kind]
        if kind == "durable":
            details.append(f"{DEFAULT_GIB} GiB by default")
            if key in decisions.database_volumes:
                details.append("hourly snapshots")
        yield f"volume {key} ({', '.join(details)}) {survival(target)[kind]}"
        if kind == "durable" and key in of_site and target.efs:
            contents = decisions.contents[key]
            if contents is Contents.UNKNOWN:
                yield f"volume {key} is not on EFS, because nothing shows that it holds only plain files"
            elif contents is not Contents.FILES:
                yield f"volume {key} is not on EFS, because it seems to hold {contents}"
        if key in decisions.unknown_files and all(key != code for _, code, _ in decisions.hidden_code):
            yield (
                f"warning: if volume {key} holds SQLite or other database files, EFS can corrupt them. In "
                "that case, give it one service with `replicas: 1`, and set "
                f"`storage: durable` in {OVERLAY_FILE}"
            )
    zonal = [f"volume {key}" for key, kind in used.items() if kind != "efs"]
    if zonal and target.zones > 1:
        yield f"still depends on one zone: {', '.join(zonal)}"


def _describe_import(decisions: Decisions) -> Iterator[str]:
    importable = decisions.storage.keys() - {*decisions.unused_volumes, *decisions.not_imported}
    if importable or decisions.databases:
        yield f"to bring existing data, run {suggest('data import')} after the first release"
    if volumes := ", ".join(decisions.not_imported):
        yield f"load existing data with the server's own client for these volumes: {volumes}"


def survival(target: Target) -> dict[str, str]:
    if target.efs_backups:
        return _SURVIVAL | {"efs": "survives the loss of a zone, and is backed up daily"}
    return _SURVIVAL
