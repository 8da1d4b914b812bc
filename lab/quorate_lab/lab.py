"""Start, provision, inspect and stop a lab, from commands or tests.

Each lab has one directory, and its resources carry an ID derived from that path. The cloud's state is in the
daemon's memory, so a lab whose daemon has exited must start from scratch.
"""

from __future__ import annotations

import importlib
import itertools
import json
import os
import subprocess
import time
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from contextlib import nullcontext
from pathlib import Path
from typing import TYPE_CHECKING, Any

from quorate.contract.cluster_names import ClusterNames
from quorate.contract.items import CLAIM_ITEM, DISSOLVE_ITEM, ITEM_KEY
from quorate.errors import Failed, Refused
from quorate_lab import folder
from quorate_lab.aws_services import AWS_SERVICES, RARE_SERVICES
from quorate_lab.clients import CREDENTIALS, REGION, OperatorClients
from quorate_lab.daemon.client import DaemonClient
from quorate_lab.daemon.spawn import StartingDaemon, spawn
from quorate_lab.desired import DesiredCluster
from quorate_lab.hosts import namespaces, sweep
from quorate_lab.hosts.engines import engine_root, install_engine, requested_engine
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
"""Where Pulumi.lab.yaml looks for AWS; only a lab in its project's `.lab` directory listens there."""
BACKEND = "pulumi"
"""The folder in which the Pulumi CLI has the stack's state, by the variables of `environment`."""

DESIRED_SECONDS = 10.0
HEALTHY_SECONDS = 180.0

SILENT = SilentListener()


class Lab(DaemonClient):
    """One lab. Every method may be called from any process; those that change it exclude each other."""

    def __init__(self, directory: str | os.PathLike[str] | None = None) -> None:
        """Locate the lab without contacting it. `directory` defaults to `.lab` in the current project."""
        super().__init__(directory)
        self._status_reader = StatusReader(self.names.hosts)
        self._clients: OperatorClients | None = None

    # Up and down

    def start(self, progress: ProgressListener = SILENT) -> None:
        """Starts the local cloud alone: no instance is launched. Does nothing when it runs already."""
        check_machine()
        folder.claim(self.directory)
        with folder.exclusive(self.directory, "start"):
            self._start(progress)

    def deploy(
        self, config: Mapping[str, str] | None = None, progress: ProgressListener = SILENT
    ) -> dict[str, Any]:
        """Runs the Pulumi program in this process and returns the stack's outputs.

        `config` goes over Pulumi.lab.yaml, as {"quorate:managers": "3"}; nothing of it is written down.
        """
        self.require_daemon()
        with folder.exclusive(self.directory, "deploy"):
            return self._deploy(config, progress)

    def preview(
        self, config: Mapping[str, str] | None = None, progress: ProgressListener = SILENT
    ) -> list[ResourceChange]:
        """Returns what `deploy` would change; touches nothing."""
        return self._run(config, progress).preview()

    def refresh(self, config: Mapping[str, str] | None = None) -> list[ResourceChange]:
        """Reads every resource back into the state and returns what had drifted."""
        self.require_daemon()
        with folder.exclusive(self.directory, "refresh"):
            return self._run(config).refresh()

    def destroy(self, progress: ProgressListener = SILENT) -> None:
        """Deletes every resource of the program, in the order that AWS asks for; the cloud goes on."""
        self.require_daemon()
        with folder.exclusive(self.directory, "destroy"), step(progress, "destroy"):
            self._ask_to_dissolve()
            self._run(None, progress).destroy()

    def _ask_to_dissolve(self) -> None:
        """Says in the table that a cluster without pools is to end, as the stack's output `destroy` does."""
        desired = self.desired()
        if desired is None or desired.plan.pools:
            return
        table, dynamodb = ClusterNames(desired.plan.cluster).table, self.aws.client("dynamodb")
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
        """Starts the cloud, runs the program, and waits until the cluster is whole.

        Waits for at most `patience` seconds. Goes on from wherever an earlier `up` ended. Raises Failed with
        what is missing when time is up.
        """
        require_project(self.project)
        check_machine()
        folder.claim(self.directory)
        with folder.exclusive(self.directory, "up"):
            self._start(progress, meanwhile=_load_program)
            self._deploy(config, progress)
            return self.wait_healthy(patience, progress)

    def down(self) -> Remains:
        """Removes everything of this lab from the machine, whatever its state, and empties its folder.

        Returns what was found.
        """
        check_root()
        with folder.exclusive(self.directory, "down") if folder.is_lab(self.directory) else nullcontext():
            return self._clean()

    def wait_healthy(self, seconds: float = HEALTHY_SECONDS, progress: ProgressListener = SILENT) -> Status:
        """Returns the first healthy status. Raises Failed with what is missing when time is up."""
        deadline = time.monotonic() + seconds
        reached: list[str] = []
        desired, read_at = None, 0.0
        while True:
            # The steward resizes pools while it rebalances zones.
            if not desired or time.monotonic() - read_at > DESIRED_SECONDS:
                desired, read_at = self.desired(), time.monotonic()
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
        if engine := requested_engine():
            with step(progress, f"Docker Engine {engine}"):
                engine_root(engine)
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
                f"Pulumi.{STACK}.yaml expects that port. Other commands are not affected"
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
        """Starts the daemon without waiting for it; clean, when what is there is dead."""
        process = self.daemon
        if process is not None:
            return StartingDaemon(process)
        if self.is_dead() or sweep.find(self.names):
            progress.note("the previous lab has crashed and its cloud's state is lost; starting from scratch")
        self._clean()
        return spawn(self.names, DEFAULT_PORT if owning_project(self.directory) else 0)

    # What is in it

    @property
    def endpoint(self) -> str:
        """The URL at which its AWS answers on this machine."""
        return f"http://127.0.0.1:{self.require_daemon().port}"

    @property
    def aws(self) -> OperatorClients:
        """Clients of its AWS, with the operator's rights: `lab.aws.client("ec2")`."""
        endpoint = self.endpoint
        if self._clients is None or self._clients.endpoint != endpoint:
            self._clients = OperatorClients(endpoint)
        return self._clients

    def status(self) -> Status:
        """Returns what the engines say now, beside what was asked for."""
        return self._read_status(self.desired())

    def _read_status(self, desired: DesiredCluster | None) -> Status:
        hosts, trouble = self.hosts_and_trouble()
        return self._status_reader.read(hosts, desired, trouble)

    @property
    def switches(self) -> Switchboard:
        """Takes its zones and hosts down and up."""
        return Switchboard(self)

    def exec_argv(self, word: str, argv: Sequence[str]) -> tuple[list[str], dict[str, str]]:
        """Returns the argv and the environment that run `argv` inside a host.

        Raises Failed when it is off.
        """
        host = self.host(word)
        if host.pid is None:
            raise Failed(f"host {host.name} is switched off: nothing can run on it")
        return namespaces.enter(host.pid, argv), unit_environment(self.names, host.name)

    def exec(self, word: str, argv: Sequence[str], timeout: float = 60) -> subprocess.CompletedProcess[str]:
        """Runs a program inside a host to its end; its exit code is not judged."""
        words, environment = self.exec_argv(word, argv)
        return subprocess.run(
            words, env=environment, capture_output=True, text=True, timeout=timeout, check=False
        )

    def image(self, name: str = "busybox") -> str:
        """Puts an image into the lab's registry; returns the name that engines pull.

        `web` and `all` are those of examples/; under any other name it is busybox alone.
        """
        for host in self.hosts():
            if host.docker_host is not None and host.engine:
                push = push_example_image if name in EXAMPLE_IMAGES else push_test_image
                return push(host.docker_host, name)
        raise Failed("no engine is available to push the image; wait until the lab is healthy")

    def environment(self) -> dict[str, str]:
        """Returns the variables by which the Pulumi CLI and AWS tools talk to this lab and nothing else."""
        process = self.require_daemon()
        backend = self.directory / BACKEND
        backend.mkdir(exist_ok=True)
        return {
            "PATH": os.pathsep.join([str(write_plugins(self.directory / "bin")), os.environ.get("PATH", "")]),
            "PULUMI_BACKEND_URL": f"file://{backend}",
            "PULUMI_CONFIG_PASSPHRASE": "",
            "PULUMI_SKIP_UPDATE_CHECK": "true",
            "QUORATE_LAB_NONCE": process.nonce,
            "AWS_ENDPOINT_URL": self.endpoint,
            "AWS_REGION": REGION,
            "AWS_DEFAULT_REGION": REGION,
            **{name.upper(): value for name, value in CREDENTIALS.items()},
        }


