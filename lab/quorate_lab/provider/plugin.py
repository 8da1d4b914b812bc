"""`pulumi-resource-aws`: serve the lab's provider over Pulumi's plugin protocol.

The Pulumi CLI finds it on PATH after `eval "$(quorate lab env)"`, reads the port from its first output line
and connects over gRPC on loopback. It manages only this lab's cloud, regardless of configuration.
"""

from __future__ import annotations

import os
import signal
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from importlib.metadata import version
from typing import Any, Final, NoReturn

import grpc
from google.protobuf import any_pb2, empty_pb2
from pulumi.runtime.proto import plugin_pb2, provider_pb2, provider_pb2_grpc, status_pb2

from quorate.errors import Failed, QuorateError
from quorate_lab.provider.configuration import NONCE_VARIABLE, Configuration
from quorate_lab.provider.provider import LiveResource, PartlyCreated, Provider
from quorate_lab.provider.values import Values
from quorate_lab.provider.wire import decode, encode

WORKERS: Final = 64
"""The number of concurrent calls. Auto Scaling group deletions block for a long time, in parallel."""
ORPHAN_CHECK_SECONDS: Final = 1.0
UNFINISHED: Final = "__unfinished"
"""Marks the outputs of a partially created resource.

The CLI then calls Update on the resource, often without any changed inputs.
"""


class Plugin(provider_pb2_grpc.ResourceProviderServicer):
    """Serves Pulumi's provider protocol, one method for each call."""

    def __init__(self, nonce: str) -> None:
        self._nonce = nonce
        self._provider: Provider | None = None

    @property
    def _configured(self) -> Provider:
        if self._provider is None:
            raise Failed("the lab's provider was not configured; the CLI must call Configure first")
        return self._provider

    def Handshake(self, request: Any, context: grpc.ServicerContext) -> Any:
        return provider_pb2.ProviderHandshakeResponse()

    def GetPluginInfo(self, request: Any, context: grpc.ServicerContext) -> Any:
        return plugin_pb2.PluginInfo(version=version("pulumi-aws"))

    def GetSchema(self, request: Any, context: grpc.ServicerContext) -> Any:
        return provider_pb2.GetSchemaResponse(schema="{}")

    def GetMapping(self, request: Any, context: grpc.ServicerContext) -> Any:
        return provider_pb2.GetMappingResponse()

    def GetMappings(self, request: Any, context: grpc.ServicerContext) -> Any:
        return provider_pb2.GetMappingsResponse()

    def Attach(self, request: Any, context: grpc.ServicerContext) -> Any:
        return empty_pb2.Empty()

    def Cancel(self, request: Any, context: grpc.ServicerContext) -> Any:
        if self._provider is not None:
            self._provider.cancel_waits()
        return empty_pb2.Empty()

    def CheckConfig(self, request: Any, context: grpc.ServicerContext) -> Any:
        return provider_pb2.CheckResponse(inputs=request.news)

    def DiffConfig(self, request: Any, context: grpc.ServicerContext) -> Any:
        # A changed endpoint is the same lab on another port. The nonce identifies the lab.
        return provider_pb2.DiffResponse(changes=provider_pb2.DiffResponse.DIFF_NONE)

    def Configure(self, request: Any, context: grpc.ServicerContext) -> Any:
        given = decode(request.args) or {
            name.removeprefix("aws:config:"): value for name, value in request.variables.items()
        }

        def configure() -> Any:
            self._provider = Provider.configure(Configuration.parse(given), self._nonce)
            return provider_pb2.ConfigureResponse(supportsPreview=True)

        return _respond_or_abort(context, configure)

    def Invoke(self, request: Any, context: grpc.ServicerContext) -> Any:
        def invoke() -> Any:
            result = self._configured.invoke(request.tok, decode(request.args))
            return provider_pb2.InvokeResponse(**{"return": encode(result)})

        return _respond_or_abort(context, invoke)

    def Check(self, request: Any, context: grpc.ServicerContext) -> Any:
        def check() -> Any:
            old, new = decode(request.olds), decode(request.news)
            type_ = _type(request)
            name = request.urn.rpartition("::")[2]
            checked = self._configured.check(type_, name, old, new, request.randomSeed)
            failures = [
                provider_pb2.CheckFailure(property=failure.property, reason=failure.reason)
                for failure in checked.failures
            ]
            return provider_pb2.CheckResponse(inputs=encode(checked.inputs), failures=failures)

        return _respond_or_abort(context, check)

    def Diff(self, request: Any, context: grpc.ServicerContext) -> Any:
        def diff() -> Any:
            difference = self._configured.diff(
                _type(request), decode(request.old_inputs), decode(request.news)
            )
            changes = (
                provider_pb2.DiffResponse.DIFF_SOME
                if difference.changed
                else provider_pb2.DiffResponse.DIFF_NONE
            )
            return provider_pb2.DiffResponse(
                changes=changes,
                diffs=difference.changed,
                replaces=difference.replaces,
                deleteBeforeReplace=difference.delete_before_replace,
            )

        return _respond_or_abort(context, diff)

    def Create(self, request: Any, context: grpc.ServicerContext) -> Any:
        type_ = _type(request)
        inputs = decode(request.properties)

        def create() -> Any:
            if request.preview:
                return provider_pb2.CreateResponse(
                    properties=encode(self._configured.preview_outputs(type_, inputs, None))
                )
            live = self._configured.create(type_, inputs, None, request.timeout)
            return provider_pb2.CreateResponse(id=live.id, properties=encode(live.outputs))

        try:
            return _respond_or_abort(context, create)
        except PartlyCreated as error:
            _abort_partly(context, error, inputs)

    def Read(self, request: Any, context: grpc.ServicerContext) -> Any:
        def read() -> Any:
            known = decode(request.inputs) or None
            live = self._configured.read(_type(request), request.id, known)
            if live is None:
                return provider_pb2.ReadResponse()
            return provider_pb2.ReadResponse(
                id=live.id, inputs=encode(live.inputs), properties=encode(live.outputs)
            )

        return _respond_or_abort(context, read)

    def Update(self, request: Any, context: grpc.ServicerContext) -> Any:
        def update() -> Any:
            type_ = _type(request)
            new = decode(request.news)
            outputs = decode(request.olds)
            unfinished = outputs.pop(UNFINISHED, False)
            old = LiveResource(request.id, decode(request.old_inputs), outputs)
            if request.preview:
                return provider_pb2.UpdateResponse(
                    properties=encode(self._configured.preview_outputs(type_, new, old))
                )
            if unfinished:
                old = self._finished(type_, old, request.timeout)
            updated = self._configured.update(type_, request.id, old, new, request.timeout)
            return provider_pb2.UpdateResponse(properties=encode(updated.outputs))

        try:
            return _respond_or_abort(context, update)
        except PartlyCreated as error:
            _abort_partly(context, error, decode(request.old_inputs))

    def _finished(self, type_: str, live: LiveResource, seconds: float) -> LiveResource:
        finished = self._configured.finish(type_, live.id, live.inputs, seconds)
        if finished is None:
            raise Failed(
                f"the partially created {type_} {live.id} is gone; run `pulumi refresh` to remove it from "
                "the state"
            )
        return LiveResource(live.id, live.inputs, finished.outputs)

    def Delete(self, request: Any, context: grpc.ServicerContext) -> Any:
        def delete() -> Any:
            inputs = decode(request.old_inputs) or decode(request.properties)
            self._configured.delete(_type(request), request.id, inputs, request.timeout)
            return empty_pb2.Empty()

        return _respond_or_abort(context, delete)


