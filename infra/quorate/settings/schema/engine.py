"""The `registry` and `engine` keys, which override the image's Docker Engine settings.

The values go into user data, which any user on a node can read. Values that might contain a secret are
checked by rules instead of types, because a type error would print the value.
"""

from __future__ import annotations

import difflib
import json
import re
import ssl
from collections.abc import Iterator
from typing import Annotated

from pydantic import AfterValidator, BaseModel, Field, StringConstraints

from quorate.contract.user_data import DIRECT_HOST, LONGEST_CA, LONGEST_TEXT, SERVER_URL
from quorate.settings.problems import Problem
from quorate.settings.schema.fields import KEY_MODEL, Bound, Text
from quorate.settings.schema.log_options import log_value_problems

MAX_DIRECT_HOSTS = 20
HIDDEN = "(not shown)"
CERTIFICATES = re.compile(
    r"(\s*-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----)+\s*", re.ASCII
)

# From https://docs.docker.com/engine/logging/configure/ and tested against a real engine.
_EVERY_DRIVER = "mode max-buffer-size cache-disabled cache-max-size cache-max-file cache-compress"
_DETAILS = "labels labels-regex env env-regex tag"
LOG_OPTIONS = {
    driver: tuple(f"{own} {_EVERY_DRIVER}".split())
    for driver, own in {
        "json-file": f"max-size max-file compress {_DETAILS}",
        "local": "max-size max-file compress",
        "journald": _DETAILS,
        "syslog": "syslog-address syslog-facility syslog-format syslog-tls-ca-cert "
        f"syslog-tls-skip-verify {_DETAILS}",
        "gelf": "gelf-address gelf-compression-type gelf-compression-level gelf-tcp-max-reconnect "
        f"gelf-tcp-reconnect-delay {_DETAILS}",
        "fluentd": "fluentd-address fluentd-async fluentd-buffer-limit fluentd-max-retries "
        f"fluentd-retry-wait fluentd-sub-second-precision {_DETAILS}",
        "awslogs": "awslogs-group awslogs-stream awslogs-create-group awslogs-region awslogs-endpoint "
        "awslogs-datetime-format awslogs-multiline-pattern awslogs-force-flush-interval-seconds "
        "awslogs-max-buffered-events tag",
    }.items()
}
"""The options of each log driver. Splunk is excluded because it requires a secret token."""
NEEDED_OPTION = {"gelf": "gelf-address", "awslogs": "awslogs-group"}

A_SERVER = Bound(
    "must be http://host or https://host, with an optional port and no path or credentials",
    "Docker does not accept a path, and user data must not contain secrets",
)
A_CA = Bound(
    f"must contain only PEM certificates, at most {LONGEST_CA} characters",
    "user data is limited in size and must not contain private keys",
)


def _check_driver(driver: str) -> str:
    if driver not in LOG_OPTIONS:
        raise ValueError("no such driver")
    return driver


class RegistryKeys(BaseModel):
    """A registry mirror and its certificate authority."""

    model_config = KEY_MODEL

    mirror: Annotated[
        Text,
        Field(
            description="A mirror for Docker Hub images. Docker falls back to Docker Hub if the mirror "
            "does not have an image. Other registries are not affected."
        ),
        A_SERVER,
    ] = ""
    ca: Annotated[
        Text,
        Field(
            description="The CA that signed the mirror's certificate. Docker trusts it only for the "
            "mirror's host and port, including images pulled directly from there."
        ),
        A_CA,
    ] = ""


class EngineKeys(BaseModel):
    """Docker Engine logging and proxy settings for all nodes."""

    model_config = KEY_MODEL

    log_driver: Annotated[
        Text,
        AfterValidator(_check_driver),
        Field(description="The default log driver for containers."),
        Bound(
            f"must be one of {', '.join(LOG_OPTIONS)}",
            "these drivers are built into Docker and do not require a secret",
        ),
    ] = "json-file"
    log_options: Annotated[
        dict[Text, Text],
        Field(
            description="Options for the log driver. With json-file, they override the image's default "
            "of three 10 MB files per container."
        ),
        Bound(
            "must map logDriver options to strings (quote numbers)",
            "Docker does not start with invalid log options",
        ),
    ] = {}
    proxy: Annotated[
        Text,
        Field(
            description="The proxy that Docker uses for registries and log services. The VPC, the "
            "metadata service and .internal names bypass it. The agent and containers do not use it."
        ),
        A_SERVER,
    ] = ""
    no_proxy: Annotated[
        tuple[Annotated[Text, StringConstraints(pattern=f"^{DIRECT_HOST.pattern}$")], ...],
        Field(max_length=MAX_DIRECT_HOSTS, description="Additional hosts that bypass the proxy."),
        Bound(
            f"must be a list of at most {MAX_DIRECT_HOSTS} names, domains such as .amazonaws.com, "
            "addresses or ranges",
            "they become the engine's NO_PROXY",
        ),
    ] = ()


def registry_problems(registry: RegistryKeys) -> Iterator[Problem]:
    """Check the mirror's URL and CA."""
    if registry.mirror:
        yield from _server_problems("registry.mirror", registry.mirror)
    if registry.ca and not _are_certificates(registry.ca):
        yield Problem("registry.ca", HIDDEN, A_CA.accepts, A_CA.reason)
    elif registry.ca and not registry.mirror.startswith("https://"):
        yield Problem(
            "registry.ca", HIDDEN, "requires an https:// mirror", "Docker trusts the CA only for that host"
        )


def engine_problems(engine: EngineKeys) -> Iterator[Problem]:
    """Check for settings that would prevent Docker from starting or have no effect."""
    if engine.proxy:
        yield from _server_problems("engine.proxy", engine.proxy)
    elif engine.no_proxy:
        yield Problem(
            "engine.noProxy",
            list(engine.no_proxy),
            "must be [] without proxy",
            "it has no effect; remove it or set proxy",
        )
    driver = engine.log_driver
    known = LOG_OPTIONS[engine.log_driver]
    for option in sorted(engine.log_options.keys() - set(known)):
        nearest = difflib.get_close_matches(option, known, n=1, cutoff=0.0)[0]
        limit = f"must be an option of {driver} (did you mean {nearest}?)"
        yield Problem(
            f"engine.logOptions.{option}", HIDDEN, limit, "Docker does not start with an unknown option"
        )
    yield from log_value_problems(
        driver, {name: engine.log_options[name] for name in known if name in engine.log_options}
    )
    needed = NEEDED_OPTION.get(driver)
    if needed and not engine.log_options.get(needed):
        limit = f"must have {needed} with logDriver: {driver}"
        yield Problem(
            "engine.logOptions", sorted(engine.log_options), limit, "Docker does not start without it"
        )
    elif len(json.dumps(engine.log_options)) > LONGEST_TEXT:
        limit = f"must be at most {LONGEST_TEXT} characters as JSON"
        yield Problem("engine.logOptions", sorted(engine.log_options), limit, "user data is limited in size")


def _server_problems(key: str, url: str) -> Iterator[Problem]:
    if not SERVER_URL.fullmatch(url.removesuffix("/")):
        yield Problem(key, HIDDEN if "@" in url else url, A_SERVER.accepts, A_SERVER.reason)


def _are_certificates(text: str) -> bool:
    if len(text) > LONGEST_CA or not CERTIFICATES.fullmatch(text):
        return False
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(cadata=text)
    except ssl.SSLError:
        return False
    return True
