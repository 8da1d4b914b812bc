"""Read and validate Compose files. This needs no cluster, so it runs before a connection is opened."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field

from quorate.deploy.findings import Finding, InvalidFiles, Level
from quorate.deploy.read.compose import stack_config
from quorate.deploy.read.compose_document import ComposeDocument, locate, read_document, syntax_error
from quorate.deploy.read.dependencies import read_dependencies
from quorate.deploy.read.env_files import read_variables
from quorate.deploy.read.ignored_keys import ignored_keys
from quorate.deploy.read.stack_file import FileService, read_stack_file
from quorate.deploy.read.unsupported_keys import explains, invalid_definitions, no_image
from quorate.deploy.read.variables.expressions import expression_findings
from quorate.deploy.read.variables.sources import VariableSources, read_sources
from quorate.errors import Explanation, UsageError

OLD_CLI = "`docker stack config` requires Docker CLI 23 or newer"


@dataclass(frozen=True)
class ComposeFiles:
    """The files to deploy. `services` is None if the Docker CLI cannot print them.

    `version` is the Compose format version. `counts` overrides replica counts by service. `findings` are
    those of the readers that have run so far. Without `sources`, variables are not compared with Compose's.
    """

    names: Sequence[str]
    services: Mapping[str, FileService] | None
    with_registry_auth: bool = False
    version: str = ""
    counts: Mapping[str, int] = field(default_factory=dict)
    variables: Mapping[str, str] = field(default_factory=dict, repr=False)
    content_names: bool = False
    _: KW_ONLY
    findings: Sequence[Finding] = ()
    sources: VariableSources | None = None
    texts: Sequence[str] = field(default=(), repr=False)


def read_files(stack: str, names: Sequence[str], env_files: Sequence[str] = ()) -> ComposeFiles:
    """Raises UsageError if the files are invalid. It is InvalidFiles if their keys are at fault."""
    findings: list[Finding] = []

    def add_difference(file: str, line: int, message: Explanation) -> None:
        findings.append(Finding("env-file", stack, message.cause, message.remedy, file, line))

    variables = read_variables(env_files, add_difference)
    documents = [read_document(name) for name in names]
    sources = read_sources(stack, documents, variables if env_files else None)
    findings += expression_findings(stack, documents, sources)
    try:
        printed = stack_config(names, variables)
    except UsageError as error:
        _check_syntax(documents, str(error))
        # The Docker CLI stops at its first error, and often names neither the key nor the line.
        invalid = list(invalid_definitions(stack, documents, rejected=True))
        if not invalid and not findings:
            raise
        if not invalid or not explains(str(error)):
            invalid.append(Finding("invalid-file", stack, str(error)))
        ignored = ignored_keys(stack, documents, ordered=True)
        raise InvalidFiles([*findings, *ignored, *invalid]) from None
    ordered = bool(read_dependencies(stack, documents, variables))
    services = None if printed is None else read_stack_file(stack, printed)
    if services is None:
        findings.append(Finding("check-skipped", stack, f"changed settings are not listed: {OLD_CLI}"))
    elif not services:
        raise UsageError(
            f"{', '.join(names):.200} defines no services. To remove a stack, use `docker stack rm`"
        )
    findings += invalid_definitions(stack, documents, rejected=False)
    findings += _empty_images(stack, documents, services or {})
    if any(finding.level is Level.PROBLEM for finding in findings):
        _check_syntax(documents)
        raise InvalidFiles([*findings, *ignored_keys(stack, documents, ordered=ordered)])
    texts = [document.text for document in documents]
    return ComposeFiles(names, services, variables=variables, findings=findings, sources=sources, texts=texts)


def _check_syntax(documents: Sequence[ComposeDocument], docker_error: str = "") -> None:
    if fault := syntax_error(documents, docker_error):
        file, cause = fault
        raise UsageError(f"{file:.200} is not valid YAML: {cause:.300}")


def _empty_images(
    stack: str, documents: Sequence[ComposeDocument], services: Mapping[str, FileService]
) -> Iterator[Finding]:
    for name, service in services.items():
        if not service.image:
            file, line = locate(documents, "services", name.removeprefix(f"{stack}_"))
            yield no_image(name, file, line)
