"""Runs the Pulumi program against a monitor that records every registration and mocks AWS."""

from __future__ import annotations

import asyncio
import contextvars
import json
import runpy
import threading
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from unittest.mock import patch

import pulumi
import pytest
import yaml
from pulumi.runtime import mocks, resource, rpc, set_all_config
from pulumi.runtime.mocks import MockCallArgs, MockMonitor, MockResourceArgs, Mocks
from pulumi.runtime.proto.source_pb2 import StackTrace
from pulumi.runtime.settings import SETTINGS, get_root_resource
from pulumi.runtime.stack import run_pulumi_func

from quorate import testing
from quorate_lab.pulumi_engine.monitor import InvokeRefused

ROOT = Path(__file__).resolve().parents[3]
PROGRAM = ROOT / "infra" / "__main__.py"
ACCOUNT = "123456789012"
ZONES = {
    f"us-east-1{letter}": f"use1-az{number}"
    for letter, number in zip("abcdef", (6, 1, 2, 4, 3, 5), strict=True)
}
SIZES = {"t3.small": (2, 2048), "m7i.xlarge": (4, 16384)}
CONSTRAINED = "use1-az3"
OPT_OUTS = dict.fromkeys(("backup", "durableVolumes", "pinVolumes", "autoRebalance"), False)


@dataclass(frozen=True)
class Recorded:
    """One resource registration, with every output resolved."""

    type: str
    name: str
    urn: str
    parent: str
    inputs: dict[str, Any]
    custom: bool
    dependencies: frozenset[str]
    ignored: tuple[str, ...]
    delete_before_replace: bool
    protected: bool
    retained: bool
    """Whether AWS keeps it when the program no longer declares it."""
    delete_timeout: str


@dataclass
class Stack:
    """The resources and outputs that a run of the program declared."""

    resources: list[Recorded] = field(default_factory=list)
    outputs: dict[str, Any] = field(default_factory=dict)
    calls: list[str] = field(default_factory=list)
    providers: set[str] = field(default_factory=set)
    """The providers of all AWS lookups and resources; "" is the default one."""

    def of(self, type_: str) -> list[Recorded]:
        return [item for item in self.resources if item.type == type_]

    def one(self, type_: str, name: str) -> Recorded:
        found = [item for item in self.of(type_) if item.name == name]
        assert len(found) == 1, f"{len(found)} of {type_} are named {name}"
        return found[0]

    @property
    def custom(self) -> list[Recorded]:
        return [item for item in self.resources if item.custom]


class Answers(testing.Mocks):
    """Mock AWS with readable IDs and ARNs, a constrained zone, and optionally a deployed stack.

    Every SSM parameter is at version 7, and each of `labels` is on one of its versions. `outputs` come from
    the stack's last `up`, and `documents` are the items in its table.
    """

    def __init__(
        self,
        *labels: str,
        outputs: Mapping[str, Any] | None = None,
        documents: Mapping[str, str] | None = None,
    ) -> None:
        super().__init__()
        self.zones = ZONES
        self._labels, self._outputs, self._documents = labels, outputs or {}, documents or {}

    def call(self, args: MockCallArgs) -> dict[str, Any]:
        result = super().call(args)
        match args.token.rpartition(":")[2]:
            case "getParameter":
                label = args.args["name"].partition(":")[2]
                if label and label not in self._labels and not label.isdigit():
                    raise InvokeRefused("api error ParameterVersionNotFound: no such version")
                result["version"] = 7
            case "readStackOutputs":
                result["outputs"] = dict(self._outputs)
            case "getTableItem":
                item = json.loads(args.args["key"])["id"]["S"]
                if item not in self._documents:
                    raise InvokeRefused("reading DynamoDB Table Item: couldn't find resource")
                result["item"] = json.dumps({"document": {"S": self._documents[item]}})
            case "getInstanceType":
                if args.args["instanceType"] not in SIZES:
                    raise InvokeRefused("no matching EC2 Instance Type found")
                result["defaultVcpus"], result["memorySize"] = SIZES[args.args["instanceType"]]
            case "getAvailabilityZones" if args.args.get("filters"):
                result["zoneIds"] = [CONSTRAINED]
            case "getLogGroup":
                raise InvokeRefused("reading CloudWatch Logs Log Group: empty result")
        return result

    def new_resource(self, args: MockResourceArgs) -> tuple[str | None, dict[str, Any]]:
        kind = args.typ.rsplit(":", 1)[-1]
        outputs = dict(args.inputs)
        match kind:
            case "Bucket":
                outputs |= {"bucket": args.inputs.get("bucket", args.name)}
            case "Key":
                outputs |= {"keyId": f"id-of-{args.name}", "arn": f"arn:of:key/{args.name}"}
            case "Instance":
                secrets = [{"secretArn": f"arn:of:secret/{args.name}"}]
                outputs |= {
                    "address": f"{args.name}.example",
                    "resourceId": "db-1",
                    "masterUserSecrets": secrets,
                }
            case "LaunchTemplate":
                outputs |= {"latestVersion": 7}
            case "VpcEndpoint" if args.inputs["vpcEndpointType"] == "Gateway":
                outputs |= {"prefixListId": f"pl-{args.name}"}
            case "LoadBalancer":
                outputs |= {"arn": f"arn:of:{args.name}", "dnsName": f"{args.name}.example", "zoneId": "Z1"}
            case "InstanceProfile" | "Policy" | "TargetGroup":
                outputs |= {"arn": f"arn:of:{kind}/{args.inputs['name']}"}
            case "Role":
                outputs |= {"arn": f"arn:of:{kind}/{args.inputs['name']}", "uniqueId": "AROAEXAMPLE"}
        return f"{kind}/{args.name}", outputs


