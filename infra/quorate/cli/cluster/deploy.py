"""`quorate cluster deploy`: deploy a Compose file and wait for its services to converge."""

from __future__ import annotations

import argparse
import json
import sys
from collections.abc import Callable, Sequence
from contextlib import closing
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.cluster.render.deploy import (
    finding_lines,
    preview_lines,
    refusal_text,
    schedule_lines,
    with_password_advice,
)
from quorate.cli.cluster.render.deploy_outcome import (
    outcome_document,
    print_logs,
)
from quorate.cli.cluster.render.deploy_progress import DeployProgress
from quorate.cli.command import (
    Parser,
    nearest,
    printable,
)
from quorate.cli.json_output import print_json
from quorate.deploy.codes import ALLOWABLE, HAZARDS, PROBLEMS
from quorate.deploy.findings import Finding, InvalidFiles, RefusalPolicy
from quorate.errors import EXIT_SUCCESS, Failed, QuorateError, UsageError
from quorate.suggestions import command_line

if TYPE_CHECKING:
    from quorate.deploy.deploy_stack import StackDeploy
    from quorate.deploy.outcome import DeployOutcome
    from quorate.deploy.plan.preview import DeployPreview
    from quorate.deploy.read.files import ComposeFiles
    from quorate.deploy.revisions.store import Revision

DESCRIPTION = """\
Deploy Compose files as a Docker stack and wait until all services converge.
First reports anything that the engine would reject, tasks that cannot be
scheduled, and services that a zone outage would stop. Refuses to lose data,
change a value or drop a protection without --allow. Runs migrations before
the services that depend on them, and fills secrets from AWS."""
EXAMPLES = """\
quorate cluster deploy shop shop.yaml --check
quorate cluster deploy shop shop.yaml prod.yaml --env-file prod.env

# Deploy after editing the file of a config or secret
quorate cluster deploy shop shop.yaml --content-names

# Run a migration again, for example after importing a dump
quorate cluster deploy shop shop.yaml --rerun migrate

# List the stored revisions and roll back to one
quorate cluster deploy shop --revisions
quorate cluster deploy shop --revision 3"""
NOTES = """\
Requires the Docker CLI, the OpenSSH client and the AWS session-manager-plugin.

exit codes: 0 all services converged; 1 refused or failed; 2 usage error or
invalid Compose file; 3 no response from AWS or the swarm"""


def parser() -> Parser:
    parser = common.new_parser("deploy", deploy, DESCRIPTION, EXAMPLES, NOTES)
    parser.add_argument("stack", metavar="STACK", help="Docker stack name, the prefix of its service names")
    files = parser.add_argument(
        "files", nargs="+", metavar="FILE", help="Compose file; later files override earlier ones"
    )
    files.required = False  # With nargs="*", argparse would not accept a file after an option.
    parser.add_argument("--revision", type=int, metavar="N", help="Deploy a stored revision")
    parser.add_argument(
        "--revisions", action="store_true", help="List the stored revisions and their changes"
    )
    common.add_check(parser)
    parser.add_argument("--prune", action="store_true", help="Remove services that are no longer defined")
    parser.add_argument("--force", action="store_true", help="Deploy even if tasks cannot be scheduled")
    parser.add_argument("--strict", action="store_true", help="Also refuse warnings")
    add_allow(parser)
    add_delete_volumes(parser)
    parser.add_argument(
        "--with-registry-auth", action="store_true", help="Send your `docker login` credentials to the nodes"
    )
    parser.add_argument(
        "--env-file",
        action="append",
        metavar="FILE",
        help="Read variables for the Compose files (repeatable)",
    )
    parser.add_argument(
        "--content-names", action="store_true", help="Rename configs and secrets when their content changes"
    )
    parser.add_argument(
        "--rerun", action="append", metavar="SERVICE", help="Run a completed migration again (repeatable)"
    )
    common.add_timeout(parser, "Time to wait for the services to converge")
    return parser


def add_allow(parser: Parser) -> None:
    allow = parser.add_argument(
        "--allow", action="append", type=_hazard, metavar="CODE", help="Accept a reported hazard (repeatable)"
    )
    vars(allow)["suggestions"] = sorted(HAZARDS)


def _hazard(code: str) -> str:
    if code in PROBLEMS:
        raise UsageError(f"invalid --allow {code}: it cannot run or would delete data. Follow its remedy")
    if code not in ALLOWABLE:
        raise UsageError(
            f"invalid --allow {code!r:.80}{nearest(code, HAZARDS)}: expected the code of a hazard, "
            "which --check prints in brackets"
        )
    return code


