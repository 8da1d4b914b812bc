"""Run `docker buildx bake` on the `build` sections of Compose's model.

bake could read the Compose files itself, but it would take their variables from `.env`.
"""

from __future__ import annotations

import csv
import json
import re
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

from quorate.app.compose.cli import Model
from quorate.app.draft import Draft
from quorate.app.routes.lab_helper import LAB_IS_OFFLINE, lab_helper
from quorate.app.translate.sources import unescaped
from quorate.app.variables.secrets import secret_values
from quorate.client.masking import SecretMask
from quorate.client.programs import output_of, run_logged
from quorate.contract.repositories import repository_path
from quorate.deploy.progress_events import BuildEvent
from quorate.errors import Failed
from quorate.yaml_limits import read_limited

_COPIED = (
    "context",
    "dockerfile",
    "dockerfile_inline",
    "target",
    "args",
    "labels",
    "network",
    "cache_from",
    "cache_to",
    "no_cache",
    "pull",
    "shm_size",
    "ssh",
)
_CONVERTED = ("additional_contexts", "secrets")
_REPLACED = ("platforms", "tags", "provenance", "sbom")
_STEP = re.compile(
    r"#\d+ "  # BuildKit's number, such as #7
    r"(\[[^\]]*\d+/\d+\] .*"  # a step, such as [web 2/5] RUN make
    r"|pushing(?= layer))"  # or the start of a push
)
_OUTPUTS = {True: "--push", False: "--load", None: "--set=*.output=type=cacheonly"}
_LOG_LINES = 25
_REMEDIES = {
    r"^(docker: .*(not a docker|unknown) command|unknown flag)": (
        "Install Docker Buildx 0.13 or later: https://docs.docker.com/go/buildx/"
    ),
    r"connect to the [Dd]ocker (daemon|API)": "Start Docker on this machine, or set QUORATE_BUILD_HOST",
    r"exec format error": (
        "The builder may be unable to run programs for the nodes' architecture. Enable emulation "
        "(https://docs.docker.com/build/building/multi-platform/), or set QUORATE_BUILD_HOST"
    ),
    r"failed to push": "Check the connection to ECR, and your permission to push",
}


def unsupported_keys(build: Model) -> list[str]:
    known = {*_COPIED, *_CONVERTED, *_REPLACED}
    return [key for key, value in build.items() if value and key not in known and not key.startswith("x-")]


def bake_target(draft: Draft, name: str, sources: Mapping[str, str]) -> Model:
    """Return a service's `build` in bake's spelling. `sources` resolves references to other services."""
    build = _map_text(draft.model["services"][name]["build"], unescaped)
    target = {key.replace("_", "-"): build[key] for key in _COPIED if build.get(key)}
    target["args"] = {key: value for key, value in target.get("args", {}).items() if value is not None}
    target["secret"] = [_secret(draft, secret) for secret in build.get("secrets", ())]
    aliases = {f"service:{service}": f"target:{_target_name(source)}" for service, source in sources.items()}
    contexts = build.get("additional_contexts", {})
    return target | {"contexts": {key: aliases.get(path, path) for key, path in contexts.items()}}


