"""The keys `registry` and `engine`: what the nodes' engines have otherwise than their image, and their rules.

The values go into user-data, which everybody on a node can read. Whether one holds a secret is asked by the
rules and not by the types, whose refusals would show it.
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
from quorate.settings.key_types import KEY_MODEL, Bound, Text
from quorate.settings.problems import Problem

MOST_DIRECT_HOSTS = 20
HIDDEN = "(not shown)"
CERTIFICATES = re.compile(
    r"(\s*-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----)+\s*", re.ASCII
)

# https://docs.docker.com/engine/logging/configure/; tests/lab/cluster/test_registries.py asks the engine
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
"""The options that each driver takes. Splunk's is not among them: its options need a token."""
NEEDED_OPTION = {"gelf": "gelf-address", "awslogs": "awslogs-group"}

A_SERVER = Bound(
    "must be http://host or https://host, with or without a port, and no path and no login",
    "the engine takes no path, and user-data must hold no secret",
)
A_CA = Bound(
    f"must be certificates in PEM and nothing else, at most {LONGEST_CA} letters",
    "they go into user-data, which is small and must hold no key",
)


def _check_driver(driver: str) -> str:
    if driver not in LOG_OPTIONS:
        raise ValueError("no such driver")
    return driver


class RegistryKeys(BaseModel):
    """A registry of one's own."""

    model_config = KEY_MODEL

    mirror: Annotated[
        Text,
        Field(
            description="The registry that engines ask first for images of Docker Hub, and for no others. "
            "What it does not have they ask Docker Hub for."
        ),
        A_SERVER,
    ] = ""
    ca: Annotated[
        Text,
        Field(
            description="The authority that has signed the mirror's certificate. Engines trust it for that "
            "host and port alone, also for images that are named by them."
        ),
        A_CA,
    ] = ""


class EngineKeys(BaseModel):
    """Logs and the way out of every node's engine."""

    model_config = KEY_MODEL

    log_driver: Annotated[
        Text,
        AfterValidator(_check_driver),
        Field(description="The log driver of containers whose service names none."),
        Bound(
            f"must be one of {', '.join(LOG_OPTIONS)}",
            "the engine does not start with a driver that it lacks, and these need no secret",
        ),
    ] = "json-file"
    log_options: Annotated[
        dict[Text, Text],
        Field(
            description="The driver's options. With json-file they are laid over the image's, which are "
            "3 files of 10 MB for each container."
        ),
        Bound(
            "must be an object of texts, numbers in quotes too, with options of logDriver as keys",
            "the engine does not start with anything else",
        ),
    ] = {}
    proxy: Annotated[
        Text,
        Field(
            description="The proxy through which engines reach registries and log services. The VPC with "
            "all nodes, the metadata service and names that end in .internal are reached without it. The "
            "agent and containers do not use it."
        ),
        A_SERVER,
    ] = ""
    no_proxy: Annotated[
        tuple[Annotated[Text, StringConstraints(pattern=f"^{DIRECT_HOST.pattern}$")], ...],
        Field(max_length=MOST_DIRECT_HOSTS, description="Further hosts that are reached without the proxy."),
        Bound(
            f"must be a list of at most {MOST_DIRECT_HOSTS} names, domains such as .amazonaws.com, "
            "addresses or ranges",
            "they become the engine's NO_PROXY",
        ),
    ] = ()


def registry_problems(registry: RegistryKeys) -> Iterator[Problem]:
    """Yields what is wrong with the mirror's address or its authority."""
    if registry.mirror:
        yield from _server_problems("registry.mirror", registry.mirror)
    if registry.ca and not _are_certificates(registry.ca):
        yield Problem("registry.ca", HIDDEN, A_CA.accepts, A_CA.reason)
    elif registry.ca and not registry.mirror.startswith("https://"):
        yield Problem(
            "registry.ca", HIDDEN, "must go with a mirror at https://", "engines trust it for that host alone"
        )


def engine_problems(engine: EngineKeys) -> Iterator[Problem]:
    """Yields what an engine would not start with, or what would have no effect."""
    if engine.proxy:
        yield from _server_problems("engine.proxy", engine.proxy)
    elif engine.no_proxy:
        yield Problem(
            "engine.noProxy", list(engine.no_proxy), "must be [] without proxy", "there is none to go past"
        )
    driver, known = engine.log_driver, LOG_OPTIONS[engine.log_driver]
    for option in sorted(engine.log_options.keys() - set(known)):
        nearest = difflib.get_close_matches(option, known, n=1, cutoff=0.0)[0]
        bound = f"must be an option of {driver}, the nearest is {nearest}"
        yield Problem(f"engine.logOptions.{option}", HIDDEN, bound, "the engine does not start with another")
    needed = NEEDED_OPTION.get(driver)
    if needed and not engine.log_options.get(needed):
        bound = f"must have {needed} with logDriver: {driver}"
        yield Problem(
            "engine.logOptions", sorted(engine.log_options), bound, "the engine does not start without"
        )
    elif len(json.dumps(engine.log_options)) > LONGEST_TEXT:
        bound = f"must be at most {LONGEST_TEXT} letters as JSON"
        yield Problem("engine.logOptions", sorted(engine.log_options), bound, "they go into user-data")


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
