"""Parse the arguments, state the cost, run the steps and always clean up."""

from __future__ import annotations

import argparse
import json
import os
import re
import secrets
import shlex
import shutil
import signal
import sys
from collections.abc import Sequence
from pathlib import Path

from botocore.exceptions import BotoCoreError, ClientError

from quorate.domains import DOMAIN, MAX_CERTIFICATE_DOMAIN, canonical_name
from quorate_acceptance import lab
from quorate_acceptance.cleanup import DESTROY, clean_up
from quorate_acceptance.leftovers import find_leftovers
from quorate_acceptance.public_report import public_report
from quorate_acceptance.run import Run, StepFailed, report
from quorate_acceptance.site_project import write_repository
from quorate_acceptance.steps import init_command, run_steps

DESCRIPTION = """\
Create a cluster with Quorate's public commands, test it, remove it, and list
anything that is left. On AWS this costs money; the estimate comes first.
The final report has no account IDs, names or addresses, so you can post it."""
EPILOG = """\
examples:
  scripts/acceptance --account 123456789012 --region eu-central-1 --check
  scripts/acceptance --account 123456789012 --region eu-central-1
  scripts/acceptance --account 123456789012 --domain example.com
  scripts/acceptance --lab --domain example.com
  scripts/acceptance --lab --size production
  scripts/acceptance --cleanup ~/.local/state/quorate/accept-1a2b3c4d

exit codes: 0 passed and nothing is left; 1 refused, failed or resources are
left; 2 usage error; 130 interrupted"""
HOURS_PER_MONTH = 730
INTERRUPTED = 130
_MAX_DOMAIN = MAX_CERTIFICATE_DOMAIN - len("*.accept-01234567.")


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        "scripts/acceptance", None, DESCRIPTION, EPILOG, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    where = parser.add_mutually_exclusive_group(required=True)
    where.add_argument("--account", metavar="ID", help="The AWS account that your credentials must belong to")
    where.add_argument("--lab", action="store_true", help="Use a simulated AWS on this machine (needs root)")
    where.add_argument("--cleanup", type=Path, metavar="DIR", help="Remove the resources of a killed run")
    add = parser.add_argument
    add("--region", default=os.environ.get("AWS_REGION"), help="AWS region (default: AWS_REGION)")
    add("--size", choices=("trial", "production"), default="trial", help="production adds a drill")
    add("--domain", type=_domain, help="Test an application on a subdomain of this Route 53 domain")
    add("--engine", choices=("debian", "docker"), default="debian", help="Source of Docker Engine on AWS")
    add("--directory", type=Path, metavar="DIR", help="A new directory for the state, logs and reports")
    add("--check", action="store_true", help="Only print the cost")
    add("--yes", action="store_true", help="Do not ask for confirmation")
    return parser


def _domain(text: str) -> str:
    name = canonical_name(text)
    if len(name) > _MAX_DOMAIN or "*" in name or not DOMAIN.fullmatch(name):
        raise argparse.ArgumentTypeError(
            f"invalid domain {text!r:.80}: expected a name such as example.com, of up to {_MAX_DOMAIN} "
            "characters, so that its subdomain fits in a certificate"
        )
    return name