def bake(
    draft: Draft,
    targets: Mapping[str, Model],
    environment: Mapping[str, str],
    say: Callable[[str], None],
    *,
    push: bool | None = True,
    offline: bool = True,
    meanwhile: Callable[[], None] = lambda: None,
) -> None:
    """Build the targets, which are keyed by service, and push them or load them into the engine.

    If `push` is None, the result stays in the builder's cache. In the lab, `offline` says whether the builder
    is the lab's own. `meanwhile` is called for each line of output, and may stop the build. Raises Failed.
    """
    file = draft.folder / "bake.json"
    log = draft.folder / "build.log"
    named = {_target_name(name): target for name, target in targets.items()}
    file.write_text(json.dumps({"target": _map_text(named, _as_template)}))
    mask = SecretMask(value for target in targets.values() for value in _private_values(target))
    shown: set[str] = set()

    def new_step(line: str) -> str | None:
        meanwhile()
        match = _STEP.match(line)
        if not match:
            return None
        step = match[1]
        if step in shown:
            return None
        shown.add(step)
        # With several targets, a step starts with the name of its own.
        owners = [name for name in targets if step.startswith(f"[{_target_name(name)} ")]
        return BuildEvent(f"{mask(step):.200}", owners or list(targets))

    # An attestation has a timestamp, which would give every build a new digest.
    options = [f"--file={file}", "--provenance=false", "--progress=plain", _OUTPUTS[push]]
    command = ["docker", "buildx", "bake", *options]
    uses_host = any(target.get("network") == "host" for target in targets.values())
    if uses_host and "--allow" in output_of([*command, "--help"], env=environment):
        command.append("--allow=network.host")
    for name in _ignored_networks(file, targets, environment):
        say(f"warning: this Docker Buildx ignores build.network of {name}. To apply it, upgrade Buildx")
    exit_code = run_logged(
        [*command, *named], log, cwd=draft.application.root, env=environment, say=say, progress=new_step
    )
    if exit_code:
        lines = [line for line in log.read_text().splitlines() if line]
        for line in lines[-_LOG_LINES:]:
            say(BuildEvent(f"{mask(line):.1000}", list(targets), "failed"))
        remedy = _remedy("\n".join(lines))
        if lab_helper() and offline:
            remedy += f". {LAB_IS_OFFLINE}"
        raise Failed(f"the build failed, and no service was changed. {remedy}")


def _ignored_networks(file: Path, targets: Mapping[str, Model], environment: Mapping[str, str]) -> list[str]:
    """Name the services whose `network` bake drops, as 0.13 does. Not every Buildx reports its version."""
    names = [name for name, target in targets.items() if target.get("network", "default") != "default"]
    if not names:
        return []
    command = ["docker", "buildx", "bake", f"--file={file}", "--print", *map(_target_name, names)]
    try:
        understood = json.loads(output_of(command, env=environment))["target"]
        return [name for name in names if "network" not in understood[_target_name(name)]]
    except (Failed, ValueError, KeyError):
        return []  # The build reports the fault, with secrets masked.


def _remedy(log: str) -> str:
    for pattern, remedy in _REMEDIES.items():
        if re.search(pattern, log):
            return remedy
    return "Correct the error above, and run this command again"


def _private_values(target: Model) -> Iterator[bytes]:
    """BuildKit prints each step with its arguments expanded, and a step can print a secret."""
    yield from secret_values(target["args"])
    for _, source in csv.reader(target["secret"]):
        file = Path(source.removeprefix("src="))
        if file.is_file():
            yield read_limited(file)


def _secret(draft: Draft, reference: Model) -> str:
    name = reference["source"]
    source = draft.model["secrets"][name]
    file = draft.folder / f"build-secret-{_target_name(name)}"
    if "file" in source:
        file = Path(unescaped(source["file"]))
    elif source.get("environment") in draft.variables:
        file.write_text(draft.variables[source["environment"]], "utf-8", "surrogateescape")
    else:
        raise Failed(f"build secret {name} has no value. Give it a `file`, or set its `environment` variable")
    if file in draft.application.dotenv_files:
        file = draft.dotenv or file
    secret_id = (reference.get("target") or name).removeprefix("/run/secrets/")
    return ",".join([_csv_field(f"id={secret_id}"), _csv_field(f"src={file}")])


def _csv_field(text: str) -> str:
    escaped = text.replace('"', '""')
    return f'"{escaped}"'


def _target_name(service: str) -> str:
    """bake accepts no dots."""
    return repository_path(service.replace(".", "/"))


def _as_template(text: str) -> str:
    """bake reads every string as an HCL template, in which $ and % are special."""
    # Write each as a string expression: $ becomes ${"$"}.
    return re.sub(r"[$%]", r'${"\g<0>"}', text)


def _map_text(value: Any, convert: Callable[[str], str]) -> Any:
    if isinstance(value, dict):
        return {convert(key): _map_text(item, convert) for key, item in value.items()}
    if isinstance(value, list):
        return [_map_text(item, convert) for item in value]
    return convert(value) if isinstance(value, str) else value
