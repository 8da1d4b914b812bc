"""Start, provision, inspect and stop a lab, from commands or tests.

Each lab has one directory, and its resources carry an ID derived from that path. The cloud's state is in the
daemon's memory, so a lab whose daemon has exited must start from scratch.
"""

from __future__ import annotations

import importlib
import itertools
import json
import os
import shlex
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from contextlib import nullcontext
from pathlib import Path
from typing import TYPE_CHECKING, Any

from quorate.client.docker_config import BUILD_HOST_VARIABLE
from quorate.contract.cluster_names import ClusterNames
from quorate.contract.items import CLAIM_ITEM, DISSOLVE_ITEM, ITEM_KEY
from quorate.errors import Failed, Refused
from quorate_lab import folder
from quorate_lab.aws_services import AWS_SERVICES, RARE_SERVICES
from quorate_lab.clients import CREDENTIALS, REGION, OperatorClients
from quorate_lab.daemon.client import DaemonClient
from quorate_lab.daemon.spawn import StartingDaemon, spawn
from quorate_lab.desired import DesiredCluster
from quorate_lab.engine_choice import choose_engine
from quorate_lab.hosts import namespaces, sweep
from quorate_lab.hosts.builder import builder_host
from quorate_lab.hosts.engines import install_engine, requested_engine
from quorate_lab.hosts.example_images import EXAMPLE_IMAGES, push_example_image
from quorate_lab.hosts.host import keep_logs, unit_environment
from quorate_lab.hosts.registry import push_test_image
from quorate_lab.hosts.requirements import check_machine, check_root
from quorate_lab.hosts.sweep import Remains
from quorate_lab.plugins import write_plugins
from quorate_lab.progress_listener import ProgressListener, SilentListener, step
from quorate_lab.project import STACK, owning_project, require_project
from quorate_lab.status import Status, StatusReader
from quorate_lab.switchboard import Switchboard

if TYPE_CHECKING:
    from quorate_lab.pulumi_engine import Event, ResourceChange, Run

DEFAULT_PORT = 4615
"""The AWS endpoint port in Pulumi.lab.yaml. Only a lab in its project's `.lab` directory uses it."""
BACKEND = "pulumi"
"""The subdirectory where the Pulumi CLI stores the stack's state, as set by `Lab.environment`."""

DESIRED_SECONDS = 10.0
HEALTHY_SECONDS = 180.0

SILENT = SilentListener()


