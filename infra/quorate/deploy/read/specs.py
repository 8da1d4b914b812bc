"""Read the specs to deploy, from Compose files or from a revision. Nothing here changes the swarm."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

from quorate.contract.service_roles import LABEL_AWS_ROLE, ROLE_NAME, role_variables
from quorate.deploy.edge_network import without_edge_aliases
from quorate.deploy.findings import Finding
from quorate.deploy.read.convert import convert
from quorate.deploy.read.files import ComposeFiles
from quorate.deploy.read.ignored_keys import cli_findings, ignored_keys
from quorate.deploy.read.modes import Target, WrittenMode, invalid_modes, stack_modes, with_written_modes
from quorate.deploy.read.privileges import supports_privileges, with_privileges
from quorate.deploy.read.request import DeployRequest
from quorate.deploy.read.role_token import with_token_files
from quorate.deploy.read.secret_sources import with_secret_values
from quorate.deploy.read.variables.environments import environment_findings
from quorate.deploy.read.variables.interpolation import docker_value
from quorate.deploy.read.volume_sizes import with_plain_sizes
from quorate.deploy.revisions.store import Revision
from quorate.deploy.stack_specs import Fingerprints, Objects, StackSpecs, with_container
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.rules.service_roles import environment_of
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import as_written


@dataclass(frozen=True)
class StackInput:
    """The specs as `source` defines them. `existing` has the swarm's objects of the kinds that they use."""

    source: ComposeFiles | Revision
    specs: StackSpecs
    existing: Objects
    findings: Sequence[Finding] = ()
    modes: Mapping[str, Mapping[Target, WrittenMode]] = field(default_factory=dict)
    """The modes in the files, by service."""


def read_specs(request: DeployRequest, source: ComposeFiles | Revision) -> StackInput:
    """Convert the files and fill their secrets, or take the specs of a revision without its migrations."""
    findings: list[Finding] = []
    modes = {}
    if isinstance(source, Revision):
        skipped = set(source.migrations)
        if request.rules:
            skipped.update(request.rules.untouched)
        specs = StackSpecs({name: spec for name, spec in source.specs.items() if name not in skipped})
        if not source.converged:
            cause = f"revision {source.number} was not seen to converge, and may be a mix of two releases"
            remedy = "Choose one that --revisions lists as converged"
            findings.append(Finding("revision-not-converged", request.stack, cause, remedy))
    else:
        converted = without_edge_aliases(_convert(request, source))
        specs = with_role_variables(with_plain_sizes(converted).with_counts(source.counts))
        specs = with_token_files(request.stack, specs, _running_with_role(request, specs))
        specs = with_secret_values(specs, request.readers.read_secret)
        sets_privileges = request.ask(supports_privileges)
        if sets_privileges:
            specs = with_privileges(request.stack, specs, request.documents)
        variables = source.sources.docker if source.sources else {}
        modes = stack_modes(request.stack, request.documents, partial(docker_value, variables=variables))
        services = dict(specs.services)
        for name in sorted(modes.keys() & services.keys()):
            services[name] = with_written_modes(services[name], modes[name])
            findings += invalid_modes(name, modes[name])
        specs = replace(specs, services=services)
        inspected = not any(document.error for document in request.documents)
        findings += source.findings
        if source.sources:
            findings += environment_findings(
                request.stack, request.documents, source.sources, converted.services
            )
        ordered = bool(request.dependencies)
        findings += ignored_keys(
            request.stack, request.documents, ordered=ordered, sets_privileges=sets_privileges
        )
        findings += cli_findings(request.stack, specs.warnings, inspected=inspected)
    # An older client stores pins in its revisions.
    specs = replace(specs, services={name: as_written(spec) for name, spec in specs.services.items()})
    gets_files = bool(request.rules and request.rules.complete_setups)
    existing = {
        kind: request.ask(partial(StackEngine.objects, kind=kind)) if gets_files or specs.uses(kind) else {}
        for kind in specs.objects
    }
    return StackInput(source, specs, existing, findings, modes)


def fingerprints_of(source: ComposeFiles | Revision) -> Mapping[str, Fingerprints]:
    """Return the digests of each service's settings in its Compose files."""
    if isinstance(source, Revision):
        return source.fingerprints
    return {name: file_service.fingerprints for name, file_service in (source.services or {}).items()}


def with_role_variables(specs: StackSpecs) -> StackSpecs:
    """Add the variables that each service's label stands for. Variables that it sets itself are kept."""
    return replace(specs, services={name: _with_role(spec) for name, spec in specs.services.items()})


def _with_role(spec: Raw) -> Raw:
    service = SwarmService(id="", version=0, spec=spec)
    role = service.labels.get(LABEL_AWS_ROLE, "")
    environment = environment_of(service)
    if not ROLE_NAME.fullmatch(role):
        return spec
    assignments = (entry.partition("=") for entry in environment)
    defined = {name for name, _, _ in assignments}
    added = [f"{name}={value}" for name, value in role_variables(role).items() if name not in defined]
    # Sorted like the Docker CLI's, so that a plain deployment with the same variables restarts nothing.
    return with_container(spec, {"Env": sorted([*environment, *added])}) if added else spec


def _running_with_role(request: DeployRequest, specs: StackSpecs) -> dict[str, Raw]:
    """Return the present specs of the services that ask for a role."""
    names = [name for name, spec in specs.services.items() if LABEL_AWS_ROLE in (spec.get("Labels") or {})]
    live = {name: request.ask(partial(StackEngine.service, name=name)) for name in names}
    return {name: service.spec for name, service in live.items() if service}


def _convert(request: DeployRequest, files: ComposeFiles) -> StackSpecs:
    options = ["--with-registry-auth"] if files.with_registry_auth else []

    def run(engine: StackEngine) -> StackSpecs:
        return convert(
            engine,
            stack=request.stack,
            files=files.names,
            options=options,
            variables=files.variables,
            meanwhile=partial(request.meanwhile, engine),
            registry=request.readers.registry,
        )

    return request.ask(run)
