"""Records the surface that a release's user docs show:

    .venv/bin/python -m tests.compat.surface > tests/compat/surface.yaml

`offered` lists the items that the code has, and `record` keeps those that the docs show. The recording maps
each group, such as `command cluster drain`, to its items. Never edit it to make a test pass: restore the
item, or list it in `breaks.yaml`.
"""

import argparse
import contextlib
import dataclasses
import functools
import inspect
import io
import json
import re
import sys
import tempfile
import tomllib
from pathlib import Path
from pkgutil import resolve_name

import pytest
import yaml

from quorate import __version__
from quorate.cli import main, quorum_layout
from quorate.contract import labels
from quorate.deploy.catalogue import ENTRIES
from quorate.settings import Settings

from ..lab.debian_13 import compose_environment
from ..memory_swarm.cluster import service
from ..memory_swarm.repository import open_repository
from ..memory_swarm.site import Site, routed

ROOT = Path(__file__).parents[2]
PLANNER_CALLS = (
    "check 3,2 --survive zone",
    "plan --managers 3-5 --zones 3",
    "frontier --managers 3-5 --zones 3",
    "move 2,2,1 2,2,1 --replace-all",
    "gate --layout 2,2,1 --leaves c --target up",
    f"pool --compose {ROOT}/docs/examples/shop.yaml --zones 3 --top 1",
)
APPLICATION_CALLS = ("deploy", "history", "ps", "ps web", "variables list", "rollback")
NAME_PATTERNS = {
    "label": r"(?<![\w-])(quorate\.[a-z][\w.-]*\w)",
    "environment variable": r"\b(QUORATE_[A-Z_]+)",
    "stack output": r"pulumi stack output (\w+)",
    "x-quorate key": r"x-quorate(?:\.|: \{)(\w+)",
}
"""The names that the docs show wherever they match a pattern."""
NAME_PASSAGES = {
    "JSON name": r"JSON|--json",
    "reason code": r"Reason codes",
    "scaling label": r"`quorate\.scale\.` \| ",
    "x-quorate key": r"`x-quorate`|`confirm_older",
}
"""The names that the docs show as code in a paragraph or table that matches, or whose heading matches."""
NOT_NAMES = {"and", "not", "true", "false", "null", "use1-az1", "quorate.components", "quorate.layout"}
CODE = re.compile(r"^```.*?^```|`[^`]+`", re.MULTILINE | re.DOTALL)


# The code


def commands(parser, path="quorate"):
    """Map each command to its options, and to `OPTION=VALUE` for each choice."""
    own = set()
    found = {f"command {path}": own}
    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            for name, subparser in action.choices.items():
                found |= commands(subparser, f"{path} {name}")
        else:
            own |= set(action.option_strings) - {"-h", "--help"}
            name = action.option_strings[-1] if action.option_strings else ""
            own |= {f"{name}={choice}" for choice in action.choices or ()}
    return found


def configuration():
    """Return the dotted path of each configuration key, `KEY=VALUE` for each choice, and the defaults."""
    schema = Settings.model_json_schema()
    keys, defaults = set(), set()

    def walk(node, path):
        if not isinstance(node, dict):
            return
        if "$ref" in node:
            walk(schema["$defs"][node["$ref"].rpartition("/")[2]], path)
        keys.update(f"{path}={value}" for value in node.get("enum", ()))
        if "default" in node and not isinstance(node["default"], dict):
            defaults.add(f"{path}={json.dumps(node['default']).replace(' ', '')}")
        values = node.get("patternProperties", {}).values()
        for inner in (*node.get("anyOf", ()), node.get("items"), node.get("additionalProperties"), *values):
            walk(inner, path)
        for key, inner in node.get("properties", {}).items():
            child = f"{path}.{key}".lstrip(".")
            keys.add(child)
            walk(inner, child)

    walk(schema, "")
    return {"configuration key": keys, "default": defaults}


def collection():
    """Map each playbook of the Ansible collection to its variables, and each plugin to its options."""
    build = tomllib.loads((ROOT / "pyproject.toml").read_text())["tool"]["hatch"]["build"]
    found = {}
    for source, target in build["targets"]["wheel"]["force-include"].items():
        path = Path(target.partition("ansible_collections/quorate/swarm/")[2])
        if path.match("playbooks/*"):
            expressions = re.findall(r"\{\{.*\}\}|when:.*", (ROOT / source).read_text())
            found[f"playbook {path.stem}"] = set(re.findall(r"(?<![\w.'])\w+", " ".join(expressions)))
        elif path.match("plugins/modules/*"):
            text = re.search(r'^DOCUMENTATION = r?"""(.*?)"""', (ROOT / source).read_text(), re.M | re.S)
            found[f"module {path.stem}"] = set(yaml.safe_load(text[1])["options"])
    return found


def image_variables():
    templates = "".join(file.read_text() for file in (ROOT / "images/packer").glob("*.pkr.hcl"))
    return set(re.findall(r'^variable "(\w+)"', templates, re.MULTILINE))


@functools.cache
def names_in_source():
    """Return the strings and class fields of the product. Only a cluster could show most of them in use."""
    names = {value for value in vars(labels).values() if isinstance(value, str)}
    for file in (*ROOT.glob("infra/quorate/**/*.py"), *ROOT.glob("lab/quorate_lab/**/*.py")):
        text = file.read_text()
        names.update(re.findall(r'(?<=")[\w.-]+(?=")|(?<=^    )\w+(?=: )', text, re.MULTILINE))
    return names


def field_paths(value, path=""):
    """Return the dotted path of every field in a JSON document."""
    if isinstance(value, list):
        return {found for item in value for found in field_paths(item, path)}
    if isinstance(value, dict):
        nested = (field_paths(item, f"{path}{key}.") for key, item in value.items())
        return {f"{path}{key}" for key in value}.union(*nested)
    return set()


