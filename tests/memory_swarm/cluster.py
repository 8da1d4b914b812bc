"""Run `quorate cluster` commands in this process, against a swarm, a table and a clock in memory.

Only the edges are replaced: the tunnel, the HTTP transport, boto3's session and the clock. The Docker CLI is
the real one, so a deployment starts two short processes.
"""

import io
import json
import sys
import time
from contextlib import contextmanager, nullcontext, redirect_stderr, redirect_stdout
from dataclasses import dataclass, replace
from itertools import count
from types import SimpleNamespace
from urllib.parse import parse_qsl, unquote, urlsplit

import pytest
import requests
from botocore.exceptions import ClientError

from quorate import suggestions
from quorate._version import __version__
from quorate.cli import account, command, main
from quorate.client import find_cluster, request_table
from quorate.client.access import leader_engine, node_engine
from quorate.client.access.engine_api import EngineApi, NotFound
from quorate.contract.items import REPORT_ITEM
from quorate.contract.reports import Report
from quorate.deploy.deploy_lock import DeployLock
from quorate.errors import Unknown
from quorate.swarm.cloud.table import ItemCalls
from quorate.swarm.docker import client
from quorate.swarm.docker.batching import BatchingClient
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.retry import Backoff, Deadline

from .engine import API_VERSION, ApiError, MemoryEngine
from .suggestions import without_environment

IMAGE = "registry.example.com/shop:1"
CALLER = "arn:aws:sts::123456789012:assumed-role/deploy/pipeline"
DOCKER_HOST = "unix:///nonexistent/memory.sock"
START = 1_800_000_000.0
_MONOTONIC_START = 1000.0


@dataclass(frozen=True)
class Result:
    code: int
    stdout: str
    stderr: str

    @property
    def document(self):
        assert self.stdout, self.stderr
        return json.loads(self.stdout)

    @property
    def output(self):
        return self.stdout + self.stderr


def service(version="1", script="exec sleep 100000", **keys):
    """Return a Compose service. `containers.interpret` lists the commands that `script` may use."""
    return {"image": IMAGE, "command": ["sh", "-c", script], "environment": {"VERSION": version}, **keys}


class MemoryCluster:
    """A cluster and its operator.

    `before_call` and `after_call` have functions that get the method and the path of each engine request, and
    may raise. `on_sleep` has functions that run whenever a command has waited. `aws_secrets` has the values
    of parameters and secrets by name.
    """

    def __init__(self, folder, patch):
        self.folder, self.swarm = folder, MemoryEngine(START)
        self.before_call, self.after_call, self.on_sleep, self.aws_secrets = [], [], [], {}
        self._files, self.round_trips = count(1), 0
        _replace_clock(patch, self)
        _replace_engine(patch, self)
        _replace_aws(patch, self)
        self.engine = StackEngine(DOCKER_HOST)
        self.table = request_table.RequestTable("memory", "us-east-1")
        report = Report(
            START, "cluster", "manager-1", 1, 1, "none", agent=__version__, runs_jobs=True, limits_jobs=True
        )
        self.table.write(REPORT_ITEM, document=report.to_json())

    def file(self, services, **top):
        """Write a Compose file and return its path."""
        path = self.folder / f"compose-{next(self._files)}.yaml"
        path.write_text(json.dumps({"services": services, **top}, indent=1))
        return str(path)

    def deploy(self, *arguments, stack="shop"):
        return self.run("cluster", "deploy", stack, *arguments)

    def run(self, *arguments):
        """Run `quorate` with these arguments. An unexpected exception is raised instead of being reported."""

        def raise_fault(_program, error):
            raise error

        stdout, stderr = io.StringIO(), io.StringIO()
        with pytest.MonkeyPatch.context() as patch, redirect_stdout(stdout), redirect_stderr(stderr):
            patch.setattr(sys, "argv", ["quorate", *map(str, arguments)])
            patch.setattr(suggestions, "_target", suggestions.Target())  # As in a new process.
            patch.setattr(command, "_watch_output", lambda: SimpleNamespace(failure=None))
            patch.setattr(command, "_ignore_interrupts", lambda: None)
            patch.setattr(command, "_describe_fault", raise_fault)
            with pytest.raises(SystemExit) as end:
                command.run_command(f"quorate {arguments[0]}", main.run)
        result = Result(end.value.code, stdout.getvalue(), stderr.getvalue())
        wrong = without_environment(arguments, result.output)
        assert not wrong, f"these suggestions lack the command's --env: {wrong}\n{result.output}"
        return result

    def sleep(self, seconds):
        self.swarm.advance(seconds)
        for hook in list(self.on_sleep):
            hook()

    def running(self, stack="shop"):
        """Return "SERVICE VERSION" for each running task."""
        return sorted(
            f"{task.name.removeprefix(f'{stack}_')} {task.env.get('VERSION')}"
            for task in self.swarm.tasks
            if task.state == "running" and task.name.startswith(f"{stack}_")
        )

    def runs(self, name):
        """Return "VERSION STATE" for each task that a service has ever had, the oldest first."""
        return [f"{task.env.get('VERSION')} {task.state}" for task in self.swarm.history if task.name == name]

    def names(self, kind):
        """Return the names of the swarm's services, networks, configs or secrets."""
        return sorted(self.engine.objects(kind))

    def request(self, method, url, query, body, login):
        path = unquote(urlsplit(url).path)
        query = {**dict(parse_qsl(urlsplit(url).query)), **{k: v for k, v in (query or {}).items() if v}}
        for hook in list(self.before_call):
            hook(method, path)
        status, document = self.swarm.respond(method, path, query, body, login)
        response = requests.Response()
        response.status_code, response.url, response.encoding = status, url, "utf-8"
        response.raw = io.BytesIO(b"" if document is None else json.dumps(document).encode())
        self.round_trips += 1
        for hook in list(self.after_call):
            hook(method, path)
        return response


