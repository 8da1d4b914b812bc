"""Run the Pulumi program in this process, against the lab's own resource monitor."""

from __future__ import annotations

import asyncio
import contextvars
import os
import runpy
import sys
import threading
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

import pulumi.runtime.config
from pulumi.errors import RunError
from pulumi.runtime import resource, settings, stack
from pulumi.runtime.proto.source_pb2 import StackTrace

from quorate.errors import Failed, QuorateError
from quorate_lab.pulumi_engine.run_record import SIGNAL_SECONDS

WORKERS: Final = 24
"""The number of concurrent registrations. They mostly wait for AWS."""

# Pulumi captures a stack trace for each resource, to report its source line. This engine does not show source
# lines, and capturing them takes a quarter of the program's time.
resource._get_stack_trace = StackTrace


@dataclass(frozen=True)
class Program:
    """A Pulumi program, with the stack and configuration to run it with."""

    path: Path
    project: str
    stack: str
    config: Mapping[str, str]

    def run(self, monitor: Any, log: Any, *, preview: bool) -> None:
        """Run the Pulumi program in a separate thread, and wait for it to finish.

        If the program fails, raises a QuorateError with a short message.
        """
        raised: list[BaseException] = []

        def main() -> None:
            # A new context for every run: Pulumi's runtime keeps its settings in context variables.
            contextvars.Context().run(self._main, monitor, log, preview, raised)

        with _working_directory(self.path.parent):
            thread = threading.Thread(target=main, name="pulumi-program")
            thread.start()
            while thread.is_alive():
                thread.join(SIGNAL_SECONDS)
        if raised:
            raise _one_line(raised[0], self.path.parent) from raised[0]

    def _main(self, monitor: Any, log: Any, preview: bool, raised: list[BaseException]) -> None:
        loop = asyncio.new_event_loop()
        asyncio.set_event_loop(loop)
        # The run reports a failure once; asyncio would report it again with a traceback.
        loop.set_exception_handler(lambda loop, context: None)
        executor = ThreadPoolExecutor(WORKERS, thread_name_prefix="register")
        loop.set_default_executor(executor)
        try:
            self._configure(monitor, log, preview)
            loop.run_until_complete(stack.run_in_stack(self._call))
        except BaseException as error:  # noqa: BLE001 - handed to the caller's thread
            raised.append(error)
        finally:
            executor.shutdown(wait=True)
            loop.close()

    def _configure(self, monitor: Any, log: Any, preview: bool) -> None:
        settings.configure(
            settings.Settings(
                project=self.project,
                stack=self.stack,
                monitor=monitor,
                engine=log,
                dry_run=preview,
                organization="organization",
                root_directory=str(self.path.parent),
            )
        )
        pulumi.runtime.config.set_all_config(dict(self.config), [])

    def _call(self) -> None:
        runpy.run_path(str(self.path), run_name="__main__")


@contextmanager
def _working_directory(directory: Path) -> Iterator[None]:
    """Change to a directory and put it first on the import path, as the Pulumi CLI does for a program."""
    before = Path.cwd()
    modules = set(sys.modules)
    sys.path.insert(0, str(directory))
    os.chdir(directory)
    try:
        yield
    finally:
        os.chdir(before)
        sys.path.remove(str(directory))
        for name in set(sys.modules) - modules:
            # The next run must read the program's own modules again; the lab's stay loaded.
            file = getattr(sys.modules[name], "__file__", None)
            if file and _is_program_file(Path(file), directory) and not name.startswith("quorate"):
                del sys.modules[name]


def _is_program_file(file: Path, directory: Path) -> bool:
    """Return whether a file is the project's own, and not a library in a virtual environment inside it."""
    return file.is_relative_to(directory) and "site-packages" not in file.relative_to(directory).parts


def _one_line(error: BaseException, directory: Path) -> QuorateError:
    if isinstance(error, QuorateError):
        return error
    if isinstance(error, RunError):
        return Failed("\n".join(" ".join(line.split()) for line in str(error).splitlines()))
    if isinstance(error, SystemExit):
        return Failed(f"the program exited with code {error.code}")
    message = " ".join(str(error).split())
    return Failed(f"the program failed{_position(error, directory)}: {type(error).__name__}: {message}")


def _position(error: BaseException, directory: Path) -> str:
    position = ""
    trace = error.__traceback__
    while trace is not None:
        file = Path(trace.tb_frame.f_code.co_filename)
        if _is_program_file(file, directory):
            position = f" at {file.relative_to(directory)}:{trace.tb_lineno}"
        trace = trace.tb_next
    return position
