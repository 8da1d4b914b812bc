"""Lets a function accept the parameters that it had in an earlier release."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from inspect import signature
from typing import ParamSpec, TypeVar

P = ParamSpec("P")
T = TypeVar("T")


def also_accepts(earlier_form: Callable[..., T]) -> Callable[[Callable[P, T]], Callable[P, T]]:
    """Send each call that fits the parameters of `earlier_form` to it. No call may fit both forms."""

    def decorate(current: Callable[P, T]) -> Callable[P, T]:
        @wraps(current)
        def dispatch(*args: P.args, **kwargs: P.kwargs) -> T:
            try:
                signature(earlier_form).bind(*args, **kwargs)
                chosen = earlier_form
            except TypeError:
                chosen = current
            return chosen(*args, **kwargs)

        vars(dispatch)["earlier_form"] = earlier_form
        return dispatch

    return decorate