class Recorder(MockMonitor):
    """Records each registration and lookup."""

    def __init__(self, answers: Mocks) -> None:
        super().__init__(answers)
        self.stack = Stack()
        self.lock = threading.Lock()

    def Invoke(self, request: Any) -> Any:
        self.stack.calls.append(request.tok)
        if request.tok.startswith("aws:"):
            self.stack.providers.add(request.provider)
        return super().Invoke(request)

    def RegisterResource(self, request: Any) -> Any:
        with self.lock:
            response = super().RegisterResource(request)
            if request.type == "pulumi:pulumi:Stack":
                return response
            if request.type.startswith("aws:"):
                self.stack.providers.add(request.provider)
            self.stack.resources.append(
                Recorded(
                    type=request.type,
                    name=request.name,
                    urn=response.urn,
                    parent=request.parent,
                    inputs=rpc.deserialize_properties(request.object),
                    custom=request.custom,
                    dependencies=frozenset(request.dependencies),
                    ignored=tuple(request.ignoreChanges),
                    delete_before_replace=request.deleteBeforeReplace,
                    protected=request.protect,
                    retained=request.retainOnDelete,
                    delete_timeout=request.customTimeouts.delete,
                )
            )
            return response


def stack_file(name: str) -> dict[str, str]:
    """Return Pulumi.<name>.yaml as the CLI passes it: strings, with JSON for structured values."""
    config = yaml.safe_load((ROOT / f"Pulumi.{name}.yaml").read_text())["config"]
    return {key: value if isinstance(value, str) else json.dumps(value) for key, value in config.items()}


def run(
    config: Mapping[str, str],
    *,
    stack: str = "lab",
    answers: Mocks | None = None,
    program: Callable[[], Any] | None = None,
    project: str = "quorate",
    preview: bool = False,
) -> tuple[Stack, Exception | None]:
    """Run the program, and return what it declared and the error that it raised, if any."""
    recorder = Recorder(answers or Answers())
    # Pulumi captures an unused stack trace for each resource, which takes a quarter of the time.
    with patch.object(resource, "_get_stack_trace", StackTrace):
        # Pulumi keeps its settings in context variables
        return recorder.stack, contextvars.Context().run(
            _run, recorder, config, program or _program, stack=stack, project=project, preview=preview
        )


def _run(
    recorder: Recorder, config: Mapping[str, str], program: Callable[[], Any], **options: Any
) -> Exception | None:
    loops = []

    def new_loop():
        loops.append(loop := asyncio.new_event_loop())
        asyncio.set_event_loop(loop)
        return loop

    loop = new_loop()
    # Pulumi's mocks would otherwise create a loop in each thread and never close it.
    loop.set_default_executor(executor := ThreadPoolExecutor(initializer=new_loop))
    loop.set_exception_handler(lambda loop, context: None)
    try:
        mocks.set_mocks(recorder.mocks, monitor=recorder, **options)
        # Drop outputs that an earlier run never resolved, for example after a refusal.
        SETTINGS.outputs.clear()
        set_all_config(dict(config))
        try:
            loop.run_until_complete(run_pulumi_func(lambda: program() and None))
            outputs = get_root_resource().outputs
            recorder.stack.outputs = {key: _plain(loop, value) for key, value in outputs.items()}
        except Exception as error:  # noqa: BLE001 - each test asserts which error it expects
            return error
        return None
    finally:
        executor.shutdown()
        for created in loops:
            created.close()


def _program() -> None:
    runpy.run_path(str(PROGRAM), run_name="__main__")


def _plain(loop: asyncio.AbstractEventLoop, value: Any) -> Any:
    async def resolve() -> Any:
        return await pulumi.Output.from_input(value).future()

    return loop.run_until_complete(resolve())


Deploy = Callable[..., Stack]
Refusal = Callable[..., tuple[str, Stack]]


def changed(**keys: Any) -> dict[str, str]:
    """Return the lab's configuration with these keys set, or removed if they are None.

    It opts out of the protections that apply to every stack, so that a test can show what one of them adds.
    """
    config = stack_file("lab")
    for key, value in (OPT_OUTS | keys).items():
        if value is None:
            config.pop(f"quorate:{key}", None)
        else:
            config[f"quorate:{key}"] = value if isinstance(value, str) else json.dumps(value)
    return config


@pytest.fixture(scope="session")
def deploy() -> Deploy:
    """Run the program with changes to the lab's configuration. Each configuration runs only once."""
    done: dict[str, Stack] = {}

    def deployed(stack: str = "lab", **keys: Any) -> Stack:
        config = changed(**keys)
        known = json.dumps([stack, config], sort_keys=True)
        if known not in done:
            done[known], error = run(config, stack=stack)
            assert error is None, error
        return done[known]

    return deployed


@pytest.fixture(scope="session")
def refusal() -> Refusal:
    """Run the program, which must refuse. Return the message and the resources declared until then."""

    def refused(
        stack: str = "lab", answers: Mocks | None = None, extra: Mapping[str, str] | None = None, **keys: Any
    ) -> tuple[str, Stack]:
        recorded, error = run({**changed(**keys), **(extra or {})}, stack=stack, answers=answers)
        assert type(error) is pulumi.RunError, error
        return str(error), recorded

    return refused


@pytest.fixture
def answers() -> type[Answers]:
    """The mock AWS class, which a test may subclass."""
    return Answers


@pytest.fixture(scope="session")
def example() -> Stack:
    """Runs the program with Pulumi.aws-example.yaml."""
    recorded, error = run(stack_file("aws-example"), stack="aws-example")
    assert error is None, error
    return recorded
