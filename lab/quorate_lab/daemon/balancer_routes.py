"""The lab daemon's handlers for `quorate lab balancer`: list load balancers and set their delays."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict
from typing import Any

from quorate_lab.balancing.balancer_service import BalancerService
from quorate_lab.cloud.balancer_access import BalancerAccess
from quorate_lab.cloud.balancer_views import BalancerView, ListenerView
from quorate_lab.cloud.timing import BalancerTiming
from quorate_lab.daemon.control_socket import Route


def balancer_routes(balancers: BalancerAccess, service: BalancerService) -> dict[tuple[str, str], Route]:
    def show(_: Mapping[str, Any]) -> Mapping[str, Any]:
        described = [_balancer(view, service) for view in balancers.views()]
        return {"balancers": described, "timing": asdict(balancers.timing)}

    def set_timing(request: Mapping[str, Any]) -> Mapping[str, Any]:
        balancers.timing = BalancerTiming(**{name: float(seconds) for name, seconds in request.items()})
        return {}

    return {("GET", "/balancers"): show, ("POST", "/balancer-timing"): set_timing}


def _balancer(balancer: BalancerView, service: BalancerService) -> dict[str, Any]:
    listed = service.addresses_in_dns(balancer.dns_name)
    return {
        "name": balancer.name,
        "dns_name": balancer.dns_name,
        "scheme": balancer.scheme,
        "nodes": [
            {"zone": node.zone_id, "address": node.address, "in_dns": node.address in listed}
            for node in balancer.nodes
        ],
        "listeners": [_listener(listener) for listener in balancer.listeners],
    }


def _listener(listener: ListenerView) -> dict[str, Any]:
    targets = [
        {
            "instance_id": t.instance_id,
            "zone": t.zone_id,
            "address": t.address,
            "port": t.port,
            "state": t.state,
        }
        for t in listener.targets
    ]
    return {"port": listener.port, "protocol": listener.protocol, "targets": targets}