def refuse_stack_of_cli(backend: Path) -> None:
    """Raises Refused where the Pulumi CLI has laid out the stack: two states of one cloud know half each."""
    for file in backend.glob(f".pulumi/stacks/*/{STACK}.json"):
        latest = json.loads(file.read_text())["checkpoint"].get("latest") or {}
        if any(one["custom"] for one in latest.get("resources") or ()):
            raise Refused(
                f"stack {STACK}",
                "it was provisioned with the Pulumi CLI",
                f"its state is in {backend}, and this command uses a separate state",
                "Use `pulumi up`, or take the lab down and start it again",
            )


PROGRAM_MODULES = (
    *("quorate_lab.pulumi_engine.monitor", "quorate_lab.pulumi_engine.program", "boto3", "pulumi_aws"),
    *(f"pulumi_aws.{service}" for service in AWS_SERVICES if service not in ("sts", *RARE_SERVICES)),
    "pulumi_aws.vpc",
)
"""The modules that take longest to import; pulumi_aws loads its parts only when they are used."""


def _load_program() -> None:
    """Imports what the program needs, while the daemon starts in its own process."""
    for module in PROGRAM_MODULES:
        importlib.import_module(module)


def _summary(changes: Sequence[ResourceChange]) -> str:
    """Counts changes by their kind: `12 created, 85 unchanged`."""
    words = {"create": "created", "adopt": "adopted", "update": "updated", "replace": "replaced"}
    words |= {"delete": "deleted", "same": "unchanged"}
    counts = Counter(words[change.action] for change in changes if change.custom and change.action in words)
    return ", ".join(f"{count} {word}" for word, count in counts.items()) or "nothing to do"


def _report_milestones(status: Status, reached: list[str], progress: ProgressListener) -> None:
    """Reports one step for each milestone, in order; `reached` holds those that were reported before."""
    if status.desired is None:
        return
    for name, (there, wanted) in status.milestones.items():
        if name in reached:
            continue
        if f"{name}?" not in reached:
            progress.begin(name)
            reached.append(f"{name}?")
        progress.tell(f"{there} of {wanted}")
        if there < wanted:
            return
        progress.done()
        reached.append(name)
