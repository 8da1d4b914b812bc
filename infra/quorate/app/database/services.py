"""Replace a PostgreSQL service in the stack file with a relay and a migration."""

from __future__ import annotations

from pathlib import Path

from quorate.app.compose.cli import Model
from quorate.app.database.identity import CHANGE, MASTER_SECRET, SETUP_SUFFIX, relayed_database
from quorate.app.database.postgres import image_volume
from quorate.app.draft import Draft
from quorate.app.routes.ingress_specs import ROUTER
from quorate.app.routes.proxy_image import source_image
from quorate.app.translate.sources import escaped
from quorate.contract.databases import LABEL_DATABASE, ManagedDatabase
from quorate.contract.labels import LABEL_ZONE
from quorate.contract.repositories import is_default_haproxy
from quorate.deploy.read.dependencies import Condition

SETUP_SCRIPT = "/.quorate/setup.sh"
_RELAY_CONFIG = "/etc/haproxy/relay.cfg"
_PID_FILE = "/dev/shm/haproxy.pid"  # noqa: S108 - in the container
_SYSCTLS = {
    "net.ipv4.tcp_retries2": "6",
    "net.ipv4.tcp_syn_retries": "3",
    "net.ipv4.tcp_keepalive_time": "15",
    "net.ipv4.tcp_keepalive_intvl": "5",
    "net.ipv4.tcp_keepalive_probes": "3",
}
"""These end a connection to a lost relay within 30 seconds. Linux would wait for 15 minutes, or for hours."""


def replace_service(draft: Draft, name: str, instance: ManagedDatabase, identity: str) -> None:
    original = draft.services[name]
    networks = dict(original.get("networks") or {"default": None})
    if all(draft.document["networks"].get(key, {}).get("internal") for key in networks):
        draft.document["networks"][f"{name}-egress"] = {}
        networks[f"{name}-egress"] = None
    setup = _setup(draft, name, instance, identity)
    draft.services[name + SETUP_SUFFIX] = setup | {"networks": dict.fromkeys(networks)}
    draft.services[name] = _relay(draft, name, instance, identity) | {"networks": networks}
    for service in draft.services.values():
        if any(network in networks for network in service.get("networks") or ()):
            service["sysctls"] = {**_SYSCTLS, **service.get("sysctls", {})}
        if name in service.get("depends_on", ()):
            # With another database, migrations run again, and servers restart without what they have cached.
            service.setdefault("labels", {})[f"{LABEL_DATABASE}.{name}"] = identity
            service["depends_on"][name]["condition"] = Condition.HEALTHY.value


def instance_variables(instance: ManagedDatabase, identity: str) -> dict[str, str]:
    """Return the variables that point the setup script at an instance."""
    return {
        "PGHOST": instance.host,
        "QUORATE_INSTANCE": instance.resource_id,
        "QUORATE_IDENTIFIER": instance.identifier,
        "QUORATE_IDENTITY": identity,
        "QUORATE_MASTER_USER": instance.master_user,
    }


def _relay(draft: Draft, name: str, instance: ManagedDatabase, identity: str) -> Model:
    original = draft.services[name]
    default_endpoint_mode = "vip" if original.get("ports") else "dnsrr"
    return {
        "image": _relay_image(draft, name),
        # -W selects master-worker mode, and -db keeps HAProxy in the foreground.
        "entrypoint": ["haproxy", "-W", "-db", "-p", _PID_FILE, "-f", _RELAY_CONFIG],
        "user": "65534:65534",  # nobody
        "environment": {"DATABASE_HOST": instance.host},
        "configs": [_packaged(draft, f"{name}-relay", _RELAY_CONFIG)],
        "ports": original.get("ports", []),
        "stop_signal": "SIGUSR1",
        "stop_grace_period": "10s",
        # This does not depend on RDS, or Swarm would stop the relays during a failover.
        "healthcheck": {"test": ["CMD-SHELL", f"test -s {_PID_FILE}"], "interval": "2s", "retries": 30},
        "depends_on": {name + SETUP_SUFFIX: {"condition": Condition.COMPLETED.value}},
        "deploy": {
            "replicas": 2,
            "labels": {LABEL_DATABASE: identity},
            # A client that gets both addresses can try the second if the first has failed.
            "endpoint_mode": original["deploy"].get("endpoint_mode", default_endpoint_mode),
            "placement": {"preferences": [{"spread": f"node.labels.{LABEL_ZONE}"}]},
            "update_config": {} if original.get("ports") else {"order": "start-first"},
            "restart_policy": {"condition": "any", "delay": "1s"},
        },
    }


def _relay_image(draft: Draft, name: str) -> str:
    """A running relay keeps its image unless it is renewed, because that closes the connections."""
    is_running = relayed_database(draft.running.get(name, {}))
    image = source_image(draft.live_images.get(draft.application.service(name) if is_running else ROUTER, ""))
    return draft.relay_image if draft.relay_image and is_default_haproxy(image, is_relay=True) else image


def _setup(draft: Draft, name: str, instance: ManagedDatabase, identity: str) -> Model:
    """`SetupPlanner` adds the script and the master password if the service has work."""
    original = draft.services[name]
    variables = {
        **original["environment"],
        **instance_variables(instance, identity),
        "PGSSLMODE": "require",
        "QUORATE_SERVICE": name + SETUP_SUFFIX,
        "QUORATE_STACK": draft.application.stack,
        "QUORATE_MASTER_PASSWORD_FILE": f"/run/secrets/{MASTER_SECRET}",
    }
    if CHANGE in draft.allowed:
        variables["QUORATE_ALLOW_CHANGE"] = "true"
    # This replaces the image's VOLUME, which would look like data to a drain.
    data = image_volume(instance.version)
    mounts = [
        mount for mount in original.get("volumes", ()) if mount["type"] == "tmpfs" and mount["target"] != data
    ]
    return {
        "image": original["image"],
        "entrypoint": ["bash", SETUP_SCRIPT],
        "environment": variables,
        "configs": original.get("configs", []),
        "secrets": original.get("secrets", []),
        "volumes": [*mounts, {"type": "tmpfs", "target": data}],
        "depends_on": original.get("depends_on", {}),
        "deploy": {"labels": {}, "endpoint_mode": "dnsrr", "restart_policy": {"condition": "none"}},
    }


def _packaged(draft: Draft, key: str, target: str) -> Model:
    """Mount the file of this package that has the same name as `target`."""
    file = Path(__file__).with_name(Path(target).name)
    draft.document["configs"][key] = {"file": escaped(file)}
    return {"source": key, "target": target}
