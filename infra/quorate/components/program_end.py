"""Exit a refused or interrupted program without a traceback.

Pulumi's language host runs the program in a subprocess and reports every failure status except one as an
unhandled error. It also interrupts the program when a resource fails, which makes Python print a traceback.
"""

from __future__ import annotations

import os
import signal
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path
from types import TracebackType
from typing import NoReturn

import pulumi

PROCESS = "pulumi-language-python-exec"
"""The script that the language host runs (sdk/python/cmd in the Pulumi repository)."""
REASON_SHOWN = 32
"""The exit status that tells the language host that the error was already reported."""
_ENGINE_STOPPED = "Resource monitor has terminated"


def refuse(reason: str) -> NoReturn:
    """Log the reason and exit. If the program is embedded in another process, raise `RunError` instead."""
    if not _is_process_of_host():
        raise pulumi.RunError(reason) from None
    pulumi.log.error(reason)
    sys.stdout.flush()
    # The script of Pulumi 3.281 fails on any exception, even SystemExit, if the SDK is older than the CLI.
    os._exit(REASON_SHOWN)


def end_when_interrupted() -> None:
    """Exit quietly on SIGINT, or when the engine stops first, because Pulumi has reported the failure.

    A user's program keeps its own handler of SIGINT, and its hook for other exceptions.
    """
    if not _is_process_of_host():
        return
    if signal.getsignal(signal.SIGINT) is signal.default_int_handler:
        signal.signal(signal.SIGINT, lambda *_: os._exit(REASON_SHOWN))
    sys.excepthook = partial(_end_if_engine_stopped, sys.excepthook)


def _end_if_engine_stopped(
    report: Callable[..., object],
    kind: type[BaseException],
    error: BaseException,
    traceback: TracebackType | None,
) -> None:
    # With an SDK that is older than the CLI, the script fails while it handles the SDK's error.
    if isinstance(error.__context__, pulumi.RunError) and _ENGINE_STOPPED in str(error.__context__):
        os._exit(REASON_SHOWN)
    report(kind, error, traceback)


def _is_process_of_host() -> bool:
    return any(Path(token).name == PROCESS for token in sys.orig_argv)
