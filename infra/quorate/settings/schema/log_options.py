"""Validate the values of `engine.logOptions`.

Docker checks most of them only when a container starts, so a node with a bad one would join and run no task.
Source: the drivers in moby's daemon/logger.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from urllib.parse import urlsplit

from quorate.settings.problems import Problem

_TRUE = ("1", "t", "T", "true", "TRUE", "True")
_FALSE = ("0", "f", "F", "false", "FALSE", "False")
_HOST = r"([\w.-]+|\[[0-9A-Fa-f:]+\])"
_PORT = r":(6553[0-5]|655[0-2]\d|65[0-4]\d\d|6[0-4]\d{3}|[1-5]?\d{1,4})"
_SIZE = (r"(?=.*[1-9])\d+(\.\d+)? ?([kKmMgGtTpP][iI]?)?[bB]?", "a positive size such as 10m")
_COUNT = (r"0*[1-9]\d{0,8}", "a positive integer")
_BOOLEAN = ("|".join((*_TRUE, *_FALSE)), "true or false")
_FORMATS = {
    **dict.fromkeys(("max-size", "max-buffer-size"), _SIZE),
    **dict.fromkeys(
        ("max-file", "awslogs-force-flush-interval-seconds", "awslogs-max-buffered-events"),
        _COUNT,
    ),
    **dict.fromkeys(("compress", "cache-disabled", "awslogs-create-group", "fluentd-async"), _BOOLEAN),
    "mode": ("(non-)?blocking", "blocking or non-blocking"),
    "awslogs-group": (r"[\w./#-]{1,512}", "the name of a log group"),
    "fluentd-address": (rf"unix://.+|((tcp|tls)://)?{_HOST}?({_PORT})?", "HOST:PORT or unix://PATH"),
    "gelf-address": (rf"(udp|tcp)://{_HOST}?{_PORT}", "udp://HOST:PORT or tcp://HOST:PORT"),
    "syslog-address": (
        rf"unix(gram)?://.+|(udp|tcp|tcp\+tls)://{_HOST}?({_PORT})?",
        "udp://, tcp:// or tcp+tls://HOST:PORT, or unix://PATH",
    ),
}
_TAG_FIELDS = [
    "Command",
    "Config",
    "ContainerArgs",
    "ContainerCreated",
    "ContainerEntrypoint",
    "ContainerEnv",
    "ContainerID",
    "ContainerImageID",
    "ContainerImageName",
    "ContainerLabels",
    "ContainerName",
    "DaemonName",
    "ExtraAttributes",
    "FullID",
    "Hostname",
    "ID",
    "ImageFullID",
    "ImageID",
    "ImageName",
    "LogPath",
    "Name",
]
_REASON = "Docker would start no container"


def is_true(value: str | None) -> bool:
    """Return whether Docker reads an option's value as true."""
    return value in _TRUE


def log_value_problems(driver: str, options: Mapping[str, str]) -> Iterator[Problem]:
    """Check the options that `driver` supports. An address is not shown, because it may have a password."""
    for name in sorted(name for name in options.keys() & _FORMATS.keys() if options[name]):
        pattern, expected = _FORMATS[name]
        is_address = name.endswith("-address")
        if not re.fullmatch(pattern, options[name], re.ASCII) or (is_address and not _parses(options[name])):
            value = "(not shown)" if is_address else options[name]
            yield Problem(f"engine.logOptions.{name}", value, f"must be {expected}", _REASON)
    if "max-buffer-size" in options and options.get("mode") != "non-blocking":
        key = "engine.logOptions.max-buffer-size"
        yield Problem(key, options["max-buffer-size"], "requires mode: non-blocking", _REASON)
    if options.get("max-file") == "1" and is_true(options.get("compress", str(driver == "local"))):
        yield Problem(
            "engine.logOptions.max-file", "1", 'must be at least 2 unless compress is "false"', _REASON
        )
    # awslogs uses the tag only as the default for the stream's name.
    if not options.get("awslogs-stream"):
        yield from _tag_problems(driver, options.get("tag", ""))


def _parses(address: str) -> bool:
    """Return False if brackets enclose anything but an IPv6 address."""
    try:
        urlsplit(address if "://" in address else f"//{address}")
    except ValueError:
        return False
    return True


def _tag_problems(driver: str, tag: str) -> Iterator[Problem]:
    fields = re.findall(r"\{\{-?\s*\.(\w+)", tag)
    if tag.count("{{") > tag.count("}}") or set(fields) - set(_TAG_FIELDS):
        limit = "must be a template with Docker's fields, such as {{.Name}} or {{.ID}}"
        yield Problem("engine.logOptions.tag", tag, limit, _REASON)
    elif driver == "awslogs" and ("ImageName" in fields or re.search("[:*]", re.sub(r"\{\{.*?}}", "", tag))):
        limit = "must not produce : or *, as {{.ImageName}} does"
        yield Problem("engine.logOptions.tag", tag, limit, "CloudWatch rejects such stream names")