def add_delete_volumes(parser: Parser) -> None:
    parser.add_argument(
        "--delete-volumes",
        nargs="*",
        action="extend",
        metavar="NAME",
        help="Permanently delete the anonymous volumes of the stopped tasks: those named as SERVICE:/PATH, "
        "or all of them if you give no name",
    )


def volumes_to_delete(arguments: argparse.Namespace) -> Sequence[str]:
    """Return the patterns of --delete-volumes."""
    for name in arguments.delete_volumes or ():
        if ":" not in name and "*" not in name:
            raise UsageError(
                f"invalid --delete-volumes {name!r:.80}: expected SERVICE:/PATH. Put files before the option"
            )
    return ["*"] if arguments.delete_volumes == [] else arguments.delete_volumes or ()


def run(argv: Sequence[str]) -> int:
    return deploy(parser().parse_args(argv))


def deploy(arguments: argparse.Namespace) -> int:
    from quorate.deploy.read.compose import check_files, check_stack_name

    check_stack_name(arguments.stack)
    if [bool(arguments.files), arguments.revision is not None, arguments.revisions].count(True) != 1:
        raise UsageError(
            "pass exactly one of FILE, --revision N and --revisions, for example: "
            "quorate cluster deploy shop shop.yaml"
        )
    if not arguments.files and (arguments.env_file or arguments.content_names):
        raise UsageError("--env-file and --content-names apply only to Compose files, not to revisions")
    if arguments.rerun and not arguments.files:
        raise UsageError("--rerun requires Compose files, because a rollback runs no migration")
    delete_volumes = volumes_to_delete(arguments)
    check_files(arguments.files or ())  # before the slow imports
    files = _read_files(arguments) if arguments.files else None

    from quorate.cli.cluster.deploy_mask import DeployMask
    from quorate.client.access.leader_calls import LeaderCalls
    from quorate.client.access.leader_engine import leader_engine
    from quorate.client.node_names import NodeNames
    from quorate.cluster.status.probe_output import ProbeOutput
    from quorate.deploy.deploy_stack import StackDeploy
    from quorate.deploy.outcome import DeployOutcome
    from quorate.deploy.read.cluster import cluster_readers
    from quorate.deploy.read.ecr_access import EcrAccess
    from quorate.deploy.read.origin import read_origin
    from quorate.deploy.revisions.store import Origin, read_revisions
    from quorate.swarm.retry import Deadline

    table = common.open_table(arguments)
    names = NodeNames(table)
    leader = LeaderCalls(lambda: leader_engine(table), lambda text: output.print_event(table.cluster, text))
    with closing(leader), names.in_errors():
        if arguments.revisions:
            _show_revisions(leader.ask(lambda engine: read_revisions(engine, arguments.stack)), arguments)
        else:
            deadline = Deadline(arguments.timeout)
            outcome = DeployOutcome()
            registry = EcrAccess(table, leader, output.print_event)
            _execute(
                StackDeploy(
                    leader,
                    arguments.stack,
                    files or arguments.revision,
                    arguments.prune,
                    deadline,
                    DeployProgress(outcome).say,
                    outcome,
                    readers=replace(cluster_readers(table, leader), registry=registry),
                    mask=DeployMask(outcome, files),
                    rerun=arguments.rerun or (),
                    delete_volumes=delete_volumes,
                    origin=Origin() if arguments.check else read_origin(table, arguments.files or ()),
                ),
                arguments,
                ProbeOutput(table).describe,
                names,
            )
    return EXIT_SUCCESS


def _read_files(arguments: argparse.Namespace) -> ComposeFiles:
    from quorate.client.access.leader_engine import require_docker
    from quorate.deploy.read.files import read_files

    require_docker()
    try:
        files = read_files(arguments.stack, arguments.files, arguments.env_file or ())
    except InvalidFiles as error:
        _report([], with_password_advice(error.findings), arguments, str, UsageError)
        raise
    return replace(
        files, with_registry_auth=arguments.with_registry_auth, content_names=arguments.content_names
    )


