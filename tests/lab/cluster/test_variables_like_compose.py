"""Each variable gets the value that the real Docker Compose gives it, or a finding.

Many cases share one run of each program. QUORATE_SEED selects other cases.
"""

import json
import os
import subprocess
from pathlib import Path
from random import Random
from types import SimpleNamespace

import pytest

from quorate.compose_yaml import compose_nodes
from quorate.deploy.read.compose_document import ComposeDocument
from quorate.deploy.read.convert import convert
from quorate.deploy.read.env_files import read_variables
from quorate.deploy.read.variables.env_syntax import compose_assignments
from quorate.deploy.read.variables.environments import environment_findings
from quorate.deploy.read.variables.expressions import expression_findings
from quorate.deploy.read.variables.interpolation import InvalidValue, compose_value, docker_value
from quorate.deploy.read.variables.sources import read_sources
from quorate.errors import Failed, UsageError

from ...conda_packages import conda_prefix
from .. import debian_13

pytestmark = pytest.mark.part("stacks")
SEED = int(os.environ.get("QUORATE_SEED", "0"))
SHELL = {"ONE": "1", "EMPTY": "", "RICH": "a-b $c ${d} 'e' #f"}
DOTENV = {"ONE": "shadowed", "LOCAL": "local"}
NAMES = ("ONE", "ONE", "EMPTY", "RICH", "LOCAL", "UNSET")
TEXT = (*"ab1é -:?+/=#.{}", "$$", "$", "x-y", ":-", "\n", "\t", "{k:1}")
FILE_TEXT = (
    *"ab1é -:=#{}'\"\t\\",
    " #",
    "\\n",
    "\\\\",
    '\\"',
    "\\'",
    "\\$",
    "\\0101",
    "\\09",
    "$$",
    "$",
    "\r\n",
)


def expression(random, text=TEXT, depth=0):
    def part():
        name, operator = random.choice(NAMES), random.choice(("-", ":-", ":-", "?", ":?", "+", ":+"))
        forms = [random.choice(text)] * 4 + [f"${name}", f"${{{name}}}"]
        if depth < 2 and random.random() < 0.3:
            return f"${{{name}{operator}{expression(random, text, depth + 1)}}}"
        return random.choice(forms)

    return "".join(part() for _ in range(random.randrange(4)))


def assignment(random, name):
    quote = random.choice(("", "", "'", '"'))
    value = f"{quote}{expression(random, FILE_TEXT)}{quote}"
    start = random.choice([f"{name}="] * 12 + [f" {name}=", f"{name}= ", f"export {name} =", f"{name}:"])
    end = random.choice(["\n"] * 8 + ["\r\n", " \n", " # note\n", "\t# note\n", "\n\n# note\n"])
    return f"{name}{end}" if random.random() < 0.05 else start + value + end


def is_valid(text):
    """Return whether both programs should accept an expression. One error would fail the whole run."""
    try:
        compose_value(text, DOTENV | SHELL)
        docker_value(text, SHELL)
    except InvalidValue:
        return False
    return True


def is_valid_file(text, variables):
    return all(value is not None for _, value in compose_assignments(text, variables))


def service_layers(random, name):
    """Return a service's definitions in two Compose files, or None if a program would refuse them."""
    layers, kind = [{"image": "a"}, {"image": "a"}], random.choice(("expression", "file", "mixed"))
    keys = ("A", "ONE", "LOCAL") if kind == "mixed" else ("A",)
    for number, layer in enumerate(layers[: 2 if kind == "mixed" else 1]):
        if kind == "expression" or (kind == "mixed" and random.random() < 0.5):
            key, value = random.choice(keys), expression(random)
            if not is_valid(value):
                return None
            forms = [{key: value}, [f"{key}={value}"]] + [{key: None}, [key]] * (kind == "mixed")
            layer["environment"] = random.choice(forms)
        if kind == "file" or (kind == "mixed" and random.random() < 0.5):
            key = random.choice(keys)
            text = random.choice((assignment(random, key), f"{key}={number}\n" if kind == "mixed" else ""))
            if not is_valid_file(text, DOTENV | SHELL):
                return None
            layer["env_file"] = f"{name}-{number}.env"
            Path(layer["env_file"]).write_bytes(text.encode())
    return layers


def documents_of(name, layers):
    texts = [json.dumps({"services": {name: layer}}) for layer in layers]
    return [ComposeDocument(f"{n}.yaml", text, compose_nodes(text, "")) for n, text in enumerate(texts)]


def write_files(cases):
    for number in (0, 1):
        services = {name: layers[number] for name, layers in cases.items()}
        Path(f"{number}.yaml").write_text(json.dumps({"version": "3.8", "services": services}))


