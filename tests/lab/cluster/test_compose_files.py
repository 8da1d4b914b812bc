"""`deploy` reads env files as Docker Compose does, and Compose files as the Docker CLI does."""

import itertools
import json
import os
import subprocess
import sys
from types import SimpleNamespace

import pytest

from quorate.deploy.read.compose import stack_config
from quorate.deploy.read.convert import convert
from quorate.deploy.read.env_files import read_variables
from quorate.deploy.read.ignored_keys import SERVICE_KEYS, is_repeated
from quorate.deploy.read.stack_file import read_stack_file
from quorate.errors import UsageError

from ...conda_packages import conda_prefix
from .. import debian_13

pytestmark = pytest.mark.part("stacks")
KNOWN = "ONE=1\nEMPTY=\nSHADOWED=file\n"


@pytest.fixture
def readers(tmp_path, monkeypatch):
    """Return a function that gives Quorate's and Compose's result for each value, or None for a refusal."""
    monkeypatch.setenv("SHADOWED", "shell")
    monkeypatch.delenv("UNSET", raising=False)
    monkeypatch.chdir(tmp_path)
    compose = [conda_prefix("docker-compose=5.5.1") / "bin/docker-compose", "--env-file=a", "--env-file=b"]

    def read(values):
        names = [f"X{number}" for number in range(len(values))]
        (tmp_path / "a").write_text(KNOWN)
        (tmp_path / "b").write_text("".join(f"{n}={value}\n" for n, value in zip(names, values, strict=True)))
        environment = {name: f"${{{name}}}" for name in names}
        (tmp_path / "compose.yaml").write_text(
            json.dumps({"services": {"a": {"image": "a", "environment": environment}}})
        )
        result = subprocess.run(
            [*compose, "-p", "a", "config", "--format=json"], capture_output=True, check=False
        )
        theirs = None
        if result.returncode == 0:
            printed = json.loads(result.stdout)["services"]["a"]["environment"]
            # `config` prints a Compose file, in which a dollar sign is doubled.
            theirs = [
                (value, printed[name].replace("$$", "$")) for name, value in zip(names, values, strict=True)
            ]
        try:
            variables = read_variables(["a", "b"], lambda *_: None)
        except UsageError:
            return None, theirs
        return [(value, variables[name]) for name, value in zip(names, values, strict=True)], theirs

    return read


def test_env_files_expand_every_braced_form_as_docker_compose_does(readers):
    arguments = ("", "a b", "-x:+y?", "${ONE}", "${UNSET:-${EMPTY:-z}}", "{k:{l:1}}", "a{b", "$${ONE}")
    forms = [
        f"${{{name}{operator}{argument}}}"
        for name, operator, argument in itertools.product(
            ("ONE", "EMPTY", "UNSET", "SHADOWED"), ("-", ":-", "+", ":+"), arguments
        )
    ]
    forms += [
        "${ONE}",
        "${UNSET}",
        "${SHADOWED}",
        "${ONE?m}",
        "${ONE:?m}",
        "${EMPTY?m}",
        "${ONE:-${UNSET?m}}",
    ]
    forms += ["$${ONE}", "$$${ONE}", "$$$${ONE}", r"\${ONE}", r"\\${ONE}", "${ONE}}", "${X0}", "5$ ${ONE} $"]
    values = [
        wrapping.format(form) for form in forms for wrapping in ("{}", '"<{}>"', "{}/${{ONE}} # comment")
    ]
    values = [value for value in values if "a{b}/" not in value]  # An unbalanced brace is ambiguous there.
    values += ["'${ONE:?m}'", r'"a\nb\"${ONE}\""', '"two\n${ONE}\nlines"']
    ours, theirs = readers(values)
    assert theirs and ours == theirs


@pytest.mark.parametrize(
    "value",
    [
        "${UNSET?m}",
        "${UNSET:?m}",
        "${EMPTY:?}",
        "${UNSET-${UNSET?m}}",
    ],
)
def test_env_files_refuse_what_docker_compose_refuses(readers, value):
    assert readers([value]) == (None, None)


@pytest.mark.parametrize("value", ["${", "${}", "${ONE", "${1}", "${ONE:x}", "${ONE }"])
def test_env_files_keep_an_invalid_reference_that_docker_compose_refuses(readers, value):
    assert readers([value]) == ([(value, value)], None)


