"""Asks AWS by the provider's functions, before any resource is declared."""

from __future__ import annotations

import re
from collections.abc import Awaitable, Callable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Any, TypeVar

import pulumi
from pulumi.runtime.sync_await import _sync_await
from pulumi_aws._utilities import get_invoke_opts_defaults

from quorate.errors import QuorateError, Unknown

Answer = TypeVar("Answer")
ABSENT = re.compile(
    r"Parameter(Version)?NotFound|ResourceNotFound|NoSuchEntity|NoSuchResource|couldn't find resource"
    r"|empty result|query returned no results|no matching [\w ]+ found",
    re.I,
)
"""How AWS says that something is not there, or the provider does (terraform-provider-aws, tfresource)."""
_PROVIDER: ContextVar[pulumi.ProviderResource | None] = ContextVar("provider", default=None)


def aws_provider(opts: pulumi.ResourceOptions | None) -> pulumi.ProviderResource | None:
    """Return the AWS provider that a component with these options uses, or None for the default."""
    if opts is None:
        return None
    listed = opts.providers.values() if isinstance(opts.providers, Mapping) else opts.providers or ()
    inherited = opts.parent.get_provider("aws:ec2/vpc:Vpc") if opts.parent else None
    return next((one for one in (*listed, opts.provider) if one and one.package == "aws"), inherited)


@contextmanager
def using_provider(opts: pulumi.ResourceOptions | None) -> Iterator[None]:
    """Send every lookup in the block to the AWS provider of `opts`."""
    token = _PROVIDER.set(aws_provider(opts))
    try:
        yield
    finally:
        _PROVIDER.reset(token)


def invoke_options() -> pulumi.InvokeOptions:
    """Return the options for a lookup with the current provider."""
    return get_invoke_opts_defaults().merge(pulumi.InvokeOptions(provider=_PROVIDER.get()))


def is_absent(error: Exception) -> bool:
    """Says whether a function of the provider failed because AWS has no such thing."""
    return ABSENT.search(str(error)) is not None


def ask_aws(what: str, ask: Callable[[], Answer]) -> Answer:
    """Returns AWS's answer; Unknown with `what` was not said where there is none."""
    try:
        return ask()
    except QuorateError:
        raise
    except Exception as error:  # Pulumi raises a plain Exception for an invoke that failed
        raise _not_said(what, error) from error


async def require_answer(what: str, function: str, **arguments: Any) -> Mapping[str, Any]:
    """Returns a function's result, an empty one where AWS has no such thing. Raises as `ask_aws` does."""
    try:
        return await _invoke(function, arguments)
    except QuorateError:
        raise
    except Exception as error:  # as in ask_aws
        raise _not_said(what, error) from error


class Questions:
    """Asks what the program can do without, and remembers what AWS has denied or not answered."""

    def __init__(self) -> None:
        self.unanswered: dict[str, str] = {}
        """The reason, by the subject of the question."""

    async def ask(self, subject: str, function: str, **arguments: Any) -> Mapping[str, Any] | None:
        """Returns a function's result, an empty one where AWS has no such thing, None without an answer."""
        try:
            return await _invoke(function, arguments)
        except QuorateError:
            raise
        except Exception as error:  # noqa: BLE001 - as in ask_aws
            self.unanswered[subject] = _one_line(error)
            return None

    def warning(self) -> str:
        """Returns one line with all subjects that went unanswered, and the reason for the first."""
        subjects = sorted(self.unanswered)
        return (
            f"preflight goes on without a check of {', '.join(subjects)}, as AWS did not answer "
            f"({self.unanswered[subjects[0]]}); docs/aws.md lists the rights that it takes"
        )


def wait_for_answers(questions: Awaitable[Answer]) -> Answer:
    """Waits for questions that are asked side by side, as Pulumi's own functions wait for a single one."""
    return _sync_await(questions)


async def _invoke(function: str, arguments: Mapping[str, Any]) -> Mapping[str, Any]:
    # The typed functions of pulumi_aws either block or, as outputs, end the program with their failure.
    # Without their options, which name the version, Pulumi would start a second provider.
    try:
        return await pulumi.runtime.invoke_async(function, arguments, invoke_options()) or {}
    except Exception as error:  # as in ask_aws
        if not is_absent(error):
            raise
        return {}


def _not_said(what: str, error: Exception) -> Unknown:
    return Unknown(
        f"could not read {what}: {_one_line(error)}; nothing was changed. "
        "Check credentials, aws:region and the network, then retry"
    )


def _one_line(error: Exception) -> str:
    return " ".join(str(error).split())
