"""Run the checks that need the nodes: log in, start probes, test, and remove everything again."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Sequence
from concurrent.futures import Future, wait
from contextlib import ExitStack
from dataclasses import dataclass, replace
from functools import cached_property, partial

from botocore.config import Config

from quorate.client.access.ecr_login import ecr_login
from quorate.client.aws.errors import is_denied
from quorate.client.background import for_each, in_background
from quorate.client.request_table import RequestTable, is_simulated
from quorate.cluster.verify.aws_checks import check_logs, ships_logs
from quorate.cluster.verify.database_check import check_databases
from quorate.cluster.verify.efs_check import NOT_WRITTEN, check_efs, nfs_options
from quorate.cluster.verify.leftovers import find_leftovers, remove_leftovers
from quorate.cluster.verify.network_checks import AwsEndpoints, ProbeTest, evaluate, plan_tests
from quorate.cluster.verify.probe_nodes import NFS, NodeLogin, NodeLogins, SwarmNode, choose_nodes
from quorate.cluster.verify.probes import SLOW_FACTOR, Probe, ProbeRun, RunRecord, used_ports
from quorate.cluster.verify.registry_check import check_registry, choose_image, exact_reference
from quorate.cluster.verify.results import (
    CHECKS,
    CLEANUP,
    NETWORK_CHECKS,
    NODE_CHECKS,
    CheckResult,
    NodeProblem,
    Status,
    failed,
    passed,
    result_of_error,
    run_check,
    skipped,
)
from quorate.cluster.verify.volume_check import check_volume, volume_client
from quorate.contract.plan import Plan
from quorate.errors import QuorateError, Unknown
from quorate.plurals import counted
from quorate.suggestions import suggest
from quorate.swarm.state.services import Raw

_Outcome = tuple[ProbeTest, tuple[str, str]]
_STANDARD_ENDPOINTS = Config(  # type: ignore[call-arg]
    use_fips_endpoint=False, use_dualstack_endpoint=False, ignore_configured_endpoint_urls=True
)


@dataclass(frozen=True)
class VerifyOptions:
    """The options of a run.

    `timeout` is how long a check waits for success. `via` is the command that connects to listeners.
    """

    checks: frozenset[str] = frozenset(CHECKS)
    timeout: float = 60.0
    image: str = ""
    via: Sequence[str] = ()


def aws_endpoints(table: RequestTable, simulated_endpoint: str) -> AwsEndpoints:
    """Return the endpoints that a node's tasks use, given the simulated one that the node names, if any."""
    region = str(table.session.region_name)
    if simulated_endpoint or is_simulated(table):
        return AwsEndpoints(region, simulated_endpoint, simulated_endpoint)
    ec2 = str(table.session.client("ec2", config=_STANDARD_ENDPOINTS).meta.endpoint_url)
    # Nodes can reach EC2 even with `egress: endpoints`. STS has the same domain in every partition.
    return AwsEndpoints(region, ec2, ec2.replace("//ec2.", "//sts."))


