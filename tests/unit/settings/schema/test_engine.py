"""The keys `registry` and `engine` refuse values that would stop the engine, and never show a secret."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from ....certificates import self_signed
from .log_options import BAD_LOG_OPTIONS, GOOD_LOG_OPTIONS

MIRROR = "https://hub.example.com"
PROXY = "http://proxy.example.com:3128"
BROKEN = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"


@pytest.mark.parametrize(
    ("keys", "start", "message"),
    [
        ({"registry": MIRROR}, f"registry = {MIRROR}", "an object {mirror, ca}"),
        ({"registry": {"mirror": "hub.example.com"}}, "registry.mirror = hub.example.com", "https://host"),
        ({"registry": {"mirror": f"{MIRROR}/hub"}}, f"registry.mirror = {MIRROR}/hub", "no path"),
        ({"registry": {"mirror": MIRROR, "ca": "ca.pem"}}, "registry.ca =", "PEM certificates"),
        ({"registry": {"mirror": MIRROR, "ca": BROKEN}}, "registry.ca =", "PEM certificates"),
        ({"engine": {"logdriver": "local"}}, "engine.logdriver = local", "did you mean logDriver"),
        ({"engine": {"logDriver": "splunk"}}, "engine.logDriver = splunk", "one of json-file, local"),
        ({"engine": {"logOptions": {"max-file": 3}}}, "engine.logOptions.max-file = 3", "quote numbers"),
        ({"engine": {"logOptions": {"maxsize": "1m"}}}, "engine.logOptions.maxsize", "did you mean max-size"),
        ({"engine": {"logOptions": {"tag": "x" * 3000}}}, "engine.logOptions =", "at most 2048"),
        ({"engine": {"logDriver": "awslogs"}}, "engine.logOptions = []", "must have awslogs-group"),
        ({"engine": {"proxy": f"{PROXY}\nA=b"}}, "engine.proxy =", "http://host"),
        ({"engine": {"noProxy": ["a"]}}, "engine.noProxy =", "without proxy"),
        ({"engine": {"proxy": PROXY, "noProxy": ["a,b"]}}, "engine.noProxy[0] = a,b", "a list"),
    ],
)
def test_an_invalid_registry_or_engine_value_gets_a_one_line_error(
    lines: Any, keys: dict[str, Any], start: str, message: str
) -> None:
    (line,) = lines(**keys)

    assert line.startswith(f"quorate:{start}") and message in line


@pytest.mark.parametrize(
    ("driver", "options", "message"),
    [*BAD_LOG_OPTIONS, ("awslogs", {"awslogs-group": "a", "tag": "{{.ImageName}}"}, "must not produce :")],
)
def test_a_log_option_with_which_no_container_starts_is_refused(lines, driver, options, message):
    (line,) = lines(engine={"logDriver": driver, "logOptions": options})
    assert line.startswith("quorate:engine.logOptions.") and message in line


@pytest.mark.parametrize(("driver", "options"), GOOD_LOG_OPTIONS)
def test_valid_log_options_are_accepted(settings, driver, options):
    assert settings(engine={"logDriver": driver, "logOptions": options}).engine.log_options == options


def test_a_secret_in_the_docker_engine_settings_is_refused_and_not_shown(lines: Any, tmp_path: Path) -> None:
    certificate, key = self_signed(tmp_path, "192.0.2.1")
    registry = {
        "mirror": "https://me:hunter2@hub.example.com",
        "ca": key.read_text() + certificate.read_text(),
    }
    engine = {"proxy": "http://me:hunter2@proxy.example.com", "logOptions": {"splunk-token": "hunter2"}}

    refused = lines(registry=registry, engine=engine)

    assert len(refused) == 4 and all(" = (not shown): " in line for line in refused)


def test_a_registry_ca_requires_an_https_mirror(settings: Any, lines: Any, tmp_path: Path) -> None:
    authority = self_signed(tmp_path, "192.0.2.1")[0].read_text()

    assert settings(registry={"mirror": MIRROR, "ca": authority * 2}).registry.ca == authority * 2
    for mirror in ("http://hub.example.com", ""):
        (line,) = lines(registry={"mirror": mirror, "ca": authority})
        assert "requires an https:// mirror" in line
