"""Options and result handling for the subcommands that run an Ansible playbook."""

from __future__ import annotations

import argparse
import json
import sys
from collections.abc import Mapping
from typing import Any

from quorate.cli.cluster import common
from quorate.cli.command import (
    Parser,
    complain,
    on_interrupt,
    printable,
)
from quorate.cli.json_output import print_json
from quorate.cli.keep_alive import never_silent
from quorate.cli.options import invalid_value
from quorate.errors import EXIT_SUCCESS
from quorate.suggestions import with_target, with_targets

DRAIN_TIMEOUT = "Drain timeout. Tasks that have not moved stay on the node"
_ARGUMENTS = {"seconds": "timeout", "bake_seconds": "bake_time", "most": "max", "hold_seconds": "hold"}
"""The task options whose command-line argument has another name."""


def add_options(parser: Parser, timeout: str = DRAIN_TIMEOUT) -> None:
    """Add the options of every playbook. `timeout` is the help for --timeout."""
    common.add_timeout(parser, timeout)
    common.add_check(parser)
    parser.add_argument("-v", "--verbose", action="store_true", help="Also show Ansible's output")


def add_nodes(parser: Parser) -> None:
    parser.add_argument("nodes", nargs="+", metavar="NODE", help="Hostname, instance ID, slot or node ID")


def add_interrupt(parser: Parser) -> None:
    parser.add_argument(
        "--interrupt",
        action="store_true",
        help="Allow brief downtime for services that cannot run an extra task, and for a listener that "
        "loses its last target. Does not allow deleting volumes",
    )


def add_force(parser: Parser) -> None:
    parser.add_argument("--force", action="store_true", help="Stop tasks that cannot run on any other node")


def add_delete_volumes(parser: Parser) -> None:
    parser.add_argument(
        "--delete-volumes",
        type=_volume,
        nargs="*",
        action="extend",
        metavar="NAME",
        help="Permanently delete local data on the terminated nodes: the named volumes and bind mounts, "
        "or all of them if you give no name",
    )


def volume_consent(arguments: argparse.Namespace) -> dict[str, Any]:
    """Return the playbook variables for --delete-volumes."""
    names = getattr(arguments, "delete_volumes", None)
    if names is None:
        return {}
    return {"delete_volumes": names} if names else {"delete_all_volumes": True}


def execute(name: str, arguments: argparse.Namespace, *, resume_hint: str = "", **variables: Any) -> int:
    """Run a playbook, print its result and return the exit code.

    The playbook gets each argument that is an option of its task, and `variables`, which take precedence.
    `resume_hint` is the message after Ctrl-C for an operation that stops with this process.
    """
    from quorate.client.aws.session import prompt_for_mfa
    from quorate.cluster.playbooks.dispatch import dispatch
    from quorate.cluster.playbooks.run_playbook import declared_options

    cluster, region = common.target(arguments)
    prompt_for_mfa(region)  # Ansible cannot ask for a code.
    names = declared_options().keys() - {"delete_volumes"}
    given = {option: getattr(arguments, _ARGUMENTS.get(option, option), None) for option in names}
    options = {option: value for option, value in given.items() if value is not None}
    options |= volume_consent(arguments) | variables | {"cluster": cluster, "region": region or ""}
    try:
        with never_silent(name, _print_progress) as report:
            result, error = dispatch(
                name, options, check=arguments.check, verbose=arguments.verbose, say=report
            )
    except KeyboardInterrupt as interrupt:
        message = resume_hint or str(interrupt) or common.request_continues()
        raise KeyboardInterrupt("Nothing was changed" if arguments.check else message) from None
    result = with_targets(result)  # Ansible's process has no target.
    document = result and (result.get("forecast") or result.get("answer"))
    code = _print_result(result, document, arguments) if result and document else EXIT_SUCCESS
    if error is not None and code == EXIT_SUCCESS:
        error.args = (with_target(str(error)),)
        raise error
    return code


def execute_request(kind: str, arguments: argparse.Namespace, **options: Any) -> int:
    """Like `execute`, for a request that has no playbook. `options` are those of `run_task`."""
    from quorate.cluster.playbooks.playbook_task import run_task

    cluster, region = common.target(arguments)
    with (
        on_interrupt("Nothing was changed" if arguments.check else common.request_continues()),
        never_silent(kind, lambda line: print(printable(line), file=sys.stderr, flush=True)) as report,
    ):
        result = run_task(
            kind,
            cluster=cluster,
            region=region,
            seconds=arguments.timeout,
            check=arguments.check,
            say=report,
            **options,
        )
    if document := result.get("forecast") or result.get("answer"):
        return _print_result(result, document, arguments)
    complain(common.PROGRAM, result["msg"])
    return int(result["exit_code"])


def _print_progress(line: str) -> None:
    print(with_target(line), file=sys.stderr, flush=True)


def _print_result(
    result: Mapping[str, Any], document: Mapping[str, Any], arguments: argparse.Namespace
) -> int:
    from quorate.cli.cluster.render.forecast import shown
    from quorate.contract.forecasts import DrainForecast

    code: int = result["exit_code"]
    if arguments.json:
        print_json(document)
    elif arguments.check or code == EXIT_SUCCESS:  # A forecast would bury the reasons for a refusal.
        outcome = result["msg"].split("\n") if code == EXIT_SUCCESS else []
        forecast = shown(DrainForecast.from_json(json.dumps(document))) if "forecast" in result else []
        for line in (*outcome, *forecast):
            print(printable(line), flush=True)
    if code != EXIT_SUCCESS:
        complain(common.PROGRAM, result["msg"])
    return code


def _volume(text: str) -> str:
    if not text.strip():
        raise invalid_value(text, "expected a volume name or the path of a bind mount")
    return text
