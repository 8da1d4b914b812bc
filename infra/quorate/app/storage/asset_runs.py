"""Run assets.sh in each image whose view a release or a rollback is about to mount. See `assets.py`.

An automatic restore needs no run, because the failed release has added its files to the view that it left.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from quorate.app.deployed.serving import StackHistory
from quorate.app.routes.readiness import PROBE_SOURCE, PROBE_TARGET
from quorate.app.storage.assets import asset_mount, view_of
from quorate.app.storage.efs import EFS_SERVICE
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.logs.task_logs import last_lines
from quorate.client.waiting import eager_polls
from quorate.contract.labels import LABEL_ASSETS, LABEL_DISPOSABLE, LABEL_JOB_NAME
from quorate.deploy.check.prepare import Prepared
from quorate.deploy.follow.convergence import PENDING_SECONDS
from quorate.deploy.progress_events import Detail
from quorate.deploy.stack_specs import container_of, driver_of
from quorate.errors import Failed, QuorateError
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.failed_pulls import explained_error, has_failed_to_pull
from quorate.swarm.state.job_runs import is_unfinished, run_spec
from quorate.swarm.state.one_off import ONE_OFF_PREFIX
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService, constraints_of
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.stacks import LABEL_STACK, StackState
from quorate.swarm.state.volumes import ASSETS_DIRECTORY

_EFS_TARGET = "/.quorate/efs"
_NO_FILES = "non-zero exit (3)"
_POLL_SECONDS = 0.5
_NODE_CHECK_SECONDS = 10.0
"""A usual run ends sooner, and Swarm takes longer to notice a dead node."""
_LONG_RUN_SECONDS = 60.0
"""The steward removes a one-off task after twice this time, unless it is marked as attached."""
_LOG_LINES = 3
_FIRST_RELEASE_WARNING = (
    f"warning: the running release's assets are not kept, because it lacks this value of {LABEL_ASSETS}. "
    "Open pages may need a reload this once"
)


@dataclass
class AssetRuns:
    """The runs of one command, which holds the stack's lock. `login` returns an image's credentials."""

    leader: LeaderCalls
    stack: str
    say: Callable[[str, str], None]
    login: Callable[[str], str]
    timeout: float

    def publish(self, prepared: Prepared, before: StackState, history: StackHistory) -> None:
        """Fill the views that a deployment mounts, even unchanged ones, which may be lost. Raises Failed."""
        specs = prepared.specs
        good = history.last_good.specs if history.last_good else {}
        # Like their images, the views of stored revisions stay. A swarm's backup may name them too.
        stored = [spec for revision in history.revisions for spec in revision.specs.values()]
        running = [{"TaskTemplate": task.template} for task in before.tasks if task.alive]
        kept = _views([*specs.services.values(), *before.specs.values(), *running, *stored])
        for name, spec in sorted(specs.services.items()):
            if (mount := asset_mount(spec)) is None:
                continue
            live = before.service(name)
            serving = before.serving_tasks(live) if live else []
            templates = ({"TaskTemplate": task.template} for task in serving)
            predecessors = _views([before.specs.get(name), *templates, good.get(name)])
            if live and serving and _drops_files(live.spec, spec):
                self.say(name, _FIRST_RELEASE_WARNING)
            # These nodes have most of the image's layers. The new constraints may match no node yet.
            constraints = constraints_of(live.spec) if live and serving else []
            arguments = [mount["Target"], view_of(mount), " ".join(predecessors), " ".join(kept)]
            self._copy(
                spec, _run_spec(self.stack, spec, mount, arguments, constraints), specs.logins.get(name)
            )

    def _copy(self, spec: Raw, run: Raw, login: str | None) -> None:
        name = spec["Name"]
        image = container_of(spec)["Image"]
        path = spec["Labels"][LABEL_ASSETS]
        unchanged = f"{self.stack} was not changed, because"
        if "@" not in image:
            raise Failed(
                f"{unchanged} {LABEL_ASSETS} needs the digest of {image}, which cannot be looked up. "
                "Write the image with its digest. A private registry needs --with-registry-auth"
            )
        self.say(name, Detail("copying its assets to EFS"))
        try:
            task = self._complete(run, login or self.login(image))
            if task and task.state == "complete":
                return
            if task and _NO_FILES in task.error:
                raise Failed(
                    f"{unchanged} the image of {name} has no file in {path}. Set {LABEL_ASSETS} to the "
                    "directory into which its build writes the assets. See `quorate docs domains assets`"
                )
            raise Failed(
                f"{unchanged} the assets of {name} were not copied to EFS: {self._reason(task):.500}. "
                "Correct that, and run the command again"
            )
        finally:
            with suppress(QuorateError):  # The steward removes it otherwise.
                self.leader.ask_once(partial(StackEngine.remove_service, service_id=run["Name"]))

    def _complete(self, run: Raw, login: str) -> ServiceTask | None:
        """Return the run's task once it has ended or is given up. A stack has one run at a time."""
        ask = self.leader.ask
        # Its node may die, and the steward may remove an attached run before its result is read.
        for _ in range(2):
            if leftover := ask(partial(StackEngine.service, name=run["Name"])):
                self._wait(leftover)  # An interrupted command has started it.
                ask(partial(StackEngine.remove_service, service_id=leftover.id))
            service = ask(partial(_create, spec=run, login=login))
            if service and (task := self._wait(service)):
                return task
        return None

    def _wait(self, service: SwarmService) -> ServiceTask | None:
        task = None
        is_attached = False
        for elapsed in eager_polls(_POLL_SECONDS, self.timeout):
            tasks = self.leader.ask(partial(StackEngine.task_history, services=[service.id]))
            task = tasks[0] if tasks else None
            if task and task.state == "orphaned":
                return None
            if task and not is_unfinished(task):
                break
            if task and elapsed > _NODE_CHECK_SECONDS and (node := self._node_of(task)) and node.down:
                self.say(self.stack, f"node {node.hostname} went down while it was copying the assets")
                return None
            if elapsed > PENDING_SECONDS and not (task and task.node):
                break
            if elapsed > _LONG_RUN_SECONDS and not is_attached:
                self.leader.ask(partial(StackEngine.mark_attached, name=service.name))
                is_attached = True
        return task

    def _node_of(self, task: ServiceTask) -> Node | None:
        return next((node for node in self.leader.ask(StackEngine.nodes) if node.id == task.node), None)

    def _reason(self, task: ServiceTask | None) -> str:
        if task is None:
            return "its task was removed, or lost with its node"
        if is_unfinished(task):
            return (
                task.error or f"its task is still {task.state} after {self.timeout:g} s. Increase --timeout"
            )
        if has_failed_to_pull(task):
            node = self._node_of(task)
            return explained_error(task, node=f"node {node.hostname}" if node else "")
        with suppress(QuorateError):
            if lines := last_lines(self.leader.docker_host, [task], _LOG_LINES).lines:
                return "; ".join(line.text for line in lines)
        return task.error or f"its task is {task.state}"


