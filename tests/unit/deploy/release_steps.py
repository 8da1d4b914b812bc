"""Builds, deploys and interrupts releases with a migration on the in-memory swarm."""

from ...memory_swarm.cluster import service

MIGRATED = {"migrate": {"condition": "service_completed_successfully"}}
PINNED = {"labels": {"quorate.volumes.pinned": "true"}}
NOWHERE = {"placement": {"constraints": ["node.labels.rack==new"]}}


def release(cluster, version, script="true", migration=None, top=None, **more):
    migrate, web = service(version, script) | (migration or {}), service(version, depends_on=MIGRATED)
    return cluster.file({"migrate": migrate, "web": web, **more}, **(top or {}))


def with_database(cluster, volume, definition=None, **db):
    db["deploy"] = PINNED | db.get("deploy", {})
    migration, top = {"depends_on": ["db"]}, {"volumes": {volume: definition or {}}}
    return release(cluster, "1", migration=migration, top=top, db=service(volumes=[f"{volume}:/data"], **db))


def deploy(cluster, *arguments, code=0):
    result = cluster.deploy(*arguments, "--json")
    assert result.code == code, result.output
    return result.document


def interrupt(cluster, file, once):
    """Press Ctrl-C as soon as the condition holds."""

    def press():
        if once():
            raise KeyboardInterrupt

    cluster.on_sleep.append(press)
    result = cluster.deploy(file)
    cluster.on_sleep.remove(press)
    assert result.code == 130, result.output
    return result
