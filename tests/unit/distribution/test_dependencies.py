"""pyproject.toml declares exactly what the code imports, and the locks satisfy it."""

import ast
import re
import sys
import tomllib
from functools import cache
from pathlib import Path

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name
from packaging.version import Version

ROOT = Path(__file__).parents[3]
PYPROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text())
RUNTIME = PYPROJECT["project"]["dependencies"]
EXTRAS = PYPROJECT["project"]["optional-dependencies"]
GROUPS = PYPROJECT["dependency-groups"]
LOCKS = GROUPS | {
    "program": RUNTIME,
    "dev": [*GROUPS["dev"], *RUNTIME, *(requirement for extra in EXTRAS.values() for requirement in extra)],
}
DISTRIBUTIONS = {
    "ansible": "ansible-core",
    "dns": "dnspython",
    "google.protobuf": "protobuf",
    "google.rpc": "googleapis-common-protos",
    "grpc": "grpcio",
    "yaml": "pyyaml",
}
"""The import names that differ from their distribution's name."""
OLDEST_ANSIBLE = {"3.11": "2.19", "3.12": "2.19", "3.13": "2.19", "3.14": "2.20", "3.15": "2.22"}
"""Each supported Python, and the first usable ansible-core that supports it as a control node."""
RUN_AS_PROGRAMS = {"ansible-runner", "pip"}
ON_NODES = ("agent", "contract", "layout", "placement", "scaling", "swarm")


@pytest.mark.slow
def test_the_package_declares_exactly_the_dependencies_that_it_imports():
    assert imported("infra", "ansible") | RUN_AS_PROGRAMS == names(RUNTIME)


@pytest.mark.slow
def test_the_lab_extra_adds_exactly_the_dependencies_that_the_lab_imports():
    assert imported("lab") - names(RUNTIME) == names(EXTRAS["lab"])


@pytest.mark.slow
def test_nodes_get_exactly_the_python_packages_that_the_agent_imports():
    assert imported(*(f"infra/quorate/{package}" for package in ON_NODES)) == names(GROUPS["agent"])
    assert "pydantic" not in locked("agent")


@pytest.mark.parametrize("lock", LOCKS)
def test_each_dependency_lock_file_satisfies_its_requirements(lock):
    for python in OLDEST_ANSIBLE:
        versions = locked(lock, python)
        for requirement in applicable(LOCKS[lock], python):
            version = versions.get(canonicalize_name(requirement.name))
            assert version and version in requirement.specifier, (
                f"{requirement} is not locked for Python {python}. Run: make lock"
            )


@pytest.mark.parametrize("lock", ["agent", "pip", "program"])
def test_lock_files_for_users_have_the_same_versions_as_the_tested_dev_lock_file(lock):
    for python in OLDEST_ANSIBLE:
        assert locked(lock, python).items() <= locked("dev", python).items()


@pytest.mark.parametrize("lock", ["dev", "image", "program"])
@pytest.mark.parametrize("python", OLDEST_ANSIBLE)
def test_each_python_gets_an_ansible_that_supports_it(lock, python):
    assert Version(locked(lock, python)["ansible-core"]) >= Version(OLDEST_ANSIBLE[python])


def test_an_installation_without_the_lock_replaces_an_ansible_that_cannot_start():
    requirements = [found for found in applicable(RUNTIME, "3.15") if found.name == "ansible-core"]

    assert not all("2.21.6" in requirement.specifier for requirement in requirements)


@pytest.mark.parametrize("lock", LOCKS)
def test_no_lock_file_names_a_package_index(lock):
    assert not re.search(r"://|^-", (ROOT / f"requirements/{lock}.txt").read_text(), re.MULTILINE)


def names(requirements):
    return {canonicalize_name(Requirement(requirement).name) for requirement in requirements}


def applicable(requirements, python):
    """Return the requirements whose markers select this version of Python."""
    environment = {"python_version": python, "python_full_version": f"{python}.0"}
    parsed = map(Requirement, requirements)
    return [found for found in parsed if found.marker is None or found.marker.evaluate(environment)]


def locked(name, python="3.11"):
    text = (ROOT / f"requirements/{name}.txt").read_text()
    pins = applicable(re.findall(r"^(\S+==.*) \\\n +--hash=", text, re.MULTILINE), python)
    return {pin.name: str(pin.specifier).removeprefix("==") for pin in pins}


def imported(*folders):
    """Return the third-party distributions that the code in these folders imports at run time."""
    found = {name for folder in folders for file in (ROOT / folder).rglob("*.py") for name in packages(file)}
    found -= {*sys.stdlib_module_names, "quorate", "quorate_lab"}
    return {canonicalize_name(DISTRIBUTIONS.get(name, name)) for name in found}


@cache
def packages(file):
    return {re.match(r"(google\.)?\w+", module)[0] for module in modules(ast.parse(file.read_text()))}


def modules(node):
    match node:
        case ast.Import(names=aliases):
            yield from (alias.name for alias in aliases)
        case ast.ImportFrom(module=module, level=0):
            yield module
        case ast.If(test=ast.Name(id="TYPE_CHECKING")) | ast.expr():
            return
        case _:
            for child in ast.iter_child_nodes(node):
                yield from modules(child)
