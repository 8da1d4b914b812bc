"""AWS lookups through provider functions, made before a cluster declares resources."""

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
    r"|NoSuchHostedZone|empty result|query returned no results|no matching [\w ]+ found",
    re.I,
)
"""Matches not-found errors from AWS and from the provider (terraform-provider-aws, tfresource)."""
_PROVIDER: ContextVar[pulumi.ProviderResource | None] = ContextVar("provider", default=None)


def aws_provider(opts: pulumi.ResourceOptions | None) -> pulumi.ProviderResource | None:
    """Return the AWS provider that a component with these options uses, or None for the default."""
    if opts is None:
        return None
    listed = opts.providers.values() if isinstance(opts.providers, Mapping) else opts.providers or ()
    inherited = opts.parent.get_provider("aws:ec2/vpc:Vpc") if opts.parent else None
    return next(
        (provider for provider in (*listed, opts.provider) if provider and provider.package == "aws"),
        inherited,
    )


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
    """Return whether a provider function failed because the resource does not exist."""
    return ABSENT.search(str(error)) is not None


def invoke_aws(what: str, ask: Callable[[], Answer]) -> Answer:
    """Return the result of `ask`. On failure, raise `Unknown` with `what` as the subject."""
    try:
        return ask()
    except QuorateError:
        raise
    except Exception as error:  # Pulumi raises a plain Exception for an invoke that failed
        raise _unavailable(what, error) from error


async def require_answer(what: str, function: str, **arguments: Any) -> Mapping[str, Any]:
    """Return a function's result, which is empty if nothing was found. Raise `Unknown` on failure."""
    try:
        return await _invoke(function, arguments)
    except QuorateError:
        raise
    except Exception as error:  # as in invoke_aws
        raise _unavailable(what, error) from error


class Questions:
    """Runs optional lookups and records those that fail."""

    def __init__(self) -> None:
        self.unanswered: dict[str, str] = {}
        """The error of each failed lookup, by subject."""

    async def ask(self, subject: str, function: str, **arguments: Any) -> Mapping[str, Any] | None:
        """Return a function's result: empty if nothing was found, or None if the request failed."""
        try:
            return await _invoke(function, arguments)
        except QuorateError:
            raise
        except Exception as error:  # noqa: BLE001 - as in invoke_aws
            self.unanswered[subject] = _one_line(error)
            return None

    def warning(self) -> str:
        """Return one line that lists the skipped checks and the first error."""
        subjects = sorted(self.unanswered)
        return (
            f"preflight could not check {', '.join(subjects)} ({self.unanswered[subjects[0]]}); "
            "`quorate docs nodes preflight` lists the required permissions"
        )


class RequiredAnswers(Questions):
    """Runs the same lookups as `Questions`, but raises `Unknown` if one fails."""

    async def ask(self, subject: str, function: str, **arguments: Any) -> Mapping[str, Any] | None:
        return await require_answer(subject, function, **arguments)


def wait_for_responses(questions: Awaitable[Answer]) -> Answer:
    """Block until an awaitable completes, as Pulumi's synchronous functions do."""
    return _sync_await(questions)


async def _invoke(function: str, arguments: Mapping[str, Any]) -> Mapping[str, Any]:
    # The typed pulumi_aws functions either block or, in Output form, fail the whole program. Their default
    # options include the provider version; without it, Pulumi would start a second provider.
    try:
        return await pulumi.runtime.invoke_async(function, arguments, invoke_options()) or {}
    except Exception as error:  # as in invoke_aws
        if not is_absent(error):
            raise
        return {}


def _unavailable(subject: str, error: Exception) -> Unknown:
    return Unknown(
        f"could not read {subject}: {_one_line(error)}; nothing was changed. "
        "Check credentials, aws:region and the network, then retry"
    )


def _one_line(error: Exception) -> str:
    return " ".join(str(error).split())