def _execute(
    job: StackDeploy,
    arguments: argparse.Namespace,
    probe: Callable[..., str],
    names: Callable[[str], str],
) -> None:
    """Check or deploy, and print the outcome and the rollback command even if the deployment fails."""
    from quorate.deploy.follow.convergence import with_probe_output
    from quorate.deploy.outcome import require_converged

    outcome = job.outcome
    error = None
    try:
        if arguments.check:
            job.check()
            assert outcome.preview is not None
            _approve(outcome.preview, arguments, names)
        else:
            job.run(lambda preview: _approve(preview, arguments, names))
            outcome.services = with_probe_output(outcome.services, partial(probe, mask=job.mask))
            _print(list(finding_lines(outcome.findings, RefusalPolicy())), arguments, names)
            print_logs(outcome)
            require_converged(outcome, arguments.timeout, _where_to_look)
            _require_restored_images(outcome, arguments)
    except QuorateError as raised:
        error = raised
    except KeyboardInterrupt:
        back = _undo_command(outcome, arguments)
        continues = "Swarm continues the submitted updates. Run the same command again to finish"
        left = f"Not updated: {', '.join(outcome.not_updated)}. " if outcome.not_updated else ""
        left += continues + (f". To roll back: {back}" if back else "")
        raise KeyboardInterrupt(left if outcome.written else "No service was changed") from None
    back = _undo_command(outcome, arguments)
    if arguments.json:
        print_json(outcome_document(arguments.stack, outcome, back, error))
    else:
        if error is None and not arguments.check:
            print(f"{arguments.stack}: all services have converged (revision {outcome.revision})")
        if back:
            print(f"To roll back: {back}", flush=True)
    if error is not None:
        raise error


def _require_restored_images(outcome: DeployOutcome, arguments: argparse.Namespace) -> None:
    """A rollback is not refused for an image that it cannot restore, but it is no success either."""
    if arguments.files or "image-digest-kept" in (arguments.allow or ()):
        return
    assert outcome.preview is not None
    for finding in outcome.preview.findings:
        if finding.code == "image-digest-kept":
            raise Failed(f"the settings of {arguments.stack} are rolled back, but {finding.message}")


def _approve(preview: DeployPreview, arguments: argparse.Namespace, names: Callable[[str], str]) -> None:
    """Print the preview, with hostnames from `names`. Raises Failed if a finding is refused."""
    is_running = any(change.action != "create" for change in preview.changes)
    findings = with_password_advice(preview.findings) if is_running else preview.findings
    lines = preview_lines(preview, rollback=not arguments.files, joins_unchanged=True)
    _report(lines, findings, arguments, names, Failed)
    _print(schedule_lines(preview), arguments, names)


def _report(
    lines: Sequence[str],
    findings: Sequence[Finding],
    arguments: argparse.Namespace,
    names: Callable[[str], str],
    refusal: type[QuorateError],
) -> None:
    """Print the lines and the findings. Raises `refusal` if any of those is refused."""
    policy = RefusalPolicy(
        # A revision was accepted when it was deployed, and a rollback must not wait for consent.
        hazards=bool(arguments.files),
        strict=arguments.strict,
        force=arguments.force,
        allowed=frozenset(arguments.allow or ()),
    )
    refused = [finding for finding in findings if policy.refuses(finding)]
    # The error repeats the first of them, so a single one is not listed.
    listed = [finding for finding in findings if [finding] != refused]
    _print([*lines, *finding_lines(listed, policy)], arguments, names)
    if refused:
        raise refusal(refusal_text(arguments.stack, refused))


def _print(lines: Sequence[str], arguments: argparse.Namespace, names: Callable[[str], str]) -> None:
    for line in lines:
        print(printable(names(line)), file=sys.stderr if arguments.json else sys.stdout, flush=True)


def _where_to_look(service: str, is_migration: bool) -> str:
    tasks = command_line("cluster docker -- service ps --no-trunc", service)
    logs = command_line("cluster logs", service)
    return f"See `{logs}`" if is_migration else f"See `{tasks}` and `{logs}`"


def _undo_command(outcome: DeployOutcome, arguments: argparse.Namespace) -> str | None:
    """Return the command that rolls this deployment back, or None if there is none."""
    if not outcome.written:
        return None
    if outcome.former is not None:
        revision = ["--revision", str(outcome.former.number), *(["--prune"] if outcome.added else [])]
        return command_line("cluster deploy", arguments.stack, *revision)
    if outcome.new_stack and not outcome.is_migrating:  # Unlike a rollback, this would not wait for it.
        return command_line("cluster docker -- stack rm", arguments.stack)
    return None


def _show_revisions(revisions: list[Revision], arguments: argparse.Namespace) -> None:
    from quorate.cli.cluster.render.revisions import revision_documents, revision_lines

    if arguments.json:
        print(json.dumps(revision_documents(revisions)))
    elif revisions:
        _print(list(revision_lines(revisions)), arguments, str)
    else:
        print(f"{arguments.stack} has no revisions: each deployment stores one")