class NodeChecks:
    """A single run of the checks that need the nodes. `probed` has the nodes with the probe image."""

    def __init__(
        self, table: RequestTable, plan: Plan, options: VerifyOptions, progress: Callable[[str], None]
    ) -> None:
        self.probed: list[NodeLogin] = []
        self._table = table
        self._plan = plan
        self._options = options
        self._progress = progress
        self._slow_seconds = SLOW_FACTOR * options.timeout
        self._stack = ExitStack()
        self._results: dict[str, CheckResult] = {}
        self._pending: dict[str, Future[CheckResult]] = {}
        self._record: RunRecord | None = None
        self._probes: list[Probe] = []
        self._is_displaced = False

    @cached_property
    def _logins(self) -> NodeLogins:
        return NodeLogins(self._table, self._stack, self._options.timeout)

    def clean_up(self) -> CheckResult:
        with self._stack:
            return self._cleanup_result(self._remove_earlier_runs)

    def run(self, checks: Collection[str]) -> list[CheckResult]:
        """Return a result for each of these checks that needs the nodes, and one for the cleanup."""
        with self._stack:
            self._results["probes"] = run_check("probes", partial(self._run, checks))
        if self._is_displaced:
            error = Unknown(f"another {suggest('cluster verify')} has removed this run's probes")
            self._results = {"probes": result_of_error("probes", error), CLEANUP: self._results[CLEANUP]}
            self._pending.clear()
        results = self._results | {name: future.result() for name, future in self._pending.items()}
        return [
            results.get(name) or skipped(name, "no-probes", "no probe is running")
            for name in (*NODE_CHECKS, CLEANUP)
            if name in checks or name in results
        ]

    def _run(self, checks: Collection[str]) -> CheckResult:
        nodes = choose_nodes(self._logins.nodes)
        for node in nodes:
            if node.ready:
                self._logins.open(node)
        earlier = self._cleanup_result(self._remove_earlier_runs)
        run = ProbeRun(self._logins.leader, self._options.timeout)
        try:
            result = self._probe(run, nodes, checks)
            # The logs are not awaited, because an engine sends a container's last lines when it stops.
            wait([future for name, future in self._pending.items() if name != "logs"])
        finally:
            run.close()
            own = self._cleanup_result(partial(self._remove_run, run))
            only_earlier_failed = own.status is Status.OK and earlier.status is not Status.OK
            self._results[CLEANUP] = earlier if only_earlier_failed else own
        return result

    def _probe(self, run: ProbeRun, nodes: Sequence[SwarmNode], checks: Collection[str]) -> CheckResult:
        if not nodes:
            fix = (
                f"Add a worker with {suggest('cluster scale')}, or undrain one. See "
                f"{suggest('cluster nodes')}"
            )
            return failed("probes", "no-nodes", "no node can run tasks", fix)
        self._progress(f"starting probes on {counted(len(nodes), 'node')}")
        services = self._logins.leader.listed("service", status=True)
        logins, problems = self._log_in(nodes)
        if logins:
            self._prepare_nodes(run, logins, services, checks)
            ports = used_ports(services)
            for listener in self._plan.listeners:
                ports.update((listener.target, listener.health_port))
            self._probes, unstarted = run.start_probes(logins, checks, self._plan.service_roles, ports)
            problems += unstarted
        if self._probes:
            problems += self._test(run, checks)
        if problems:
            fix = f"Check these nodes with {suggest('cluster nodes')}, and replace any that does not recover"
            return failed("probes", "not-running", "a probe did not run", fix, problems)
        zones = counted(len({node.zone for node in nodes}), "zone")
        return passed("probes", f"ran on {counted(len(nodes), 'node')} in {zones}")

    def _log_in(self, nodes: Sequence[SwarmNode]) -> tuple[list[NodeLogin], list[NodeProblem]]:
        logins = []
        problems = [
            NodeProblem(node.name, "node-down", "it is not ready") for node in nodes if not node.ready
        ]
        for node in nodes:
            if not node.ready:
                continue
            try:
                logins.append(self._logins.open(node).result())
            except QuorateError as error:
                if is_denied(error):
                    raise
                problems.append(NodeProblem(node.name, "no-login", str(error)))
        return logins, problems

    def _prepare_nodes(
        self, run: ProbeRun, logins: list[NodeLogin], services: Sequence[Raw], checks: Collection[str]
    ) -> None:
        """Record the run, load the probe image, and start the checks that need no running probe."""
        plan = self._plan
        seconds = self._slow_seconds
        image = self._options.image or choose_image(services, plan.ecr_registry)
        image = exact_reference(image) if image and "registry" in checks else ""

        def lacks_image(login: NodeLogin) -> bool:
            return bool(image) and login.engine.inspect("image", image) is None

        lacking = for_each(lacks_image, logins)
        mounting = [login for login in logins if NFS in login.features and "efs" in checks]
        record = RunRecord(
            run.id,
            nodes=tuple(login.node.id for login in logins),
            image=image,
            pulled_on=tuple(login.node.id for login, lacks in zip(logins, lacking, strict=True) if lacks),
            file_writer=mounting[0].node.id if mounting else "",
            volume="volume" in checks,
        )
        run.record(record)
        self._record = record
        for_each(run.load_image, logins)
        self.probed = logins
        if "registry" in checks:
            self._start("registry", partial(self._check_registry, image))
        if mounting:
            self._start(
                "efs",
                partial(check_efs, mounting, run.images, nfs_options(plan.file_system), run.id, seconds),
            )
        elif "efs" in checks:
            self._results["efs"] = skipped("efs", "no-nfs", "the nodes' kernel has no NFS client")
        if "database" in checks:
            self._start("database", partial(check_databases, self._table, logins, self._options.timeout))
        if "volume" in checks:
            nodes = [login.node for login in logins]
            self._start("volume", partial(check_volume, volume_client(self._table, seconds), run, nodes))

    def _check_registry(self, image: str) -> CheckResult:
        if not image:
            return skipped("registry", "no-image", "no running service has an image to pull. Pass --image")
        registry = self._plan.ecr_registry
        login = ""
        if registry and image.startswith(f"{registry}/"):
            try:
                endpoint = self.probed[0].aws_endpoint
                if is_simulated(self._table) and not endpoint:
                    return skipped(
                        "registry", "no-endpoint", "the nodes name no endpoint for the simulated AWS"
                    )
                region = str(self._table.session.region_name)
                login = ecr_login(self._logins.leader_tunnel, registry, region, endpoint)
            except Unknown as error:
                fix = "Check that the managers' role may call ecr:GetAuthorizationToken"
                return failed("registry", "no-login", f"the leader cannot log in to ECR: {error}", fix)
        return check_registry(
            self.probed, image, login, self._slow_seconds, is_chosen=not self._options.image
        )

    def _test(self, run: ProbeRun, checks: Collection[str]) -> list[NodeProblem]:
        """Run all probes' tests at once. Return the problems of the probes themselves."""
        began = time.monotonic()
        timeout = self._options.timeout
        logins = {login.node.id: login for login in self.probed}
        batches = []
        for probe in self._probes:
            login = logins[probe.node.id]
            tests = plan_tests(
                probe, self._probes, checks, aws_endpoints(self._table, login.aws_endpoint), timeout
            )
            batches.append((login, probe.container, [test for test in tests if not test.on_node]))
            # Without a container, tests run on the node itself.
            batches.append((login, "", [test for test in tests if test.on_node]))

        def execute(batch: tuple[NodeLogin, str, list[ProbeTest]]) -> list[_Outcome]:
            login, container, tests = batch
            if not tests:
                return []
            results = login.run_tests([test.arguments for test in tests], timeout, container)
            return list(zip(tests, results, strict=True))

        outcomes = [outcome for batch in for_each(execute, batches) for outcome in batch]
        if any(error for _, (error, _) in outcomes):
            run.require_running(self._probes)
        seconds = round(time.monotonic() - began, 1)
        for name in NETWORK_CHECKS:
            if name in checks:
                self._results[name] = replace(evaluate(name, outcomes), seconds=seconds)
        if "logs" in checks:
            shipping = [
                probe for probe in self._probes if ships_logs(self._table, logins[probe.node.id], probe)
            ]
            self._start("logs", partial(check_logs, self._table, run.name, shipping, timeout))
        own = ((test, outcome) for test, outcome in outcomes if test.check == "probes")
        return [NodeProblem(test.node, error, detail) for test, (error, detail) in own if error]

    def _start(self, name: str, check: Callable[[], CheckResult]) -> None:
        self._pending[name] = in_background(partial(run_check, name, check))

    def _remove_earlier_runs(self) -> str:
        leftovers = find_leftovers(self._logins.leader)
        if not leftovers.names:
            return "nothing was left"
        self._progress(f"removing {counted(len(leftovers.names), 'object')} of an earlier run")
        remove_leftovers(self._logins, self._plan, leftovers)
        return f"removed {counted(len(leftovers.names), 'object')}"

    def _remove_run(self, run: ProbeRun) -> str:
        leftovers = find_leftovers(run.leader, run.id)
        records = [self._record] if self._record else []
        efs = self._pending.get("efs")
        if efs and efs.done() and efs.result().code == NOT_WRITTEN:
            records = [replace(record, file_writer="") for record in records]
        names = {service["Spec"]["Name"] for service in leftovers.services}
        is_record_gone = len(leftovers.configs) < len(records)
        is_probe_gone = not run.probe_services.issubset(names)
        self._is_displaced = is_record_gone or is_probe_gone
        if records:
            self._progress("removing the probes")
        remove_leftovers(self._logins, self._plan, replace(leftovers, records=records or leftovers.records))
        return "removed everything that this run created"

    def _cleanup_result(self, remove: Callable[[], str]) -> CheckResult:
        result = run_check(CLEANUP, lambda: passed(CLEANUP, remove()))
        if result.status is Status.OK:
            return result
        first_step = result.fix.partition(", then")[0]
        return replace(result, fix=f"{first_step}. Then run {suggest('cluster verify --cleanup')}")
