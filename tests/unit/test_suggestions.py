"""Suggested commands are built from values, so that none loses the target of the running command."""

import ast
import re
from pathlib import Path

import pytest

import quorate
from quorate.suggestions import Target, select_target, suggest, with_target

PACKAGE = Path(quorate.__file__).parent
STAGING = Target("prod", "eu-west-1", env="staging", application_stack="shop-staging")
WITHOUT_TARGET = (
    # They run on nodes, whose messages get their target when they are read.
    "agent/",
    # They run in Pulumi, or before a cluster exists.
    "components/",
    "settings/",
    "image/",
    "cli/image/",
    "cli/planner/",
    "cli/init.py",
    "cli/app/init.py",
    "project/image_target.py",
    "project/init/",
    "project/github/",
    "project/doctor/",
    # They hold the manual, the names of commands, or the text of a file.
    "deploy/catalogue/",
    "cli/peers.py",
    "client/access/ssh_proxy.py",
    "cluster/playbooks/task_result.py",
)
HELP_CONSTANTS = {"DESCRIPTION", "EXAMPLES", "NOTES", "REQUIREMENTS", "FOR_STACKS", "PROGRAM"}
HELP_CALLS = {"Group", "new_parser"}
BUILDERS = {"suggest", "suggest_services", "command_line"}
_OTHERS = (
    "data|deploy|down|exec|history|logs|ps|remove|restart|rollback|run|scale|start|status|stop|up|variables"
)
_LITERAL = re.compile(
    rf"`quorate (?:cluster [a-z{{]|(?:{_OTHERS})\b(?![^`]* --help))"
    rf"|^quorate (?:cluster|{_OTHERS}) .*\{{"  # A command with values, without backticks.
    r"|`\{(?:common\.)?PROGRAM\} "
)


def bypasses(node, in_function=False):
    """Yield the line of each literal suggestion, and of each one that is built before the target is known."""
    match node:
        case ast.Expr(value=ast.Constant()) | ast.keyword(arg="help"):
            return
        case ast.Assign(targets=[ast.Name(id=name)]) if name.lstrip("_") in HELP_CONSTANTS:
            return
        case ast.Call(func=ast.Name(id=name) | ast.Attribute(attr=name)) if name in HELP_CALLS:
            return
        case ast.Call(func=ast.Name(id=name)) if name in BUILDERS and not in_function:
            yield node.lineno
        case ast.Constant(value=str(text)) if _LITERAL.search(text):
            yield node.lineno
        case ast.JoinedStr(values=parts):
            texts = (part.value if isinstance(part, ast.Constant) else ast.unparse(part) for part in parts)
            if _LITERAL.search("".join(texts)):
                yield node.lineno
    for child in ast.iter_child_nodes(node):
        is_body = isinstance(node, ast.FunctionDef | ast.Lambda) and not isinstance(child, ast.arguments)
        yield from bypasses(child, in_function or is_body)


def test_no_message_bypasses_the_target():
    names = (path.relative_to(PACKAGE).as_posix() for path in PACKAGE.rglob("*.py"))
    found = {
        f"{name}:{line}"
        for name in names
        if not name.startswith((*WITHOUT_TARGET, "suggestions.py"))
        for line in bypasses(ast.parse((PACKAGE / name).read_text()))
    }

    assert not found, f"call quorate.suggestions.suggest, inside a function: {sorted(found)}"


@pytest.mark.parametrize(
    "source",
    [
        'def fail(): raise Failed("Run `quorate deploy`")',
        'def fail(name): raise Failed(f"Run `quorate cluster " f"pin {name}`")',
        'def undo(number): return f"quorate rollback {number}"',
        'def fail(): raise Failed(f"Run `{PROGRAM} cancel`")',
        'HINT = suggest("cluster status")',
        'def fail(hint=suggest("cluster status")): pass',
    ],
)
def test_a_bypass_is_found(source):
    assert list(bypasses(ast.parse(source)))


@pytest.mark.parametrize(
    ("target", "words", "expected"),
    [
        (Target(), ["cluster logs", "shop_web"], "cluster logs shop_web"),
        (Target(), ["cluster volume restore", "a b; c"], "cluster volume restore 'a b; c'"),
        (Target(pulumi_stack="prod"), ["up"], "up --stack prod"),
        (Target("c", None, "p", None, "shop"), ["cluster status"], "cluster status --cluster c"),
        (Target("c"), ["cluster docker -- node ls"], "cluster docker --cluster c -- node ls"),
        (STAGING, ["cluster logs", "shop-staging_web"], "logs web --env staging"),
        (STAGING, ["cluster logs", "shop_web"], "cluster logs shop_web --cluster prod --region eu-west-1"),
        (STAGING, ["variables set", "shop-staging_key"], "variables set shop-staging_key --env staging"),
    ],
)
def test_a_command_gets_the_options_that_it_accepts(target, words, expected):
    assert target.command_line(*words) == f"quorate {expected}"


def test_a_nodes_message_gets_the_selection_once():
    select_target(pulumi_stack="prod")

    message = with_target("Run `quorate cluster pin db 'a b'`")

    assert message == with_target(message) == f"Run {suggest('cluster pin db', 'a b')}"
    assert "--stack prod" in message


@pytest.mark.parametrize(
    "message",
    [
        "production is held. Run `quorate deploy`",
        "Run `quorate cluster status --cluster other`",
        "`quorate cluster isn't here`",
    ],
)
def test_a_nodes_message_about_another_target_stays_as_it_is(message):
    select_target(cluster="prod", env="staging")

    assert with_target(message) == message