def _replace_clock(patch, cluster):
    """Give Quorate's modules the swarm's clock. Other code, such as `subprocess`, keeps the real one."""
    active = SimpleNamespace(cluster=None)
    patch.setattr(active, "cluster", cluster)  # A module that is imported meanwhile may keep these functions.

    def replace_function(name, fake):
        real = getattr(time, name)

        def dispatch(*arguments):
            ours = sys._getframe(1).f_globals.get("__name__", "").startswith("quorate.")
            return (fake if ours and active.cluster else real)(*arguments)

        patch.setattr(time, name, dispatch)

    replace_function("time", lambda: cluster.swarm.now)
    replace_function("monotonic", lambda: cluster.swarm.now - START + _MONOTONIC_START)
    replace_function("sleep", cluster.sleep)
    # These bind the real functions as default arguments.
    for kind in (Deadline, DeployLock):
        patch.setattr(kind.__init__, "__defaults__", (time.monotonic,))
    rounds = Backoff.rounds
    patch.setattr(
        Backoff, "rounds", lambda self, *a: rounds(replace(self, sleep=cluster.sleep, draw=max), *a)
    )


def _no_shell(_command, _input):
    raise Unknown("the in-memory nodes have no shell")


def _replace_engine(patch, cluster):
    def request(_api, method, url, params=None, data=None, headers=None, **options):
        body = json.loads(data or json.dumps(options.get("json")))
        return cluster.request(method, url, params, body, (headers or {}).get("X-Registry-Auth") or "")

    @contextmanager
    def stream(_api, path, query, _timeout, method="GET"):
        if path.endswith("/logs"):
            try:
                content = cluster.swarm.logs(path.split("/")[2])
            except ApiError as error:
                raise NotFound(str(error)) from None
            yield io.BytesIO(content)
        elif path.endswith("/archive"):
            yield io.BytesIO(cluster.swarm.archive(path.split("/")[2], query["path"]))
        elif (response := cluster.request(method, path, query, None, "")).ok:
            yield response.raw
        else:
            raise (NotFound if response.status_code == 404 else Unknown)(response.text)

    def batch(_api, requests):
        cluster.round_trips -= max(len(requests) - 1, 0)
        for each in requests:
            method, body = "POST" if each.body else "GET", json.loads(each.body or "null")
            yield cluster.request(method, f"/v{API_VERSION}{each.target}", None, body, "")

    tunnel = cluster.tunnel = SimpleNamespace(docker_host=DOCKER_HOST, run=_no_shell)
    patch.setattr(client._Client, "request", request)
    patch.setattr(BatchingClient, "batch", batch)
    patch.setattr(EngineApi, "send_ahead", lambda *_: None)
    patch.setattr(EngineApi, "stream", stream)
    patch.setattr(leader_engine, "require_ssh", lambda: None)
    patch.setattr(leader_engine, "_try_managers", lambda *_: tunnel)
    patch.setattr(node_engine, "require_ssh", lambda: None)
    patch.setattr(node_engine, "running_nodes", lambda _: [])
    patch.setattr(node_engine, "named_node", lambda *_: None)
    patch.setattr(node_engine, "engine_tunnel", lambda *_: nullcontext(tunnel))
    patch.setenv("DOCKER_CONFIG", str(cluster.folder / ".docker"))


class _Items(ItemCalls):
    """A table that ignores conditions."""

    def __init__(self):
        self._items = {}

    def get_item(self, _table, key):
        return self._items.get(key)

    def get_items(self, _table, keys):
        return {key: self._items[key] for key in keys if key in self._items}

    def put_item(self, _table, item, *_condition):
        self._items[item["id"]["S"]] = item


def _replace_aws(patch, cluster):
    def value(name, code):
        if name not in cluster.aws_secrets:
            raise ClientError({"Error": {"Code": code}}, "Get")
        return cluster.aws_secrets[name]

    aws = SimpleNamespace(
        get_caller_identity=lambda: {"Arn": CALLER},
        get_paginator=lambda _: SimpleNamespace(paginate=lambda **_: []),
        get_parameter=lambda **call: {"Parameter": {"Value": value(call["Name"], "ParameterNotFound")}},
        get_secret_value=lambda **call: {
            "SecretString": value(call["SecretId"], "ResourceNotFoundException")
        },
    )
    session, items = SimpleNamespace(region_name="us-east-1", client=lambda *_, **__: aws), _Items()
    patch.setattr(request_table, "new_session", lambda _region: session)
    patch.setattr(request_table, "_OperatorCalls", lambda *_: items)
    patch.setattr(find_cluster, "find_target", lambda *_: ("memory", "us-east-1"))
    patch.setattr(account, "caller_account", lambda region: ("123456789012", region))
