"""The record of one run, and the execution of its commands."""

from __future__ import annotations

import fcntl
import json
import os
import re
import shlex
import signal
import subprocess
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import IO, Any

import boto3
from botocore.exceptions import BotoCoreError, ClientError

RECORD = "run.json"
CREATE = "quorate up"
POLL_SECONDS = 10
_TAIL_LINES = 40
"""Enough for Pulumi's error and for the times that `quorate up` prints after it."""
_FAILURE_CODE = re.compile(
    r"(?<=` )exited with -?\d{1,3}\b"
    r"|(?<=An error occurred \()[A-Z][A-Za-z.]{2,60}(?=\))"  # botocore
    r"|(?<=api error )[A-Z][A-Za-z.]{2,60}(?=:)"  # AWS's SDK for Go, which Pulumi uses
)
"""The parts of a failure's message that identify no account."""


class StepFailed(Exception):
    """A command failed, or the run cannot start."""


@contextmanager
def aws_errors() -> Iterator[None]:
    """Fail the step if an AWS call in the block fails."""
    try:
        yield
    except (BotoCoreError, ClientError) as error:
        raise StepFailed(str(error)) from None


def report(line: str) -> None:
    with suppress(OSError):  # A closed terminal must not stop the cleanup.
        print(line, flush=True)


@dataclass(frozen=True)
class Surroundings:
    """The ways in which a simulated account differs. The defaults are for AWS."""

    stack_keys: Mapping[str, Any] = field(default_factory=dict)
    curl: Sequence[str] = ("curl",)
    endpoint_mode: str = "vip"
    restart_node: Callable[[Run], None] | None = None
    """Replaces the reboot of a node that has no kernel of its own."""
    release_options: Sequence[str] = ()
    """Further options of `up` and `deploy`."""


