"""Describes the public interface of the Quorate on the import path. Run it to record a release:

    PYTHONPATH=TREE/infra:TREE/lab python tests/compat/interface.py TREE > tests/compat/releases/NAME.yaml

Never edit a recording to make a test pass. Add a row to a table in `quorate.compat` instead.
"""

import argparse
import ast
import contextlib
import enum
import functools
import inspect
import io
import json
import sys
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path

import yaml

# Importing these changes the whole process, and they define nothing for callers.
SIDE_EFFECTS = ("sitecustomize", "preloaded")
LAYOUT_CALLS = (
    "check 2,2,1 --survive zone",
    "check 3,2 --survive zone",
    "plan --managers 3-5 --zones 3",
    "frontier --managers 3-5 --zones 3",
    "move 2,2,1 2,2,1 --replace-all",
    "gate --layout 2,2,1 --leaves c --target up",
    "pool --compose docs/examples/shop.yaml --zones 3 --top 1",
)


def parameters(function):
    """Return a signature such as `a b= * c=`, in which `=` marks a default, or None if there is none."""
    try:
        found = inspect.signature(function).parameters.values()
    except (TypeError, ValueError):
        return None
    words = []
    for one in found:
        if one.kind is one.KEYWORD_ONLY and not {"*", "*args"} & set(words):
            words.append("*")
        variadic = {one.VAR_POSITIONAL: "*args", one.VAR_KEYWORD: "**kwargs"}
        words.append(variadic.get(one.kind, one.name + ("" if one.default is one.empty else "=")))
    return " ".join(word for word in words if word != "self")


def public_names(module):
    """Map a module's functions, classes, class members and exports to their parameters."""
    found = {}
    exported = getattr(module, "__all__", ())
    for name in sorted({*vars(module), *exported}):
        value = getattr(module, name)
        is_own = callable(value) and getattr(value, "__module__", None) == module.__name__
        if name.startswith("_") or not (is_own or name in exported):
            continue
        if isinstance(value, enum.EnumMeta):
            found |= dict.fromkeys([name, *(f"{name}.{member}" for member in value.__members__)])
        else:
            found[name] = parameters(value)
        for member, raw in vars(value).items() if inspect.isclass(value) else ():
            is_member = inspect.isroutine(raw) or isinstance(raw, property | functools.cached_property)
            if is_member and not member.startswith("_"):
                found[f"{name}.{member}"] = parameters(getattr(value, member))
    return found


def constants(module):
    """Return the public names that a module assigns at its top level."""
    targets = []
    for statement in ast.parse(Path(module.__file__).read_text()).body:
        if isinstance(statement, ast.Assign | ast.AnnAssign) and statement.value:
            targets += statement.targets if isinstance(statement, ast.Assign) else [statement.target]
    names = [node for target in targets for node in ast.walk(target) if isinstance(node, ast.Name)]
    assigned = {node.id for node in names if isinstance(node.ctx, ast.Store)}
    return {name for name in assigned if not name.startswith("_")} - {"TYPE_CHECKING"}


def flags(parser, command=""):
    """Map each subcommand to its options and their choices."""
    found = {command: set()}
    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            for name, subparser in action.choices.items():
                found |= flags(subparser, f"{command} {name}".strip())
        else:
            found[command] |= set(action.option_strings) - {"-h", "--help"}
            found[command] |= {f"={choice}" for choice in action.choices or ()}
    return found


def field_paths(value, path=""):
    """Return the dotted path of every field in a JSON document."""
    if isinstance(value, list):
        return {found for item in value for found in field_paths(item, path)}
    if isinstance(value, dict):
        nested = (field_paths(item, f"{path}{key}.") for key, item in value.items())
        return {f"{path}{key}" for key in value}.union(*nested)
    return set()


def layout_fields(call):
    """Run `quorum-layout CALL --json` and return the fields that it prints."""
    subcommand, *arguments = call.split()
    with contextlib.redirect_stdout(io.StringIO()) as output, contextlib.redirect_stderr(io.StringIO()):
        import_module(f"quorate.cli.planner.{subcommand}").run([*arguments, "--json"])
    return field_paths(json.loads(output.getvalue()))


def config_keys():
    """Return the dotted path of every stack configuration key, and `key=value` for each listed value."""
    schema = import_module("quorate.settings").Settings.model_json_schema()

    def walk(node, path):
        if not isinstance(node, dict):
            return
        if "$ref" in node:
            yield from walk(schema["$defs"][node["$ref"].rpartition("/")[2]], path)
        yield from (f"{path}={value}" for value in node.get("enum", ()))
        for inner in (*node.get("anyOf", ()), node.get("items"), node.get("additionalProperties")):
            yield from walk(inner, path)
        for key, inner in node.get("properties", {}).items():
            yield (child := f"{path}.{key}".lstrip("."))
            yield from walk(inner, child)

    return set(walk(schema, ""))


def json_keys(module):
    """Map each function that builds a JSON document to the keys that appear in it as literals.

    Most commands need a cluster to print theirs. Documents made from dataclasses are covered by signatures.
    """
    found = {}
    for function in ast.walk(ast.parse(Path(module.__file__).read_text())):
        if isinstance(function, ast.FunctionDef):
            literals = [key for node in ast.walk(function) if isinstance(node, ast.Dict) for key in node.keys]
            keys = {str(key.value) for key in literals if isinstance(key, ast.Constant)}
            if keys - {"schema"} and ("schema" in keys or function.name.endswith(("json", "document"))):
                found[f"{module.__name__}:{function.lineno}"] = keys - {"schema"}
    return found


def module_paths(tree):
    for root in (tree / "infra", tree / "lab"):
        for file in sorted(root.glob("quorate*/**/*.py")):
            if file.stem not in SIDE_EFFECTS:
                yield ".".join(file.relative_to(root).with_suffix("").parts).removesuffix(".__init__")


def record(tree):
    def joined(words):
        return " ".join(sorted(words))

    modules = {path: public_names(import_module(path)) for path in module_paths(tree)}
    parsers = {
        f"{path}:{name}": flags(getattr(import_module(path), name)())
        for path, names in modules.items()
        for name in names.keys() & {"parser", "build_parser"}
    }
    calls = [call for call in LAYOUT_CALLS if find_spec(f"quorate.cli.planner.{call.split()[0]}")]
    return {
        "config": joined(config_keys()),
        "constants": {path: joined(names) for path in modules if (names := constants(import_module(path)))},
        "flags": {key: {name: joined(one) for name, one in found.items()} for key, found in parsers.items()},
        "json": {at: joined(keys) for path in modules for at, keys in json_keys(import_module(path)).items()},
        "layout_json": {call: joined(layout_fields(call)) for call in calls},
        "modules": modules,
    }


if __name__ == "__main__":
    print("# Recorded by tests/compat/interface.py. Do not edit.")
    yaml.safe_dump(record(Path(sys.argv[1])), sys.stdout, width=110, default_flow_style=None)
