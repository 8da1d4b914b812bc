"""Compose fragments for release tests, and a reader of the deployed container spec."""

from ...memory_swarm.cluster import service

DATA = {"volumes": {"data": {"driver_opts": {"type": "nfs", "o": "addr=files", "device": ":/"}}}}
STOP_FIRST = {"update_config": {"order": "stop-first"}}
MIGRATED = {"migrate": {"condition": "service_completed_successfully"}}
CRASH = "echo no module named redis >&2;" + "echo in the supervisor >&2;" * 60 + "exit 3"


def container(shop, name):
    return shop.swarm.service(f"shop_{name}").spec["TaskTemplate"]["ContainerSpec"]


def migrated(version, web="sleep 99999", migrate="true"):
    return {"migrate": service(version, migrate), "web": service(version, web, depends_on=MIGRATED)}
