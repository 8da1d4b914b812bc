"""Find the finding codes that the source can raise. A code that is only compared or listed does not count."""

import ast
import importlib
import re
from operator import attrgetter
from pathlib import Path

from quorate.deploy.stack_specs import StackSpecs

SOURCE = Path(__file__).parents[3] / "infra"
# The preflight checks in `settings` have a class of the same name, without codes.
RAISES_FINDINGS = re.compile(r"deploy\.findings import|\.(mount_)?finding\(|\bHazard\(")
CONSTRUCTORS = {"Finding", "Hazard", "finding", "mount_finding"}


def raised_codes():
    codes = set()
    for path in SOURCE.rglob("*.py"):
        text = path.read_text()
        if RAISES_FINDINGS.search(text):
            module = ".".join(path.relative_to(SOURCE).with_suffix("").parts)
            codes |= codes_in(text, module)
    return codes


def codes_in(text, module):
    """Return the codes that a module passes to a constructor, or to its own function that takes a `code`."""
    nodes = list(ast.walk(ast.parse(text)))
    helpers = [node for node in nodes if _takes_code(node)]
    callees = CONSTRUCTORS | {helper.name for helper in helpers}
    unrelated = {node.name for node in nodes if isinstance(node, ast.FunctionDef) and node not in helpers}
    in_helpers = {node for helper in helpers for node in ast.walk(helper)}
    codes = set()
    for call in nodes:
        callee = ast.unparse(call.func) if isinstance(call, ast.Call) else ""
        if callee not in unrelated and callee.rpartition(".")[2] in callees:
            code = call.args[0] if call.args else next(k.value for k in call.keywords if k.arg == "code")
            is_forwarded = call in in_helpers and ast.unparse(code) == "code"
            if not is_forwarded:
                codes |= _values(code, nodes, module)
    return codes


def _takes_code(node):
    if not isinstance(node, ast.FunctionDef):
        return False
    return [argument.arg for argument in node.args.args if argument.arg != "self"][:1] == ["code"]


def _values(expression, nodes, module):
    source = ast.unparse(expression)
    values = _computed_values(source, nodes, module)
    match expression:
        case ast.Constant(value=code):
            return {code}
        case ast.IfExp(body=first, orelse=second):
            return _values(first, nodes, module) | _values(second, nodes, module)
        case ast.Attribute(attr="code"):
            return set()  # This copies the code of another finding.
        case ast.Name(id=name) | ast.Attribute(attr=name) if name.isupper():
            return {attrgetter(source)(importlib.import_module(module))}
        case ast.Name():
            for node in nodes:
                if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == source:
                    values |= _values(node.value, nodes, module)
    assert values, f"{module}, line {expression.lineno}: cannot tell the code {source}. Write it as a literal"
    return values


def _computed_values(source, nodes, module):
    """Three checks take their codes from tuples or from the kinds of object."""
    match module.rpartition(".")[2], source:
        case "capacity", "code":
            return _column(nodes, width=2, index=0)
        case "durable_checks", "f'volume-{code}'":
            return {f"volume-{rule}" for rule in _column(nodes, width=4, index=1)}
        case "validation", "f'missing-{kind}'":
            return {f"missing-{kind}" for kind in StackSpecs({}).objects}
    return set()


def _column(nodes, width, index):
    cells = [node.elts[index] for node in nodes if isinstance(node, ast.Tuple) and len(node.elts) == width]
    return {cell.value for cell in cells if isinstance(cell, ast.Constant)}