@dataclass
class Run:
    """One run. Its `name` is random and part of every resource's name or tags."""

    directory: Path
    name: str
    account: str | None
    """None in the lab."""
    region: str
    size: str
    steps: list[dict[str, Any]] = field(default_factory=list)
    image_snapshots: list[str] = field(default_factory=list)
    """Nothing else ties these to the run once their images are deregistered."""
    environment: dict[str, str] = field(default_factory=dict)
    domain: str = ""
    engine: str = "debian"

    def __post_init__(self) -> None:
        self.environment = {name: value for name, value in os.environ.items() if name != "QUORATE_CLUSTER"}
        self.session: dict[str, str] = {}
        """The variables of the role session in which commands run, if any. They are never saved."""
        self.surroundings = Surroundings()

    @classmethod
    def load(cls, directory: Path) -> Run:
        try:
            run = cls(directory, **json.loads((directory / RECORD).read_text()))
        except (OSError, ValueError, TypeError) as error:
            raise StepFailed(f"{directory} is not the directory of a run: {error}") from None
        # The cleanup selects resources by this name, so a shorter one could match those of others.
        if not str(run.name).startswith("accept-") or len(run.name) < len("accept-01234567"):
            raise StepFailed(f"{directory / RECORD} has the invalid name {run.name!r:.80}")
        return run

    def save(self) -> None:
        record = {
            key: value for key, value in asdict(self).items() if key not in ("directory", "environment")
        }
        (draft := self.directory / f"{RECORD}.new").write_text(json.dumps(record, indent=1))
        draft.replace(self.directory / RECORD)

    @property
    def repository(self) -> Path:
        return self.directory / "project"

    @property
    def project(self) -> Path:
        """The Pulumi project."""
        return self.repository / ".quorate" if self.domain else self.repository

    @property
    def subdomain(self) -> str:
        """All of the run's DNS records end with this, so that the domain's other names are not affected."""
        return f"{self.name}.{self.domain}"

    @property
    def url(self) -> str:
        return f"https://{self.name}.{self.subdomain}"

    @property
    def cluster(self) -> str:
        return f"{self.name}-test"

    @property
    def image_prefix(self) -> str:
        """The run's own image parameters, so that no other cluster in the account gets its images."""
        return f"/quorate-acceptance/{self.name}"

    @property
    def secret_parameter(self) -> str:
        """It is below `image_prefix`, so the cleanup deletes it with the image parameters."""
        return f"{self.image_prefix}/secret"

    def client(self, service: str) -> Any:
        lab = {} if self.account else self.environment
        return boto3.client(
            service,
            region_name=self.region,
            endpoint_url=lab.get("AWS_ENDPOINT_URL"),
            aws_access_key_id=lab.get("AWS_ACCESS_KEY_ID"),
            aws_secret_access_key=lab.get("AWS_SECRET_ACCESS_KEY"),
        )

    @contextmanager
    def step(self, name: str) -> Iterator[dict[str, Any]]:
        """Record a step before it starts, so that the cleanup of a killed run knows about it."""
        entry: dict[str, Any] = {"name": name, "status": "failed"}
        self.steps.append(entry)
        self.save()
        report(f"{name} ...")
        began = time.monotonic()
        try:
            yield entry
            entry["status"] = "ok"
        except StepFailed as error:
            entry["codes"] = list(dict.fromkeys(_FAILURE_CODE.findall(str(error))))
            raise
        finally:
            entry["seconds"] = round(time.monotonic() - began)
            self.save()

    def status_of(self, step: str) -> str | None:
        return next((entry["status"] for entry in reversed(self.steps) if entry["name"] == step), None)

    def execute(self, *command: str | Path, cwd: Path | None = None, retry_seconds: float = 0) -> str:
        """Run a command until it succeeds or `retry_seconds` have passed, and return its standard output."""
        argv, deadline = list(map(str, command)), time.monotonic() + retry_seconds
        while True:
            code, output, errors = self._execute(argv, cwd or self.project)
            if code == 0:
                return output
            if time.monotonic() >= deadline:
                tail = "\n".join(f"{output}\n{errors}".strip().splitlines()[-_TAIL_LINES:])
                raise StepFailed(f"`{shlex.join(argv)}` exited with {code}:\n{tail}")
            time.sleep(POLL_SECONDS)

    def last_document(self) -> dict[str, Any]:
        """Return the JSON that the latest command has printed, even if it failed or was interrupted."""
        with suppress(ValueError):
            latest = max(self.directory.glob("logs/*.out"), key=lambda file: int(file.stem))
            return dict(json.loads(latest.read_text()))
        return {}

    @contextmanager
    def background(self, *argv: str) -> Iterator[str]:
        """Yield the first line that a command prints, and stop the command after the block."""
        with subprocess.Popen(
            argv,
            cwd=self.project,
            env=self._command_variables(),
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            text=True,
        ) as process:
            assert process.stdout is not None
            try:
                if not (line := process.stdout.readline()):
                    raise StepFailed(f"`{shlex.join(argv)}` exited with {process.wait()}")
                yield line
            finally:
                process.terminate()

    @contextmanager
    def command_lock(self) -> Iterator[IO[str]]:
        """Wait until no command runs. Each inherits this lock, because it can outlive a killed script."""
        with (self.directory / "command.lock").open("w") as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                report(f"waiting for a command that is still running; its output is in {self.directory}/logs")
                fcntl.flock(lock, fcntl.LOCK_EX)
            yield lock

    def _execute(self, argv: list[str], cwd: Path) -> tuple[int, str, str]:
        """Run a command in its own session, so that it gets one interrupt and survives a killed script.

        A second interrupt would make Pulumi abandon the resources that it is creating.
        """
        logs = self.directory / "logs"
        logs.mkdir(exist_ok=True)
        stem = logs / f"{len(list(logs.glob('*.out'))):03}"
        output, errors = stem.with_suffix(".out"), stem.with_suffix(".err")
        with (
            self.command_lock() as lock,
            output.open("wb") as stdout,
            errors.open("wb", buffering=0) as stderr,
        ):
            stderr.write(f"$ {shlex.join(argv)}\n".encode())
            try:
                process = subprocess.Popen(
                    argv,
                    cwd=cwd,
                    env=self._command_variables(),
                    stdin=subprocess.DEVNULL,
                    stdout=stdout,
                    stderr=stderr,
                    start_new_session=True,
                    pass_fds=[lock.fileno()],
                )
            except OSError as error:
                raise StepFailed(f"cannot run {argv[0]}: {error.strerror}") from None
            try:
                process.wait()
            except KeyboardInterrupt:
                process.send_signal(signal.SIGINT)
                report(f"interrupted; waiting for {argv[0]} to stop")
                process.wait()
                raise
            finally:
                if process.poll() is not None:
                    fcntl.flock(lock, fcntl.LOCK_UN)  # A daemon that it has started may keep the file open.
        texts = [path.read_text(errors="replace") for path in (output, errors)]
        return process.returncode, texts[0], texts[1].partition("\n")[2]

    def _command_variables(self) -> dict[str, str]:
        replaced = ("AWS_PROFILE", "AWS_DEFAULT_PROFILE") if self.session else ()
        inherited = {name: value for name, value in self.environment.items() if name not in replaced}
        return inherited | self.session | self._pulumi_variables()

    def _pulumi_variables(self) -> dict[str, str]:
        return {
            "PULUMI_BACKEND_URL": f"file://{self.directory}",
            "PULUMI_CONFIG_PASSPHRASE": "",  # The state has no secrets.
            "PULUMI_STACK": "test",
            "PULUMI_SKIP_UPDATE_CHECK": "true",
        }