def _drops_files(live: Raw, spec: Raw) -> bool:
    """Return whether the image changes while the running one's files have no view at the same path."""
    has_view = live["Labels"].get(LABEL_ASSETS) == spec["Labels"][LABEL_ASSETS]
    return not has_view and container_of(live)["Image"] != container_of(spec)["Image"]


def _views(specs: Iterable[Raw | None]) -> list[str]:
    mounts = (asset_mount(spec) for spec in specs if spec)
    return list(dict.fromkeys(view_of(mount) for mount in mounts if mount))


def _run_spec(stack: str, spec: Raw, mount: Raw, arguments: list[str], constraints: list[str]) -> Raw:
    """Only the node's BusyBox runs, so the image needs no shell."""
    _, options = driver_of(mount)
    file_system = re.sub(r"^addr=|,.*", "", options["o"])
    root = {
        "Type": "volume",
        "Source": f"{file_system}_{EFS_SERVICE}",
        "Target": _EFS_TARGET,
        "VolumeOptions": {"NoCopy": True, "DriverConfig": {"Options": {**options, "device": ":/"}}},
    }
    script = Path(__file__).with_name("assets.sh").read_text()
    container = {
        "Image": container_of(spec)["Image"],
        "Command": [PROBE_TARGET, "sh", "-ec", script, "assets"],
        "Args": [f"{_EFS_TARGET}{ASSETS_DIRECTORY}/{stack}", *arguments],
        "User": "0:0",
        "StopSignal": "SIGKILL",
        "Mounts": [root, {"Type": "bind", "Source": PROBE_SOURCE, "Target": PROBE_TARGET, "ReadOnly": True}],
    }
    name = f"{stack}_quorate-assets"
    job = {
        "Name": name,
        "Labels": {LABEL_STACK: stack, LABEL_DISPOSABLE: "/*"},  # The image may declare volumes.
        "TaskTemplate": {"ContainerSpec": container, "Placement": {"Constraints": constraints}},
    }
    run = run_spec(SwarmService(id="", version=0, spec=job), number=1)
    return {**run, "Labels": {**run["Labels"], LABEL_JOB_NAME: ONE_OFF_PREFIX + name}}


def _create(engine: StackEngine, spec: Raw, login: str) -> SwarmService | None:
    """A retry after a lost response finds the run already written."""
    if engine.service(spec["Name"]) is None:
        engine.write_service(None, spec, login)
    return engine.service(spec["Name"])
