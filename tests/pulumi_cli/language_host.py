"""A Pulumi language host for Python. Like the official one, it runs each program in a separate process.

The CLI finds it on PATH and reads the port from its first line of output. It then calls Run once for the
preview and once for the update.
"""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import grpc
from google.protobuf import empty_pb2
from pulumi.automation._server import LanguageServer
from pulumi.runtime.proto import language_pb2, language_pb2_grpc

PROGRAM = Path(__file__).with_name("pulumi-language-python-exec")
EXIT_ERROR_REPORTED = 32
"""The exit code of a program that has already reported its error. Other codes mean an unhandled error."""


class Host(LanguageServer):
    """Runs the program that a request names, as `python <main>` would."""

    def __init__(self, engine: str) -> None:
        super().__init__(lambda: None)
        self._engine = engine

    def Handshake(self, request: Any, context: Any) -> Any:
        return language_pb2.LanguageHandshakeResponse()

    def GetProgramDependencies(self, request: Any, context: Any) -> Any:
        return language_pb2.GetProgramDependenciesResponse()

    def Cancel(self, request: Any, context: Any) -> Any:
        return empty_pb2.Empty()

    def Run(self, request: Any, context: Any) -> Any:
        command = [sys.executable, str(PROGRAM), self._engine]
        with subprocess.Popen(command, stdin=subprocess.PIPE) as process:
            # The CLI cancels the call when a resource fails.
            context.add_callback(lambda: process.poll() is None and process.send_signal(signal.SIGINT))
            process.communicate(request.SerializeToString())
        if process.returncode in (0, EXIT_ERROR_REPORTED):
            return language_pb2.RunResponse(bail=process.returncode == EXIT_ERROR_REPORTED)
        return language_pb2.RunResponse(error=f"program exited with non-zero exit code: {process.returncode}")


def exit_with_parent(parent: int) -> None:
    """Exit when the parent CLI process exits or is killed."""
    while os.getppid() == parent:
        time.sleep(1)
    os._exit(1)


def main() -> None:
    # The CLI sends SIGINT when it has finished, and waits five seconds for this process to exit.
    signal.signal(signal.SIGINT, lambda *_: os._exit(0))
    threading.Thread(target=exit_with_parent, args=(os.getppid(),), daemon=True).start()
    server = grpc.server(
        ThreadPoolExecutor(4),
        options=[("grpc.max_receive_message_length", -1), ("grpc.max_send_message_length", -1)],
    )
    language_pb2_grpc.add_LanguageRuntimeServicer_to_server(Host(sys.argv[-1]), server)
    port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    sys.stdout.write(f"{port}\n")
    sys.stdout.flush()
    server.wait_for_termination()


if __name__ == "__main__":
    main()
