"""A service behind `quorate.auth`, and its stored login."""

from ....memory_swarm.site import HOST, routed

LOGIN, NEXT_LOGIN = "team:first-password", "team:second-password"
PUBLIC = f"https://{HOST} will be public"


def protected(version="1", script="serve 200", variable="SITE_LOGIN", **keys):
    service = routed(version, script, **keys)
    service["deploy"]["labels"]["quorate.auth"] = variable
    return service


def store(shop, value=LOGIN):
    shop.succeed("variables", "set", f"SITE_LOGIN={value}")
