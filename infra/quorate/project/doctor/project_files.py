"""Check a project's own files, without calling AWS."""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Generator, Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any
from urllib.parse import unquote

from quorate._version import __version__
from quorate.errors import Explanation, QuorateError, UsageError
from quorate.image.engine_versions import require_tested_engine
from quorate.image.unknown_variables import variable_warnings
from quorate.image.variables import CONCERNS, own_variables, read_list, read_variables
from quorate.project.doctor.check import Check, Status
from quorate.project.doctor.program import CHECK, Environment, check_program
from quorate.project.doctor.stack_keys import check_stack_keys
from quorate.project.doctor.tools import PYTHON, check_tool, run_tool
from quorate.project.github.vendoring import is_later, vendored_version
from quorate.project.init.requirement import UNKNOWN_SOURCE
from quorate.pulumi_project import Stack
from quorate.settings import Settings
from quorate.settings.parsing import config_namespace, parse
from quorate.settings.preflight.check_stack_file import retyped_findings
from quorate.settings.preflight.findings import Finding
from quorate.settings.problems import SettingsRefused
from quorate.yaml_limits import read_text

INSTALL_VENV = "Install python3-venv"


def namespace_of(stack: Stack) -> str:
    return config_namespace(stack.config, stack.project)


def own_config(stack: Stack) -> dict[str, Any]:
    """Return the stack's keys that configure the cluster."""
    prefix = f"{namespace_of(stack)}:"
    merged = {**stack.defaults, **stack.config}
    return {key: value for key, value in merged.items() if key.startswith(prefix) and value is not None}


def readable_config(stack: Stack) -> dict[str, Any]:
    """Return `own_config` without the keys that contain a Pulumi secret."""
    return {key: value for key, value in own_config(stack).items() if not _is_encrypted(value)}


def check_configuration(stack: Stack) -> Generator[Check, None, Settings | None]:
    """Validate the stack as the Pulumi program does. Return its settings if they can be used."""
    if not stack.has_settings:
        fix = "Run `quorate up --check`, whose preview checks them and includes the preflight"
        yield Check("configuration", Status.SKIPPED, "the settings are arguments in your program", fix)
        return None
    yield from check_stack_keys(stack)
    for finding in retyped_findings(stack, is_new=False):
        yield finding_check("configuration", Status.WARNING, finding, stack)
    prefix = f"{namespace_of(stack)}:"
    config = own_config(stack)
    preview = "Run `pulumi preview`, which includes the preflight"
    if not config:
        yield Check("configuration", Status.WARNING, f"{stack.file.name} has no {prefix} keys", preview)
        return None
    try:
        settings = parse(config, project=stack.project, stack=stack.name)
    except SettingsRefused as error:
        if any(_is_encrypted(value) for value in config.values()):
            yield Check("configuration", Status.WARNING, "encrypted values cannot be checked", preview)
        else:
            yield from refusals(error, stack)
        return None
    yield Check("configuration", Status.OK, f"{stack.file.name}, cluster {stack.cluster}")
    return settings.model_copy(update={"cluster": stack.cluster})


def refusals(error: SettingsRefused, stack: Stack) -> Iterator[Check]:
    """Report each invalid setting."""
    for line in str(error).splitlines():
        yield Check("configuration", Status.FAILED, line, f"Edit {stack.file.name}")


def finding_check(name: str, status: Status, finding: Finding, stack: Stack) -> Check:
    """Report a preflight finding, with its next step as the fix."""
    reason = Explanation.of(finding.reason)
    return Check(
        name,
        status,
        replace(finding, reason=reason.cause).line(namespace_of(stack)),
        reason.remedy[:1].upper() + reason.remedy[1:] or f"Edit {stack.file.name}",
    )


def check_environment(root: Path) -> Iterator[Check]:
    """Check the project's virtual environment, or that Pulumi can create it."""
    if not (root / "requirements.txt").is_file():
        return
    try:
        text = read_text(root / "requirements.txt")
    except UsageError as error:
        yield Check("requirements", Status.FAILED, "requirements.txt cannot be read", str(error))
        return
    environment = Environment.of(root)
    if not environment.toolchain:
        yield from _check_toolchain(root)
    if is_later(version := vendored_version(root)):
        message = f"the project keeps its Quorate {version:.40}, which is later than this {__version__}"
        yield Check("project version", Status.WARNING, message, "Install that version as your command")
    if environment.exists:
        yield check_program(environment)
        return
    python = os.environ.get("PULUMI_PYTHON_CMD") or PYTHON.name
    yield (found := check_tool(replace(PYTHON, name=python)))
    creates_venv = environment.uses_pip and found.status is Status.OK
    if creates_venv and not run_tool([python, "-Ic", "import ensurepip"])[0]:
        message = f"{python} cannot create a virtual environment, because it has no ensurepip"
        yield Check(CHECK, Status.FAILED, message, INSTALL_VENV)
    active = re.sub(r"#.*", "", text)
    fix = "Put Quorate's git URL or wheel in requirements.txt"
    if UNKNOWN_SOURCE.line in text and not active.strip():
        yield Check("requirements", Status.FAILED, "requirements.txt does not install Quorate", fix)
    for path in map(unquote, re.findall(r"file://(/[^\s@]+)", active)):
        if not os.path.lexists(path):
            yield Check("requirements", Status.FAILED, f"{path} does not exist", fix)


def pulumi_python() -> str:
    """Return the interpreter for Pulumi: Quorate's own if `python3` is unsuitable."""
    if chosen := os.environ.get("PULUMI_PYTHON_CMD"):
        return chosen
    if check_tool(PYTHON).status is Status.OK and run_tool([PYTHON.name, "-Ic", "import ensurepip"])[0]:
        return PYTHON.name
    return sys.executable


def _check_toolchain(root: Path) -> Iterator[Check]:
    """Without `toolchain`, Pulumi uses uv or Poetry if any parent directory has that tool's lock file."""
    locks = (folder / name for folder in root.parents for name in ("uv.lock", "poetry.lock"))
    if lock := next((path for path in locks if os.path.lexists(path)), None):
        message = f"Pulumi would install from {lock} instead of requirements.txt"
        fix = "Add `toolchain: pip` to runtime.options in Pulumi.yaml"
        yield Check("toolchain", Status.FAILED, message, fix)


def check_image_variables(source: Path, region: str | None) -> Check:
    """Check that the variables can be read and produce images for `region`."""
    fix = f"Edit {source}"
    try:
        variables = {concern: read_variables(concern, source) for concern in CONCERNS}
        require_tested_engine(
            variables["engine"]["engine_version"], variables["engine"]["allow_untested_engine"]
        )
    except QuorateError as error:
        return Check("image variables", Status.FAILED, str(error), fix)
    built_in = own_variables("region", source).get("region", region)
    if region and region not in (built_in, *read_list("copy_to_regions", "region", source)):
        message = f"images are built in {built_in}, but the stack is in {region}"
        return Check("image variables", Status.FAILED, message, f'{fix}: set region = "{region}"')
    if warnings := variable_warnings(source):
        return Check("image variables", Status.WARNING, "; ".join(warnings), fix)
    return Check("image variables", Status.OK, source.name if source.exists() else "defaults")


def _is_encrypted(value: object, depth: int = 4) -> bool:
    if isinstance(value, dict) and set(value) == {"secure"}:
        return True
    children = value.values() if isinstance(value, dict) else value if isinstance(value, list) else ()
    return depth > 0 and any(_is_encrypted(child, depth - 1) for child in children)