def main(argv: Sequence[str]) -> int:
    parser = _parser()
    arguments = parser.parse_args(argv)
    if arguments.account is not None and not re.fullmatch(r"[0-9]{12}", arguments.account):
        parser.error(f"invalid --account {arguments.account!r:.40}: expected 12 digits")
    if arguments.account and not arguments.region:
        parser.error("--account requires --region or AWS_REGION")
    if arguments.cleanup and arguments.check:
        parser.error("--check cannot be combined with --cleanup")
    if arguments.domain and arguments.size != "trial":
        parser.error("--domain tests one node. Test --size production in a separate run")
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    try:
        return _resume_cleanup(arguments.cleanup.resolve()) if arguments.cleanup else _test(arguments)
    except (StepFailed, OSError) as error:
        print(f"scripts/acceptance: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        report("interrupted")
        return INTERRUPTED


def _test(arguments: argparse.Namespace) -> int:
    name = f"accept-{secrets.token_hex(4)}"
    directory = (arguments.directory or Path.home() / ".local/state/quorate" / name).resolve()
    run = Run(
        directory,
        name,
        arguments.account,
        arguments.region if arguments.account else "us-east-1",
        arguments.size,
        domain=arguments.domain or "",
        engine=arguments.engine,
    )
    _require_account(run)
    if directory.exists():
        raise StepFailed(f"{directory} exists. Pass a new --directory")
    directory.mkdir(parents=True)
    started = False
    try:
        if run.domain:
            write_repository(run)
        _print_cost(run)
        started = not arguments.check and (arguments.yes or not run.account or _confirm(run))
    finally:
        if not started:
            shutil.rmtree(directory)
    if not started:
        return 0
    code = 1
    try:
        if not run.account:
            with run.step("quorate lab start"):
                lab.start(run)
        run_steps(run, arguments.engine)
        code = 0
    except StepFailed as error:
        report(f"failed: {error}")
    except KeyboardInterrupt:
        code = INTERRUPTED
    finally:
        clean = _finish(run, {0: "passed", 1: "failed", INTERRUPTED: "interrupted"}[code])
    return code or int(not clean)


def _resume_cleanup(directory: Path) -> int:
    run = Run.load(directory)
    with run.command_lock():  # A surviving `pulumi up` or image build would create more.
        run = Run.load(directory)
    _require_account(run)
    if not run.account:
        lab.connect(run)
    return int(not _finish(run))


def _require_account(run: Run) -> None:
    if not run.account:
        return
    try:
        actual = run.client("sts").get_caller_identity()["Account"]
    except (BotoCoreError, ClientError) as error:
        raise StepFailed(f"cannot identify your AWS account: {error}") from None
    if actual != run.account:
        raise StepFailed(f"your credentials are for account {actual}, not {run.account}. Set AWS_PROFILE")


def _print_cost(run: Run) -> None:
    if run.account:
        cost = json.loads(run.execute(*init_command(run), "--check", "--json", cwd=run.directory))["cost"]
        extra = "the image build, data transfer" + (
            ", a load balancer, a database" if run.size == "production" else ""
        )
        report(f"This creates a {run.size} cluster in account {run.account}, region {run.region}.")
        bound = "less than" if run.domain else "about"  # With a domain, `init` prices three nodes.
        if run.domain:
            report(f"It has RDS and EFS, and serves a public test application at {run.url}.")
        report(f"It costs {bound} USD {cost['monthly'] / HOURS_PER_MONTH:.2f} an hour, plus {extra} and tax.")
    else:
        report(f"This creates a {run.size} cluster in the lab. It costs nothing.")
    report(f"If this script is killed, run: {_cleanup_command(run)}")


def _confirm(run: Run) -> bool:
    if not sys.stdin.isatty():
        raise StepFailed("there is no terminal to confirm on. Pass --yes")
    report("Type the account ID to continue:")
    if sys.stdin.readline().strip() != run.account:
        raise StepFailed("not confirmed. Nothing was created")
    return True


def _finish(run: Run, outcome: str = "cleanup only") -> bool:
    """Clean up and print the report. Return whether the removal has succeeded."""
    connected = bool(run.account) or "QUORATE_LAB_NONCE" in run.environment
    report(f"cleaning up; if you interrupt this, run: {_cleanup_command(run)}")
    if connected:
        clean_up(run)
    left = find_leftovers(run) if connected else []
    if not run.account and (run.directory / "lab").exists():
        lab.command(run, "down")
    report(f"\nLogs, which identify your account: {run.directory}")
    for line in left:
        report(f"left: {line}")
    if left:
        report(f"To retry the removal, run: {_cleanup_command(run)}")
    is_removed = not left and run.status_of(DESTROY) != "failed"
    if outcome == "passed" and not is_removed:
        outcome = "failed"
    text = public_report(run, outcome, left)
    report(f"\nYou can post this report, which is also in report.txt there:\n\n{text}")
    (run.directory / "report.txt").write_text(f"{text}\n")
    return is_removed


def _cleanup_command(run: Run) -> str:
    return shlex.join(["scripts/acceptance", "--cleanup", str(run.directory)])


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
