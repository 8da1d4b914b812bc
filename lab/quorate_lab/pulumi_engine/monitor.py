"""Serve Pulumi's resource monitor API in this process, and pass the program's resources on for deployment."""

from __future__ import annotations

from typing import Any, Final

import grpc
from google.protobuf import empty_pb2
from pulumi.runtime.mocks import MockCallArgs, MockMonitor, MockResourceArgs, Mocks
from pulumi.runtime.proto import engine_pb2, resource_pb2

from quorate.errors import Failed, QuorateError, UsageError
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsOutcomeUnknown, AwsRefused
from quorate_lab.provider.wire import Decoder, decode, encode
from quorate_lab.pulumi_engine.deployment import Deployment
from quorate_lab.pulumi_engine.providers import Providers
from quorate_lab.pulumi_engine.registration import Registration
from quorate_lab.pulumi_engine.run_record import RunRecord

STACK: Final = "pulumi:pulumi:Stack"
STACK_OUTPUTS: Final = "pulumi:pulumi:readStackOutputs"
"""The function that returns a stack's previous outputs. The lab supports only the program's own stack."""


class _NoMocks(Mocks):
    def call(self, args: MockCallArgs) -> tuple[dict[str, Any], list[tuple[str, str]] | None]:
        raise NotImplementedError(args.token)

    def new_resource(self, args: MockResourceArgs) -> tuple[str | None, dict[str, Any]]:
        raise NotImplementedError(args.typ)


class Monitor(MockMonitor):
    """Handles a Pulumi program's resource registrations and function calls, and collects its outputs."""

    def __init__(
        self,
        project: str,
        stack: str,
        deployment: Deployment,
        providers: Providers,
        record: RunRecord,
        *,
        last_outputs: Values,
    ) -> None:
        super().__init__(_NoMocks())
        self._last_outputs = last_outputs
        self._prefix = f"urn:pulumi:{stack}::{project}::"
        self._deployment = deployment
        self._providers = providers
        self._record = record
        self.outputs: Values = {}
        self.secret_outputs: set[str] = set()
        self.silences: list[AwsOutcomeUnknown] = []
        """The function calls that failed because AWS did not respond."""

    def make_urn(self, parent: str, type_: str, name: str) -> str:
        """Return a resource's URN as the Pulumi CLI builds it, with its parents' types except the stack's."""
        chain = parent.split("::")[2] if parent else ""
        parents = "" if chain in ("", STACK) else f"{chain}$"
        return f"{self._prefix}{parents}{type_}::{name}"

    def RegisterResource(self, request: Any) -> Any:
        urn = self.make_urn(request.parent, request.type, request.name)
        if request.type == STACK:
            return resource_pb2.RegisterResourceResponse(urn=urn)
        try:
            registration = Registration.of(request, urn)
        except UsageError as error:
            self._record.failed(None, error)
            return resource_pb2.RegisterResourceResponse(urn=urn, result=resource_pb2.Result.FAIL)
        resource = self._deployment.register(registration)
        if resource is None:
            return resource_pb2.RegisterResourceResponse(urn=urn, result=resource_pb2.Result.FAIL)
        outputs = resource.outputs if registration.custom else registration.inputs
        return resource_pb2.RegisterResourceResponse(urn=urn, id=resource.id, object=encode(outputs))

    def RegisterResourceOutputs(self, request: Any) -> Any:
        if request.urn.split("::")[2] == STACK:
            decoder = Decoder()
            self.outputs = decoder.struct(request.outputs)
            self.secret_outputs = decoder.secrets
        return empty_pb2.Empty()

    def ReadResource(self, request: Any) -> Any:
        urn = self.make_urn(request.parent, request.type, request.name)
        live = self._providers.of(request.provider).read(request.type, request.id, None)
        if live is None:
            raise self._failed(Failed(f"{request.type} {request.name}: {request.id} does not exist"))
        return resource_pb2.ReadResourceResponse(urn=urn, id=live.id, properties=encode(live.outputs))

    def Invoke(self, request: Any) -> Any:
        if request.tok == STACK_OUTPUTS:
            stack_outputs = {**decode(request.args), "outputs": self._last_outputs}
            return resource_pb2.ResourceInvokeResponse(**{"return": encode(stack_outputs)})
        try:
            result = self._providers.of(request.provider).invoke(request.tok, decode(request.args))
        except (AwsRefused, AwsOutcomeUnknown) as failure:
            # As with the CLI, the program may catch the failure and continue. Pulumi's SDK allows that only
            # for gRPC errors.
            if isinstance(failure, AwsOutcomeUnknown):
                self.silences.append(failure)
            raise InvokeRefused(str(failure)) from failure
        except QuorateError as error:
            raise self._failed(error) from error
        return resource_pb2.ResourceInvokeResponse(**{"return": encode(result)})

    def _failed(self, error: QuorateError) -> QuorateError:
        self._record.failed(None, error)
        return error


class InvokeRefused(grpc.RpcError):  # type: ignore[misc]
    """The gRPC error for a failed provider function call, as the Pulumi CLI's engine reports it."""

    def code(self) -> grpc.StatusCode:
        return grpc.StatusCode.UNKNOWN

    def details(self) -> str:
        return str(self)


class ProgramLog:
    """Forwards a Pulumi program's log messages, except debug messages, as deployment progress events."""

    def __init__(self, record: RunRecord) -> None:
        self._record = record

    def Log(self, request: Any) -> None:
        if request.severity != engine_pb2.DEBUG:
            self._record.note(
                " ".join(request.message.split()), is_warning=request.severity != engine_pb2.INFO
            )
