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
    versions = locked(lock)
    for requirement in map(Requirement, LOCKS[lock]):
        version = versions.get(canonicalize_name(requirement.name))
        assert version and version in requirement.specifier, f"{requirement} is not locked. Run: make lock"


@pytest.mark.parametrize("lock", ["agent", "pip", "program"])
def test_lock_files_for_users_have_the_same_versions_as_the_tested_dev_lock_file(lock):
    assert locked(lock).items() <= locked("dev").items()


def names(requirements):
    return {canonicalize_name(Requirement(requirement).name) for requirement in requirements}


def locked(name):
    text = (ROOT / f"requirements/{name}.txt").read_text()
    return dict(re.findall(r"^(\S+)==(\S+).*\n +--hash=", text, re.MULTILINE))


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