def test_an_unbraced_variable_stays_literal_unlike_in_docker_compose(readers):
    assert readers(["$ONE", "a$$b"]) == (
        [("$ONE", "$ONE"), ("a$$b", "a$$b")],
        [("$ONE", "1"), ("a$$b", "a$b")],
    )
    assert readers([r'"a\$b"']) == ([(r'"a\$b"', r"a\$b")], [(r'"a\$b"', "a$b")])


@pytest.fixture(params=["20.10", "26.1", "29.2.1"])
def specs(request, monkeypatch):
    """Return a function that converts files with a real Docker CLI, for an empty swarm."""
    folders = {"20.10": debian_13.old_cli_folder, "26.1": debian_13.cli_folder}
    folder = folders.get(request.param, lambda: conda_prefix(f"docker-cli={request.param}") / "bin")()
    monkeypatch.setenv("PATH", f"{folder}{os.pathsep}{os.environ['PATH']}")
    engine = SimpleNamespace(
        api_version=lambda: "1.45", forward=lambda url, _: (200, []) if "/services" in url else (404, {})
    )
    return lambda *files: convert(engine, "shop", files, options=(), variables={}, meanwhile=lambda: None)


FORMAT_3 = """\
version: "3.3"
services:
  db: &db {image: "db", env_file: db.env}
  old: *db
  web: &db
    image:\t"web"
    command: [echo, 22:22, "010", "é😀"]
    volumes: ["./data:/data", "${PWD}/logs:/logs"]
    secrets: [key]
    #depends_on: {db: {condition: service_healthy}}
    #pull_policy: always
secrets:
  key: {file: ../key}
#name: shop
"""


@pytest.mark.parametrize(("encoding", "newline"), [("utf-8", "\n"), ("utf-8-sig", "\r\n")])
def test_a_current_compose_file_gives_the_same_specs_as_its_format_3_version(
    specs, tmp_path, monkeypatch, encoding, newline
):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PWD", str(tmp_path))
    (folder := tmp_path / "a, b").mkdir()
    (folder / "db.env").write_text("A=1")
    (tmp_path / "key").write_text("value")
    results = []
    for comment in ("#", ""):
        (folder / "base.yaml").write_text(FORMAT_3.replace("#", comment), encoding, newline=newline)
        override = "version: '3.3'\nservices:\n  web:\n    env_file: db.env\n"
        override += "    #depends_on: {old: {condition: service_started}}"
        (tmp_path / "prod.yaml").write_text(override.replace("#", comment))
        files = "a, b/base.yaml", "prod.yaml"
        converted, printed = specs(*files), stack_config(files)
        results.append((converted.services, converted.objects, printed and read_stack_file("shop", printed)))
    assert results[0] == results[1]
    assert results[1][0]["shop_web"]["TaskTemplate"]["ContainerSpec"]["Env"] == ["A=1"]


def test_the_keys_that_deploy_names_as_ignored_do_not_change_the_spec(specs, tmp_path):
    lists = ("devices", "expose", "external_links", "links", "security_opt")
    values = dict.fromkeys(SERVICE_KEYS, "host") | {key: ["80"] for key in lists}
    values |= {"privileged": True, "restart": "no", "shm_size": "1m"}
    del values["cgroupns_mode"]  # It needs format 3.9.
    for name, keys in (("plain", {}), ("more", values)):
        (tmp_path / name).write_text(
            json.dumps({"version": "3.8", "services": {"a": {"image": "a", **keys}}})
        )
    plain, more = (specs(str(tmp_path / name)) for name in ("plain", "more"))
    assert plain.services == more.services
    assert more.warnings != plain.warnings
    assert [line for line in more.warnings if not is_repeated(line)] == list(plain.warnings)


def test_a_variable_reaches_the_docker_cli_as_utf8_in_an_ascii_locale(tmp_path):
    (tmp_path / "a").write_text("services: {a: {image: a, user: '${A}'}}")
    program = f"from {stack_config.__module__} import *; print(ascii(stack_config(['a'], {{'A': '\\xe9'}})))"
    locale = {
        "LC_ALL": "C",
        "PYTHONUTF8": "0",
        "PYTHONCOERCECLOCALE": "0",
        "PATH": str(debian_13.cli_folder()),
    }
    printed = subprocess.check_output([sys.executable, "-c", program], cwd=tmp_path, env=os.environ | locale)
    assert rb"user: \xe9\n" in printed