def printed_fields(folder, patch):
    """Run the commands that work without real engines, and map each to the fields that `--json` prints."""
    documents = {}
    for call in PLANNER_CALLS:
        with contextlib.redirect_stdout(io.StringIO()) as output, contextlib.redirect_stderr(io.StringIO()):
            quorum_layout.run([*call.split(), "--json"])
        documents[f"layout {call.split()[0]}"] = json.loads(output.getvalue())
    with open_repository(folder / "shop", patch) as shop:
        Site(shop, patch)
        shop.given({"web": routed("1")})
        shop.succeed("variables", "set", "NAME=value")
        shop.write({"web": routed("2")})
        for call in APPLICATION_CALLS:
            documents[call] = shop.succeed(*call.split(), "--json").document
        stack = shop.file({"api": service(container_name="api")})
        documents["cluster deploy"] = shop.succeed("cluster", "deploy", "api", stack, "--json").document
    return {f"JSON of {call}": field_paths(document) for call, document in documents.items()}


def parameters(function):
    """Return a signature such as `a,b=,*,c=`, in which `=` marks a default."""
    words = []
    for parameter in inspect.signature(function).parameters.values():
        if parameter.kind is parameter.KEYWORD_ONLY and not {"*", "*args"} & set(words):
            words.append("*")
        variadic = {parameter.VAR_POSITIONAL: "*args", parameter.VAR_KEYWORD: "**kwargs"}
        default = "" if parameter.default is parameter.empty else "="
        words.append(variadic.get(parameter.kind, parameter.name + default))
    return ",".join(word for word in words if word != "self")


def members(kind, options):
    """Yield the members of a class that the page shows with these options of mkdocstrings."""
    hidden = re.compile("|".join(pattern.lstrip("!") for pattern in options.get("filters", ["!^_"])))
    listed = options.get("members")
    for owner in kind.__mro__ if options.get("inherited_members") else [kind]:
        for name in {*vars(owner), *inspect.get_annotations(owner)}:
            if not hidden.search(name) and (listed is None or name in (listed or ())):
                value = getattr(kind, name, None)
                is_method = inspect.isfunction(value) or inspect.ismethod(value)
                yield f"{name}({parameters(value)})" if is_method else name


def python_api():
    """Map each name on the Python API page to its signature and its members."""
    page = (ROOT / "docs/reference/python.md").read_text()
    found = {}
    for path, block in re.findall(r"^::: (\S+)\n((?: .*\n)*)", page, re.MULTILINE):
        value = resolve_name(path)
        options = (yaml.safe_load(block) or {}).get("options", {})
        items = found[f"Python {path}"] = set()
        if not inspect.isclass(value):
            items.add(f"({parameters(value)})")
            continue
        items.update(members(value, options))
        # Programs receive results and errors, and do not construct them.
        if "__init__" in vars(value) and not (
            dataclasses.is_dataclass(value) or issubclass(value, Exception)
        ):
            items.add(f"({parameters(value.__init__)})")
    return found


def offered():
    """Map each group to the items that the code has, except for the output of commands."""
    return {
        **commands(main.parser()),
        **configuration(),
        **collection(),
        **python_api(),
        **dict.fromkeys(NAME_PATTERNS | NAME_PASSAGES, names_in_source()),
        "finding code": {entry.code for entry in ENTRIES},
        "image variable": image_variables(),
        "program": set(tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]["scripts"]),
    }


# The docs


def user_pages():
    pages = [ROOT / "README.md", ROOT / "lab/README.md", *(ROOT / "docs").rglob("*.md")]
    return [page.read_text() for page in pages if page.parent.name != "maintainers"]


def words_in_code(text):
    return set(re.findall(r"\w[\w-]*", " ".join(CODE.findall(text))))


def shown_names():
    """Map each group of names to the words that the docs show for it."""
    shown = {group: set() for group in NAME_PATTERNS | NAME_PASSAGES}
    for page in user_pages():
        for group, pattern in NAME_PATTERNS.items():
            shown[group].update(re.findall(pattern, page))
        heading = ""
        for passage in page.split("\n\n"):
            heading = passage if passage.startswith("#") else heading
            for group, pattern in NAME_PASSAGES.items():
                if re.search(pattern, heading + passage):
                    shown[group].update(re.findall(r"`([a-z][\w-]*)(?:`|: )", passage))
    return shown


def record(folder, patch):
    """Keep the items that the docs show. The references show all commands, keys, codes and Python names."""
    words = set().union(*map(words_in_code, user_pages()))
    guide = words_in_code((ROOT / "docs/clusters/ansible.md").read_text())
    surface = offered()
    surface["image variable"] &= words
    for group, names in shown_names().items():
        surface[group] = surface[group] & names
    for group in [group for group in surface if group.startswith("playbook ")]:
        variables = surface.pop(group)
        if group.removeprefix("playbook ") in guide and variables:
            surface[group] = variables & guide
    for group, paths in printed_fields(folder, patch).items():
        surface[group] = {path for path in paths if path.rpartition(".")[2] in words}
    return {group: " ".join(sorted(items - NOT_NAMES)) for group, items in surface.items()}


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary, pytest.MonkeyPatch.context() as monkeypatch:
        for variable, setting in compose_environment(Path(temporary, "docker")).items():
            monkeypatch.setenv(variable, setting)
        recording = record(Path(temporary), monkeypatch)
    print(f"# Recorded from {__version__} by tests/compat/surface.py. Do not edit.")
    yaml.safe_dump(recording, sys.stdout, width=110)