def _type(request: Any) -> str:
    return str(request.type or request.urn.split("::")[2].rpartition("$")[2])


def _respond_or_abort(context: grpc.ServicerContext, handler: Callable[[], Any]) -> Any:
    """Return the handler's result, or abort the gRPC call with its error message."""
    try:
        return handler()
    except PartlyCreated:
        raise
    except QuorateError as error:
        context.abort(grpc.StatusCode.UNKNOWN, str(error))


def _abort_partly(context: grpc.ServicerContext, error: PartlyCreated, inputs: Values) -> NoReturn:
    """Abort the gRPC call with a status that tells the Pulumi CLI that the resource is partly created."""
    details = any_pb2.Any()
    details.Pack(
        provider_pb2.ErrorResourceInitFailed(
            id=error.resource.id,
            properties=encode(error.resource.outputs | {UNFINISHED: True}),
            inputs=encode(inputs),
            reasons=[str(error)],
        )
    )
    code = grpc.StatusCode.UNKNOWN
    status = status_pb2.Status(code=code.value[0], message=str(error), details=[details])
    context.set_trailing_metadata((("grpc-status-details-bin", status.SerializeToString()),))
    context.abort(code, str(error))
    raise error


def _exit_with_parent(parent: int) -> None:
    while os.getppid() == parent:
        time.sleep(ORPHAN_CHECK_SECONDS)
    os._exit(0)


def main() -> None:
    """Serve the lab's Pulumi provider over gRPC until the parent Pulumi CLI process exits."""
    # The CLI starts plugins in their own process group, so Ctrl-C does not reach them. It sends SIGINT when
    # it has finished, and waits five seconds for the plugin to exit.
    signal.signal(signal.SIGINT, lambda *_: os._exit(0))
    threading.Thread(target=_exit_with_parent, args=(os.getppid(),), daemon=True).start()
    server = grpc.server(
        ThreadPoolExecutor(WORKERS),
        options=[("grpc.max_receive_message_length", -1), ("grpc.max_send_message_length", -1)],
    )
    provider_pb2_grpc.add_ResourceProviderServicer_to_server(
        Plugin(os.environ.get(NONCE_VARIABLE, "")), server
    )
    port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    sys.stdout.write(f"{port}\n")
    sys.stdout.flush()
    server.wait_for_termination()


if __name__ == "__main__":
    main()