class Lab(DaemonClient):
    """A Quorate cluster on this machine, with simulated AWS and a real Docker Engine per instance.

    The lab runs in a background daemon and keeps its state in one directory. It outlives this object and this
    process until `down` is called, and any process can use it through its directory. `start`, `up`, `deploy`,
    `refresh`, `destroy` and `down` lock that directory, so only one of them runs at a time.

    Methods that start, stop or contact the lab need root on Linux, and raise QuorateError otherwise. Except
    for `start`, `up` and `down`, they raise Failed if the lab is not running. A query raises Unknown if the
    daemon does not respond.
    """

    def __init__(self, directory: str | os.PathLike[str] | None = None) -> None:
        """Locate a lab, without starting or contacting it.

        Args:
            directory: The lab's state directory. Defaults to `.lab` in the current project, which is the
                nearest directory with a Pulumi.lab.yaml.

        Raises:
            UsageError: No directory was given, and there is no current project.
        """
        super().__init__(directory)
        self._status_reader = StatusReader(self.names.hosts)
        self._clients: OperatorClients | None = None

    # Lifecycle

    def start(self, progress: ProgressListener = SILENT) -> None:
        """Start the simulated cloud without creating any resources. Does nothing if it is running.

        If the previous daemon has crashed, its hosts and state are removed first.

        Args:
            progress: Receives progress updates.

        Raises:
            QuorateError: A required program is not installed.
            UsageError: QUORATE_LAB_ENGINE names an unsupported Docker Engine version.
            Refused: The directory has other contents, or another operation holds the lock.
            Failed: The engine could not be downloaded, or the daemon did not start.
        """
        check_machine()
        folder.claim(self.directory)
        with folder.exclusive(self.directory, "start"):
            self._start(progress)

    def deploy(
        self, config: Mapping[str, str] | None = None, progress: ProgressListener = SILENT
    ) -> dict[str, Any]:
        """Run the project's Pulumi program against the lab, like `pulumi up`.

        The program runs in this process. This does not wait for the cluster to form; use `wait_healthy`.

        Args:
            config: Overrides of Pulumi.lab.yaml for this call only, such as `{"quorate:managers": "3"}`.
                Values are strings, with lists and objects as JSON.
            progress: Receives progress updates.

        Returns:
            The stack's outputs, with secrets masked.

        Raises:
            UsageError: There is no project, or its Pulumi files or resource inputs are invalid.
            Refused: Another operation holds the lock, or the Pulumi CLI provisioned this stack.
            Failed: The program or a resource operation failed. Call `deploy` again to resume.
            Unknown: An AWS call got no response, so its outcome is unknown.
        """
        self.require_daemon()
        with folder.exclusive(self.directory, "deploy"):
            return self._deploy(config, progress)

    def preview(
        self,
        config: Mapping[str, str] | None = None,
        progress: ProgressListener = SILENT,
        *,
        destroy: bool = False,
        refresh: bool = False,
    ) -> list[ResourceChange]:
        """Return the changes that `deploy` would make, without making them.

        Args:
            config: Overrides of Pulumi.lab.yaml, as for `deploy`.
            progress: Receives progress updates.
            destroy: Return the changes of `destroy` instead.
            refresh: Compare with the simulated cloud, as after `refresh`. The state is not changed.

        Returns:
            One entry per resource. Unchanged resources have the action `same`.

        Raises:
            UsageError: There is no project, or its Pulumi files or resource inputs are invalid.
            Refused: A protected resource would be deleted, or the Pulumi CLI provisioned this stack.
            Failed: The program failed.
        """
        return self._run(config, progress).preview(destroy=destroy, refresh=refresh)

    def refresh(self, config: Mapping[str, str] | None = None) -> list[ResourceChange]:
        """Update the stack's state from the simulated cloud, like `pulumi refresh`.

        Args:
            config: Overrides of Pulumi.lab.yaml, as for `deploy`.

        Returns:
            The drift: a `delete` for each missing resource, and an `update` for each changed one.

        Raises:
            Refused: Another operation holds the lock, or the Pulumi CLI provisioned this stack.
            Failed: A resource could not be read.
        """
        self.require_daemon()
        with folder.exclusive(self.directory, "refresh"):
            return self._run(config).refresh()

    def destroy(self, progress: ProgressListener = SILENT) -> None:
        """Delete all of the stack's resources, like `pulumi destroy`. The simulated cloud keeps running.

        Args:
            progress: Receives progress updates.

        Raises:
            Refused: A resource is protected, another operation holds the lock, or the Pulumi CLI provisioned
                this stack.
            Failed: A resource could not be deleted. Call `destroy` again to resume.
        """
        self.require_daemon()
        with folder.exclusive(self.directory, "destroy"), step(progress, "destroy"):
            self._request_dissolve()
            run = self._run(None, progress)
            run.destroy()
            progress.tell(_summary(run.changes))

    def _request_dissolve(self) -> None:
        """Ask the steward to dissolve a cluster without pools, as the documented destroy commands do."""
        desired = self.desired()
        if desired is None or desired.plan.pools:
            return
        table = ClusterNames(desired.plan.cluster).table
        dynamodb = self.aws.client("dynamodb")
        key = {ITEM_KEY: {"S": CLAIM_ITEM}}
        claim = dynamodb.get_item(TableName=table, Key=key, ConsistentRead=True).get("Item", {})
        if "cluster_id" in claim:
            item = {ITEM_KEY: {"S": DISSOLVE_ITEM}, "cluster_id": claim["cluster_id"]}
            dynamodb.put_item(TableName=table, Item=item)

    def up(
        self,
        config: Mapping[str, str] | None = None,
        progress: ProgressListener = SILENT,
        patience: float = HEALTHY_SECONDS,
    ) -> Status:
        """Start the lab, deploy the project and wait for a healthy cluster.

        This combines `start`, `deploy` and `wait_healthy`. Call it again to apply a changed configuration, or
        to resume after an interruption.

        Args:
            config: Overrides of Pulumi.lab.yaml, as for `deploy`.
            progress: Receives progress updates.
            patience: Seconds to wait for a healthy cluster after the deployment.

        Returns:
            The status of the healthy cluster.

        Raises:
            QuorateError: Any error that `start` or `deploy` raises.
            Failed: The cluster did not become healthy in time. The lab keeps running.
        """
        require_project(self.project)
        check_machine()
        folder.claim(self.directory)
        with folder.exclusive(self.directory, "up"):
            self._start(progress, meanwhile=_load_program)
            self._deploy(config, progress)
            return self.wait_healthy(patience, progress)

    def down(self) -> Remains:
        """Stop the lab, and delete its hosts, their data and the stack's state.

        Works in any state, including after a crash. The logs are kept in the directory's `log` folder.

        Returns:
            The processes, namespaces, mounts and control groups that were removed. The result is false if
                there were none.

        Raises:
            Refused: Another operation holds the lock.
            Failed: The cleanup timed out. Call `down` again.
        """
        check_root()
        with folder.exclusive(self.directory, "down") if folder.is_lab(self.directory) else nullcontext():
            return self._clean()

    def wait_healthy(self, seconds: float = HEALTHY_SECONDS, progress: ProgressListener = SILENT) -> Status:
        """Wait until the cluster is healthy.

        Args:
            seconds: The timeout.
            progress: Receives a step for each of `Status.milestones`.

        Returns:
            The first healthy status.

        Raises:
            Failed: The timeout expired. The message lists the remaining problems.
        """
        deadline = time.monotonic() + seconds
        reached: list[str] = []
        desired = None
        read_at = 0.0
        while True:
            # The steward resizes pools while it rebalances zones.
            if not desired or time.monotonic() - read_at > DESIRED_SECONDS:
                desired = self.desired()
                read_at = time.monotonic()
            status = self._read_status(desired)
            _report_milestones(status, reached, progress)
            if status.healthy:
                return status
            if time.monotonic() > deadline:
                raise Failed(
                    f"the cluster is not healthy after {seconds:.0f} s: {'; '.join(status.trouble)}. See the "
                    f"logs in {self.names.hosts}/*/log, or check again with `{self.command('status')}`"
                )
            time.sleep(0.2)

    def _clean(self) -> Remains:
        remains = sweep.find(self.names)
        sweep.sweep(self.names)
        keep_logs(self.names)
        folder.erase(self.directory)
        return remains

    def _start(self, progress: ProgressListener, meanwhile: Callable[[], None] = lambda: None) -> None:
        keeps_engine = self.daemon is not None and not requested_engine()
        engine = None if keeps_engine else choose_engine(progress)
        with step(progress, "local cloud"):
            starting = self._spawn(progress)
            if engine:
                install_engine(self.names.base_image, engine)
            meanwhile()
            process = starting.wait()
            progress.tell(f"AWS on 127.0.0.1:{process.port}")
        if owning_project(self.directory) and process.port != DEFAULT_PORT:
            progress.note(
                f"port {DEFAULT_PORT} is already in use: the Pulumi CLI cannot reach this lab, because "
                f"Pulumi.{STACK}.yaml expects that port. Other commands are not affected. To use the Pulumi "
                "CLI, free the port, such as by removing another lab, and start a new lab"
            )

    def _deploy(self, config: Mapping[str, str] | None, progress: ProgressListener) -> dict[str, Any]:
        with step(progress, "Pulumi program"):
            run = self._run(config, progress)
            outputs = run.up()
            progress.tell(_summary(run.changes))
            return dict(outputs)

    def _run(self, config: Mapping[str, str] | None, progress: ProgressListener = SILENT) -> Run:
        from quorate_lab.pulumi_engine import Run, Stage

        refuse_stack_of_cli(self.directory / BACKEND)

        counted = itertools.count(1)

        def report(event: Event) -> None:
            if event.custom and event.stage is Stage.DONE:
                progress.tell(f"{next(counted)} resources, {event.action} {event.name}")
            elif event.stage is Stage.DONE and event.error:
                progress.note(event.error)

        process = self.require_daemon()
        return Run(
            require_project(self.project),
            STACK,
            config,
            state_path=self.directory / "state.json",
            endpoint=f"http://127.0.0.1:{process.port}",
            nonce=process.nonce,
            on_event=report,
        )

    def _spawn(self, progress: ProgressListener) -> StartingDaemon:
        """Start the lab's daemon, if needed, without waiting for it. First clean up after a crashed lab."""
        process = self.daemon
        if process is not None:
            return StartingDaemon(process)
        if self.is_dead() or sweep.find(self.names):
            progress.note("the previous lab has crashed and its cloud's state is lost; starting from scratch")
        self._clean()
        return spawn(self.names, DEFAULT_PORT if owning_project(self.directory) else 0)

    # Inspection and access

    @property
    def endpoint(self) -> str:
        """The URL of the simulated AWS APIs, on loopback."""
        return f"http://127.0.0.1:{self.require_daemon().port}"

    @property
    def aws(self) -> OperatorClients:
        """A factory of boto3 clients with full access to the simulated AWS: `lab.aws.client("ec2")`."""
        endpoint = self.endpoint
        if self._clients is None or self._clients.endpoint != endpoint:
            self._clients = OperatorClients(endpoint)
        return self._clients

    def status(self) -> Status:
        """Query the Docker Engines, and compare the cluster with its desired state.

        Returns:
            The current status. An unhealthy cluster or an unresponsive engine is reported in
                `Status.trouble`, and does not raise an error.
        """
        return self._read_status(self.desired())

    def _read_status(self, desired: DesiredCluster | None) -> Status:
        hosts, trouble = self.hosts_and_trouble()
        return self._status_reader.read(hosts, desired, trouble)

    @property
    def switches(self) -> Switchboard:
        """Starts and ends simulated outages: `lab.switches.zone_down("use1-az1")`."""
        return Switchboard(self)

    def exec_argv(self, word: str, argv: Sequence[str]) -> tuple[list[str], dict[str, str]]:
        """Build the command that runs a program on a host, for use with `subprocess`.

        Args:
            word: The host's name, address or instance ID.
            argv: The program and its arguments.

        Returns:
            The command line, and the environment to run it with.

        Raises:
            UsageError: There is no such host.
            Failed: The host is powered off.
        """
        host = self.host(word)
        if host.pid is None:
            raise Failed(f"host {host.name} is switched off: nothing can run on it")
        return namespaces.enter(host.pid, argv), unit_environment(self.names, host.name)

    def exec(self, word: str, argv: Sequence[str], timeout: float = 60) -> subprocess.CompletedProcess[str]:
        """Run a program on a host and wait for it to exit.

        Args:
            word: The host's name, address or instance ID.
            argv: The program and its arguments.
            timeout: Seconds to wait for the program.

        Returns:
            The exit code and the captured output. A nonzero exit code does not raise an error.

        Raises:
            UsageError: There is no such host.
            Failed: The host is powered off.
            subprocess.TimeoutExpired: The program did not exit in time.
        """
        command, environment = self.exec_argv(word, argv)
        return subprocess.run(
            command, env=environment, capture_output=True, text=True, timeout=timeout, check=False
        )

    def image(self, name: str = "busybox") -> str:
        """Push a container image to the lab's registry. Hosts cannot reach public registries.

        Args:
            name: `web` or `all` for an example image, which is built on first use. Any other name pushes a
                BusyBox image under that name.

        Returns:
            The image reference to use in services.

        Raises:
            Failed: No engine is running, or the image could not be built or pushed.
        """
        for host in self.hosts():
            if host.docker_host is not None and host.engine:
                push = push_example_image if name in EXAMPLE_IMAGES else push_test_image
                return push(host.docker_host, name)
        raise Failed("no engine is available to push the image; wait until the lab is healthy")

    def environment(self) -> dict[str, str]:
        """Return the environment variables that point AWS tools and the Pulumi CLI at this lab.

        This also installs the lab's Pulumi provider and Session Manager plugin in the lab's directory. The
        returned PATH starts with them. The current process's environment is not changed.
        """
        process = self.require_daemon()
        backend = self.directory / BACKEND
        backend.mkdir(exist_ok=True)
        helper = [sys.executable, "-P", "-m", "quorate_lab.route_helper"]
        return {
            "PATH": os.pathsep.join([str(write_plugins(self.directory / "bin")), os.environ.get("PATH", "")]),
            BUILD_HOST_VARIABLE: builder_host(self.names),
            "PULUMI_BACKEND_URL": f"file://{backend}",
            "PULUMI_CONFIG_PASSPHRASE": "",
            "PULUMI_SKIP_UPDATE_CHECK": "true",
            "QUORATE_DNS_SERVER": f"127.0.0.1:{process.port}",
            "QUORATE_LAB_NONCE": process.nonce,
            "QUORATE_LAB_HELPER": shlex.join([*helper, str(self.directory)]),
            "AWS_ENDPOINT_URL": self.endpoint,
            "AWS_REGION": REGION,
            "AWS_DEFAULT_REGION": REGION,
            **{name.upper(): value for name, value in CREDENTIALS.items()},
        }


