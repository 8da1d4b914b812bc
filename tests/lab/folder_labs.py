"""Shares a lab among the tests of one folder, and stops it when the run moves to another folder.

A session fixture would last for the whole run, and eight idle hosts use a tenth of a core. pytest's "package"
scope needs an `__init__.py` in every folder.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager, ExitStack
from typing import Any, TypeVar

T = TypeVar("T")

_running = ExitStack()
_started: dict[object, Any] = {}


def lab_of_folder(start: Callable[[], AbstractContextManager[T]]) -> T:
    """Return the value that `start` yields, calling it only once per folder."""
    if start not in _started:
        _started[start] = _running.enter_context(start())
    return _started[start]


def end_labs_of_folder() -> None:
    """Take down all labs of the current folder. Safe to repeat."""
    _started.clear()
    _running.close()
