"""Compare the load balancers with the plan, and connect to each of their addresses."""

from __future__ import annotations

import json
import secrets
import shlex
import subprocess
import sys
from collections.abc import Sequence
from dataclasses import replace

from quorate.client.follow_request import forecast, now
from quorate.client.request_table import RequestTable
from quorate.cluster.ingress.compare import IngressGap, find_gaps
from quorate.cluster.ingress.expiry import EXPIRED, UNKNOWN, certificate_problems
from quorate.cluster.ingress.load_balancers import AwsIngress, read_balancers
from quorate.cluster.verify.probe_image import PROBE_SOURCE
from quorate.cluster.verify.probe_nodes import read_outcomes
from quorate.cluster.verify.results import CheckResult, Status, failed, passed, skipped
from quorate.contract.listeners import PlannedListener
from quorate.contract.published_ports import SwarmIngress
from quorate.contract.requests import PORTS, Request
from quorate.errors import Unknown
from quorate.plurals import counted
from quorate.suggestions import suggest

_STARTUP_SECONDS = 60.0


def check_ingress(table: RequestTable, via: Sequence[str], timeout: float, *, simulated: bool) -> CheckResult:
    """Connect from this machine, or through the command `via`. Only that can reach a `simulated` AWS."""
    result = _check_paths(table, via, timeout, simulated=simulated)
    if result.status is Status.FAILED or not (problems := certificate_problems(table)):
        return result
    found = "; ".join(problem.message for problem in problems)
    for code, status in ((EXPIRED, Status.FAILED), (UNKNOWN, Status.UNKNOWN)):
        if any(problem.code == code for problem in problems):
            return CheckResult("ingress", status, found, code)
    return replace(result, message=f"{result.message}. Warning: {found}")


def _check_paths(table: RequestTable, via: Sequence[str], timeout: float, *, simulated: bool) -> CheckResult:
    response = forecast(table, Request(secrets.token_hex(8), PORTS, at=now()))
    if (swarm := response.ingress) is None:
        raise Unknown(f"the steward did not report the published ports: {response.refused}")
    aws = read_balancers(table.session, swarm.listeners)
    if gaps := listener_gaps(swarm, aws):
        more = f" (and {len(gaps) - 1} more)" if len(gaps) > 1 else ""
        message = f"{gaps[0].about}: {gaps[0].text}{more}"
        return failed(
            "ingress", f"{gaps[0].part}-gap", message, f"Run {suggest('cluster ingress')} for details"
        )
    if not (served := _served(swarm)):
        return skipped("ingress", "no-service", "the listeners exist, but no service publishes their ports")
    listeners = [listener for listener in served if listener.protocol != "udp"]
    if not via:
        listeners = [listener for listener in listeners if "0.0.0.0/0" in listener.sources and not simulated]
    if not listeners:
        reason = "the configuration is correct, but no TCP listener is open to this machine. Use --via"
        return skipped("ingress", "not-connected", reason)
    tests = [
        ("connect-to-all", aws.balancers[listener.balancer].dns_name, listener.port) for listener in listeners
    ]
    for listener, (error, detail) in zip(listeners, _run_tests(tests, via, timeout), strict=True):
        if error:
            fix = "Check the network ACLs and routes of the load balancer's subnets, and your own firewall"
            message = f"cannot connect to listener {listener.name} ({detail})"
            return failed("ingress", "unreachable", message, fix)
    return passed("ingress", f"connected to {len(listeners)} of {counted(len(swarm.listeners), 'listener')}")


def listener_gaps(swarm: SwarmIngress, aws: AwsIngress) -> list[IngressGap]:
    """Return the gaps, except those that only mean that a port or listener is not in use."""
    idle = {f"listener {listener.name}" for listener in set(swarm.listeners) - set(_served(swarm))}
    gaps = find_gaps(swarm, aws, ignored={port.port for port in swarm.published})
    return [gap for gap in gaps if gap.about not in idle or gap.part in {"listener", "rule"}]


def _served(swarm: SwarmIngress) -> list[PlannedListener]:
    return [
        listener for listener in swarm.listeners if any(port.serves(listener) for port in swarm.published)
    ]


def _run_tests(
    tests: Sequence[Sequence[object]], via: Sequence[str], timeout: float
) -> list[tuple[str, str]]:
    # The arguments are part of the script, because `via` may pass its command through a shell.
    arguments = ["test", str(timeout), json.dumps(tests)]
    script = f"import sys; sys.argv[1:] = {arguments!r}\n"
    script += f"exec({PROBE_SOURCE!r})\n"
    python = "python3" if via else sys.executable
    argv = [*via, python, "-I", "-"]
    try:
        done = subprocess.run(
            argv,
            input=script.encode(),
            capture_output=True,
            timeout=2 * timeout + _STARTUP_SECONDS,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise Unknown(f"cannot run `{shlex.join(argv)}`: {error}") from error
    output = done.stderr if done.returncode else done.stdout
    return read_outcomes(output, len(tests), f"`{shlex.join(argv)}`")