@pytest.fixture
def compose(tmp_path, monkeypatch):
    """Return a function that gives each service's environment according to Docker Compose."""
    program = conda_prefix("docker-compose=5.5.1") / "bin/docker-compose"
    monkeypatch.chdir(tmp_path)
    for name in ("A", *NAMES):
        monkeypatch.delenv(name, raising=False)
    for name, value in SHELL.items():
        monkeypatch.setenv(name, value)
    Path(".env").write_text("".join(f"{name}={value}\n" for name, value in DOTENV.items()))

    def environments(*options):
        command = [program, "-p", "shop", "-f", "0.yaml", "-f", "1.yaml", *options, "config", "--format=json"]
        result = subprocess.run(command, capture_output=True, text=True, check=False)
        assert result.returncode == 0, result.stderr[-1000:]
        # `config` prints a Compose file, in which a dollar sign is doubled.
        return {
            name: {
                k: v.replace("$$", "$") for k, v in service.get("environment", {}).items() if v is not None
            }
            for name, service in json.loads(result.stdout)["services"].items()
        }

    return environments


@pytest.fixture(params=["20.10", "26.1", "29.2.1"])
def docker(request, monkeypatch):
    """Return a function that gives the specs from a real Docker CLI."""
    folders = {"20.10": debian_13.old_cli_folder, "26.1": debian_13.cli_folder}
    folder = folders.get(request.param, lambda: conda_prefix(f"docker-cli={request.param}") / "bin")()
    monkeypatch.setenv("PATH", f"{folder}{os.pathsep}{os.environ['PATH']}")
    engine = SimpleNamespace(
        api_version=lambda: "1.45", forward=lambda url, _: (200, []) if "/services" in url else (404, {})
    )
    files, options = ["0.yaml", "1.yaml"], ["--resolve-image=never"]
    return lambda: (
        convert(engine, "shop", files, options=options, variables={}, meanwhile=lambda: None).services
    )


def test_a_service_gets_the_environment_that_compose_gives_it_or_a_finding(compose, docker):
    random, cases, sources = Random(SEED), {}, {}
    for name in (f"s{number}" for number in range(1500)):
        if layers := service_layers(random, name):
            try:
                sources[name] = read_sources("shop", documents_of(name, layers), None)
            except UsageError:
                continue
            cases[name] = layers
    write_files(cases)

    expected, specs = compose(), docker()

    silent, needless, differing = [], [], 0
    for name, layers in cases.items():
        entries = specs[f"shop_{name}"]["TaskTemplate"]["ContainerSpec"].get("Env") or ()
        deployed = dict(entry.split("=", 1) for entry in entries if "=" in entry)
        documents = documents_of(name, layers)
        findings = expression_findings("shop", documents, sources[name])
        findings += environment_findings("shop", documents, sources[name], specs)
        story = (layers, [file.text for file in sources[name].env_files.values()], deployed, expected[name])
        if deployed != expected[name]:
            differing += 1
            silent += [story] * (not findings)
        # An expression is reported even if a later file overrides it.
        elif "environment" not in layers[1] and any(f.code != "variable-unset" for f in findings):
            needless.append((*story, findings))
    assert silent == []
    assert needless == []
    assert min(differing, len(cases) - differing) > 200


@pytest.mark.usefixtures("compose")
@pytest.mark.parametrize("line", [b"export A=1", b"A =1", b"A\t", b"=1", b"# \xe9"])
def test_an_env_file_is_refused_only_if_the_docker_cli_refuses_it(docker, line):
    Path("a.env").write_bytes(line)
    write_files({"a": (layers := [{"image": "a", "env_file": "a.env"}, {}])})
    with pytest.raises(UsageError, match=r"line 1|not UTF-8"):
        read_sources("shop", documents_of("a", layers), None)
    with pytest.raises(Failed, match=r"whitespace|no variable name|utf8"):
        docker()


def test_an_env_file_option_gives_the_value_that_compose_gives_or_a_warning(compose):
    random, cases = Random(SEED), {}
    for name in (f"X{number}" for number in range(2000)):
        text, warnings = assignment(random, name), []
        Path(name).write_bytes(text.encode())
        try:
            values = read_variables([name], lambda *warning, warnings=warnings: warnings.append(warning))
        except UsageError:
            continue
        if not is_valid_file(text, SHELL):
            assert warnings or not values, text
        elif values:
            cases[name] = text, values[name], warnings
    Path("all.env").write_bytes("".join(text for text, _, _ in cases.values()).encode())
    write_files({"a": [{"image": "a", "environment": list(cases)}, {}]})

    expected = compose("--env-file=all.env")["a"]

    differing = {name: (*case, expected[name]) for name, case in cases.items() if case[1] != expected[name]}
    assert [case for case in differing.values() if not case[2]] == []
    assert min(len(differing), sum(not warnings for _, _, warnings in cases.values())) > 200


def test_compose_refuses_the_expressions_that_are_reported_as_invalid(compose):
    random, invalid = Random(SEED), []
    while len(invalid) < 20:
        try:
            compose_value(text := expression(random), DOTENV | SHELL)
        except InvalidValue:
            invalid.append(text)
    for text in invalid:
        write_files({"a": (layers := [{"image": "a", "environment": {"A": text}}, {}])})
        documents = documents_of("a", layers)
        assert expression_findings("shop", documents, read_sources("shop", documents, None)), text
        with pytest.raises(AssertionError, match="interpolat"):
            compose()
