"""A service behind `quorate.auth`, and its stored login."""

from ...memory_swarm.interruptions import run_until
from ...memory_swarm.site import HOST, routed

LOGIN, NEXT_LOGIN = "team:first-password", "team:second-password"
PUBLIC = f"https://{HOST} will be public"
LIFT = "--allow=login-removed"
TWO = {"deploy": {"replicas": 2}}
SLOW_START = "sleep 20; serve 200"


def protected(version="1", script="serve 200", variable="SITE_LOGIN", **keys):
    service = routed(version, script, **keys)
    service["deploy"]["labels"]["quorate.auth"] = variable
    return service


def store(shop, value=LOGIN):
    shop.succeed("variables", "set", f"SITE_LOGIN={value}")


def watch_public_versions(shop, site):
    """Collect the versions that a visitor without the password could reach, at any moment."""
    versions = set()

    def visit(*_):
        if site.admits(""):
            versions.update(version for _, version in site.responses())

    shop.after_call.append(visit)
    shop.swarm.on_step.append(visit)
    return versions


def route_records(shop):
    return shop.engine.configs("quorate.route-claim", "true")


def interrupt_with_one_protected_task(shop, site):
    shop.given({"web": routed("1", SLOW_START, **TWO)})
    public_versions = watch_public_versions(shop, site)
    shop.write({"web": protected("2", SLOW_START, **TWO)})
    run_until(shop, lambda: (200, "2") in site.responses(), "ctrl-c", "deploy")
    return public_versions
