"""Describe the defaults that an update turns on for a stack that was created without them."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.layout.cost import KMS_KEY_USD_PER_MONTH
from quorate.settings.network.load_balancers import target_pools
from quorate.settings.problems import qualified_key
from quorate.settings.schema.cluster import Settings
from quorate.settings.schema.ingress import ListenerKeys

_KEY = f"{KMS_KEY_USD_PER_MONTH:g} USD a month for a KMS key that outlives the stack"
_ALARMS = "with monitoring, its metrics and alarms"
_EFFECTS = {
    "backup": f"The swarm is backed up hourly. Cost: {_KEY}, S3 storage and, {_ALARMS}",
    "pinVolumes": (
        "A service with one replica and local data stays on its node, and stops while that node is down. "
        "`quorate cluster status` lists such data; first mark caches as disposable. Cost: none"
    ),
    "durableVolumes": (
        f"New nodes can mount quorate-ebs volumes, so all nodes become outdated. Cost: {_KEY}, the volumes "
        f"that you create and, {_ALARMS}"
    ),
    "efsBackups": "The file system is backed up daily. Cost: about 0.05 USD per GB a month",
    "efsRetain": "The file system outlives the stack. Cost: about 0.30 USD per GB a month afterwards",
    "managerReserve": (
        "New managers keep 640 MiB plus 10% of their memory from containers, so check memory use before you "
        "replace them. Cost: none"
    ),
    "autoRebalance": "Start-first services with a zone preference are spread after an outage. Cost: none",
    "crossZone": "The load balancer uses the nodes of all zones. Cost: about 0.02 USD per GB between zones",
}


def default_notices(settings: Settings, namespace: str) -> Iterator[str]:
    """Yield the effect, the cost and the opt-out of each default that applies."""
    for name, field in Settings.model_fields.items():
        key = str(field.alias)
        is_default = name not in settings.model_fields_set and getattr(settings, name)
        if key in _EFFECTS and is_default and (key != "crossZone" or settings.ingress):
            yield _notice(qualified_key(namespace, key), "on", _EFFECTS[key], "false")
    if settings.permissions_boundary and {"backup", "durable_volumes"} - settings.model_fields_set:
        key = qualified_key(namespace, "permissionsBoundary")
        yield (
            f"{key} must allow the actions that `quorate docs security set-a-permissions-boundary` lists "
            "for backups and durable volumes"
        )
    if "tls_policy" not in settings.model_fields_set and any(it.protocol == "tls" for it in settings.ingress):
        effect = "Clients that have only CBC ciphers can no longer connect. Cost: none"
        with_cbc = "ELBSecurityPolicy-TLS13-1-2-2021-06"
        yield _notice(qualified_key(namespace, "tlsPolicy"), settings.tls_policy, effect, with_cbc)
    for position, listener in enumerate(settings.ingress):
        if listener.zonal_shift and "zonal_shift" not in listener.model_fields_set:
            key = qualified_key(namespace, f"ingress[{position}].zonalShift")
            yield _notice(key, "on", "You can shift traffic away from a zone. Cost: none", "false")
        if listener.strict_checks:
            yield from _strict_checks_notices(settings, listener, f"ingress[{position}]", namespace)


def _strict_checks_notices(
    settings: Settings, listener: ListenerKeys, place: str, namespace: str
) -> Iterator[str]:
    """The proxy also changes for a stack that has set the key, because the checks' script has changed."""
    key = qualified_key(namespace, f"{place}.strictChecks")
    if "strict_checks" not in listener.model_fields_set:
        effect = "Quorate's proxy and router avoid frozen tasks and nodes that lose packets. Cost: none"
        yield _notice(key, "on", effect, "false")
    managers = sum(settings.spread) if settings.managers_schedulable else 0
    workers = sum(pool.min for pool in settings.workers if pool.name in target_pools(settings, listener))
    if managers + workers < 2:
        yield (
            f"{key} changes Quorate's proxy, so `quorate up` restarts it. While the cluster has only one "
            "proxy, that interrupts its sites once"
        )


def _notice(key: str, value: str, effect: str, opt_out: str) -> str:
    return f"{key} is now {value} by default. {effect}. To opt out, set it to {opt_out}"