def refuse_stack_of_cli(backend: Path) -> None:
    """Raise Refused if the Pulumi CLI deployed this stack, because the lab cannot use the CLI's state."""
    for file in backend.glob(f".pulumi/stacks/*/{STACK}.json"):
        latest = json.loads(file.read_text())["checkpoint"].get("latest") or {}
        if any(resource["custom"] for resource in latest.get("resources") or ()):
            raise Refused(
                f"stack {STACK}",
                "it was provisioned with the Pulumi CLI",
                f"its state is in {backend}, and this command uses a separate state",
                'Run `eval "$(quorate lab env)"`, and continue with Pulumi: `pulumi preview` shows changes, '
                "`pulumi up` applies them, and `pulumi destroy` removes the cluster after the steps in "
                "`quorate docs pulumi`. Or run `quorate lab down`, which deletes the lab with all its data",
            )


PROGRAM_MODULES = (
    *("quorate_lab.pulumi_engine.monitor", "quorate_lab.pulumi_engine.program", "boto3", "pulumi_aws"),
    *(f"pulumi_aws.{service}" for service in AWS_SERVICES if service not in ("sts", *RARE_SERVICES)),
    "pulumi_aws.vpc",
)
"""The modules that are slowest to import. pulumi_aws loads its submodules lazily."""


def _load_program() -> None:
    """Import the Pulumi program's dependencies, while the lab's daemon starts in another process."""
    for module in PROGRAM_MODULES:
        importlib.import_module(module)


def _summary(changes: Sequence[ResourceChange]) -> str:
    """Summarize resource changes by action, such as `12 created, 85 unchanged`."""
    labels = {"create": "created", "adopt": "adopted", "update": "updated", "replace": "replaced"}
    labels |= {"delete": "deleted", "same": "unchanged"}
    counts = Counter(labels[change.action] for change in changes if change.custom and change.action in labels)
    return ", ".join(f"{count} {label}" for label, count in counts.items()) or "nothing to do"


def _report_milestones(status: Status, reached: list[str], progress: ProgressListener) -> None:
    """Show each stage of cluster startup as a progress step. `reached` tracks those already shown."""
    if status.desired is None:
        return
    for name, (count, total) in status.milestones.items():
        if name in reached:
            continue
        if f"{name}?" not in reached:
            progress.begin(name)
            reached.append(f"{name}?")
        progress.tell(f"{count} of {total}")
        if count < total:
            return
        progress.done()
        reached.append(name)
