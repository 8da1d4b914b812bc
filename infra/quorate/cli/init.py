"""`quorate init`: create a Pulumi project for a new cluster."""

from __future__ import annotations

import argparse
import re
import textwrap
from collections.abc import Sequence
from contextlib import nullcontext
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

from quorate.cli.command import WIDTH, Parser, complain, new_parser
from quorate.cli.cost import cost_document, cost_lines
from quorate.cli.json_output import json_document
from quorate.errors import UsageError
from quorate.project.lab_install import docker_plugins

if TYPE_CHECKING:
    from quorate.app.init.file import Overlay
    from quorate.project.init.blueprint import Blueprint

EXAMPLES = """\
quorate init . --region eu-central-1 --domain example.com --size small
quorate init . --domain example.com --size small --github OWNER/REPO
quorate init . --cluster mine-prod --region eu-central-1
quorate init . --domain example.com -f compose.prod.yaml --public nginx:80
quorate init . --lab
quorate init mine --region us-east-1 --zones use1-az1    # offline"""
SIZES = """\
sizes:
  trial       one manager that also runs services; not fault tolerant
  small       three managers that also run services; survives the loss of a zone
  production  five managers and three workers; survives the loss of a zone"""
_DESCRIPTION = """\
Create a Pulumi project for a new cluster and estimate its monthly cost.
This creates nothing on AWS and never overwrites a file.

In an application's repository, the project goes into .quorate, which is added
to .dockerignore, and the application's settings into compose.quorate.yaml."""


def parser() -> Parser:
    """Describe the command's arguments."""
    command = new_parser("quorate init", _DESCRIPTION, EXAMPLES, SIZES)
    add = command.add_argument
    add("directory", metavar="DIR", type=_directory, help="Project directory; created if missing")
    add("--region", help="AWS region (default: from your AWS configuration)")
    add(
        "--zones", metavar="ID,ID,...", help="Zone IDs (default: look up zones that offer the instance types)"
    )
    add(
        "--size",
        choices=["trial", "small", "production"],
        help="Cluster size (default: trial; eight nodes for a lab without an application)",
    )
    add("--domain", help="Name for HTTPS; an application also gets its subdomains")
    add(
        "--dns",
        choices=["route53", "external"],
        help="The domain's DNS host (default: route53 if the account has its zone, or with --zones)",
    )
    add(
        "--notify",
        metavar="EMAIL",
        action="append",
        type=_email,
        help="Send alarms to this address (repeatable; adds alarms and logs to a trial)",
    )
    add("--github", metavar="OWNER/REPO", help="Deploy the application on every push to this repository")
    add("--cluster", metavar="NAME", help="Use an existing cluster, and write only compose.quorate.yaml")
    add(
        "-f",
        "--file",
        action="append",
        help="Compose file (repeatable; default: COMPOSE_FILE or compose.yaml)",
    )
    add(
        "--public",
        metavar="SERVICE:PORT",
        type=_public,
        action=_AddPublic,
        help="Route a host to this container port (repeatable: the last gets STACK.DOMAIN, and the others "
        "SERVICE-STACK.DOMAIN)",
    )
    command.set_defaults(also_public={})
    add(
        "--database",
        choices=("managed", "container"),
        help="Run PostgreSQL on RDS or in its container (default: RDS, if it fits)",
    )
    add("--no-application", action="store_true", help="Create only a cluster's project, in DIR itself")
    add("--lab", action="store_true", help="Create a project for `quorate lab up` instead of AWS")
    add("--name", help="Project name (default: the directory's name)")
    add("--stack", help="Stack name (default: trial or prod, by size)")
    add("--check", action="store_true", help="Show the files and the cost without writing anything")
    add("--json", action="store_true", help="Print the result as JSON")
    return command


def run(argv: Sequence[str]) -> int:
    """Generate the project and print its cost and the next commands."""
    arguments = parser().parse_args(argv)
    if arguments.no_application:
        _reject(arguments, ("cluster", "file", "public", "github", "database"), "--no-application")
    if arguments.cluster is not None:
        from quorate.cli.app.init import run_for_cluster

        others = ("size", "zones", "lab", "domain", "dns", "stack", "github", "notify")
        _reject(arguments, others, "--cluster: it describes a new cluster")
        if arguments.database == "managed":
            _reject(arguments, ["database"], "--cluster: see `quorate docs databases add-a-database`")
        return run_for_cluster(arguments)

    from quorate.project.dns_host import dns_host

    blueprint = _blueprint(arguments)
    notify = tuple(dict.fromkeys(arguments.notify or ()))
    dns = dns_host(
        blueprint, arguments.dns, partial(complain, "quorate init"), is_offline=bool(arguments.zones)
    )
    blueprint = replace(blueprint, dns=dns, notify=notify)
    has_files = arguments.file or any(
        re.search("compose|[Dd]ocker", path.name) for path in arguments.directory.glob("*")
    )
    with docker_plugins() if blueprint.is_lab and has_files else nullcontext():
        return _create_project(_with_application(blueprint, arguments), arguments)


def _create_project(blueprint: Blueprint, arguments: argparse.Namespace) -> int:
    from quorate.app.application import OVERLAY_FILE
    from quorate.app.init.file import selection_warning
    from quorate.project.github.vendoring import dependency_warning, initial_files
    from quorate.project.init import repository
    from quorate.project.init.choices import next_commands, with_databases
    from quorate.project.init.existing_project import kept_files
    from quorate.project.init.files import first_new_part, missing_files, render, stack_settings, write_files
    from quorate.project.init.requirement import installed_requirement
    from quorate.pulumi_project import PROJECT_FOLDER

    root = arguments.directory
    overlay = _overlay(blueprint, arguments) if blueprint.for_application else None
    blueprint = with_databases(blueprint, overlay, arguments.database)
    files = render(blueprint, installed_requirement().line)
    warnings = []
    folder = f"{PROJECT_FOLDER}/" if blueprint.for_application else ""
    copy = initial_files(root / folder, unlocked=files.pop(f"{folder}requirements.txt"))
    vendored = {folder + name: content for name, content in copy.items()}
    if blueprint.repository:
        files |= repository.workflows(root, blueprint)
        warnings.append(dependency_warning())
    needs_efs = bool(overlay and overlay.decisions and "efs" in overlay.decisions.storage.values())
    kept = kept_files(root, blueprint, files, needs_efs=needs_efs)
    settings = stack_settings(blueprint, files | kept)
    wanted = {name: text for name, text in files.items() if name not in kept}
    missing: dict[str, str | bytes] = {**missing_files(root, wanted), **missing_files(root, vendored)}
    ignore_files = repository.incomplete_ignore_files(root, overlay.selection) if overlay else []
    if overlay:
        files[OVERLAY_FILE] = overlay.text
        missing |= overlay.new_files
        project = [PROJECT_FOLDER] if f"{folder}Pulumi.yaml" in missing else []
        if project and (root / PROJECT_FOLDER).exists():  # It has files of the user's.
            project = sorted({first_new_part(root, name) for name in missing if name.startswith(folder)})
        warnings.append(selection_warning(overlay, check=arguments.check, created=project))
        from quorate.app.prepare.overlay_review import overlay_warnings

        advice = overlay_warnings(overlay)
        if blueprint.is_lab and any("quorate variables" in warning for warning in advice):
            warnings.append("only a running lab stores variables, so first run `quorate up --no-deploy`")
        warnings += advice
    if not arguments.check:
        repository.ignore_project(root, ignore_files)
        write_files(root, missing)

    result = {
        "check": arguments.check,
        "directory": str(arguments.directory.resolve()),
        "project": blueprint.name,
        "stack": blueprint.stack,
        "cluster": blueprint.cluster,
        "size": blueprint.size.name,
        "region": blueprint.region,
        "zones": blueprint.zones,
        "created": list(missing),
        "kept": [name for name in (*files, *vendored) if name not in missing],
        "resilience": blueprint.size.resilience,
        "cost": None if blueprint.is_lab else cost_document(settings),
        "next": next_commands(blueprint, arguments.directory),
        "domain": blueprint.domain or None,
        "dns": blueprint.dns if blueprint.domain else None,
        "ignored_in": ignore_files,
        "application": overlay and overlay.to_json(),
        "warnings": list(filter(None, warnings)),
    }
    print(json_document(result) if arguments.json else _summary(result, overlay.summary if overlay else []))
    if blueprint.domain and not overlay and "compose.yaml" not in missing:
        complain("quorate init", "note: compose.yaml must run `web` on port 8080 of the network `edge`")
    for warning in filter(None, warnings):
        complain("quorate init", f"warning: {warning}")
    return 0


def _directory(text: str) -> Path:
    if not text:  # usually an unset shell variable
        raise UsageError("DIR is an empty string: name a directory, or use . for the current one")
    return Path(text)


def _email(text: str) -> str:
    from quorate.settings.schema.monitoring import MonitoringKeys

    try:
        return MonitoringKeys(emails=(text,)).emails[0]
    except ValueError:
        raise UsageError(
            f"invalid --notify {text!r:.80}: expected one address, such as ops@example.com"
        ) from None


class _AddPublic(argparse.Action):
    """Stores the last route in `public`, and the port of each other service in `also_public`."""

    def __call__(
        self,
        _parser: argparse.ArgumentParser,
        namespace: argparse.Namespace,
        route: Any,
        _option: str | None = None,
    ) -> None:
        if namespace.public:
            earlier = [*namespace.also_public.items(), namespace.public]
            namespace.also_public = {name: port for name, port in earlier if name != route[0]}
        namespace.public = route


def _public(text: str) -> tuple[str, int]:
    found = re.fullmatch(r"([A-Za-z0-9][\w.-]*):([0-9]{1,5})", text, re.ASCII)
    if not found or not 0 < int(found[2]) < 2**16:
        raise UsageError(
            f"invalid --public {text!r:.80}: expected a service and a port up to 65535, such as web:8000"
        )
    return found[1], int(found[2])


def _reject(arguments: argparse.Namespace, options: Sequence[str], reason: str) -> None:
    for option in options:
        if getattr(arguments, option) not in (None, False):
            raise UsageError(f"--{option} cannot be used with {reason}")


def _with_application(blueprint: Blueprint, arguments: argparse.Namespace) -> Blueprint:
    from quorate.project.init import repository
    from quorate.project.init.blueprint import LAB_DOMAIN, TRIAL

    root = arguments.directory
    github = arguments.github
    # Without one of these, a Compose file that builds nothing may be a stack file for `cluster deploy`.
    implied = github is not None or arguments.size == "small" or bool(arguments.lab and arguments.size)
    if arguments.no_application:
        return blueprint
    serves = bool(arguments.lab or arguments.domain)
    reason = repository.why_no_application(
        root,
        implied=implied or bool(arguments.public or arguments.database),
        serves=serves,
        files=arguments.file or (),
    )
    if reason is not None:
        needs = f"{root}: it needs a directory with a Compose file and no Pulumi.yaml"
        _reject(arguments, ["github", "file", "public"], needs)
        if reason:
            undo = "" if arguments.check else ". First delete the files that this run creates"
            complain("quorate init", f"note: no application was found in {root.resolve()}: {reason}{undo}")
        return blueprint
    if arguments.lab:
        size = blueprint.size if arguments.size else TRIAL
        zones = blueprint.zones[: size.zone_count]
        blueprint = replace(blueprint, size=size, zones=zones, domain=blueprint.domain or LAB_DOMAIN)
    if github is not None:
        github = github.removesuffix(".git")
        repository.check_name(github)
        blueprint = replace(blueprint, repository=github, branch=repository.default_branch(root))
    return replace(blueprint, for_application=True)


def _overlay(blueprint: Blueprint, arguments: argparse.Namespace) -> Overlay:
    from quorate.cli.app.init import prepare_overlay, selected_files
    from quorate.project.init.choices import target_of

    ask = not (arguments.check or arguments.json)
    return prepare_overlay(
        arguments.directory.resolve(),
        target_of(blueprint, arguments.database),
        arguments.name,
        ask=ask,
        selection=selected_files(arguments),
        public=arguments.public,
        also_public=arguments.also_public,
    )


def _blueprint(arguments: argparse.Namespace) -> Blueprint:
    from quorate.project.init import blueprint
    from quorate.project.init.choices import configured_region, project_name
    from quorate.project.init.zones import check_region, look_up_zones, parse_zones

    name = arguments.name or project_name(arguments.directory.resolve().name)
    domain = ""
    if arguments.domain is not None:
        domain = blueprint.check_domain(arguments.domain, lab=arguments.lab and arguments.dns == "route53")
    if arguments.lab:
        _reject(arguments, ("region", "zones", "stack"), "--lab: edit Pulumi.lab.yaml afterwards")
        size = blueprint.SIZES.get(arguments.size, blueprint.LAB)
        stack = blueprint.LAB.default_stack
        region = blueprint.LAB_REGION
        blueprint.check_names(name, stack, region)
        return blueprint.Blueprint(name, stack, size, region, blueprint.LAB_ZONES[: size.zone_count], domain)

    size = blueprint.SIZES[arguments.size or "trial"]
    stack = arguments.stack or size.default_stack
    if stack == blueprint.LAB.default_stack:
        raise UsageError("invalid --stack 'lab': the name is reserved for the local lab. Did you mean --lab?")
    region = arguments.region or configured_region()
    blueprint.check_names(name, stack, region)
    if arguments.zones is None:
        zones, size = look_up_zones(region, size)
    else:
        zones = parse_zones(arguments.zones, size)
        check_region(zones[0], region)
    return blueprint.Blueprint(name, stack, size, region, zones, domain)


def _summary(result: dict[str, Any], application: Sequence[str]) -> str:
    created = "would create" if result["check"] else "created"
    lines = [f"Project {result['project']} in {result['directory']}"]
    lines += [f"  {created} {name}" for name in result["created"]]
    lines += [f"  kept existing {name}" for name in result["kept"]]
    added = "would add" if result["check"] else "added"
    lines += [f"  {added} .quorate to {name}" for name in result["ignored_in"]]
    lines += ["", *application] if application else []
    lines += ["", f"Cluster {result['cluster']} in {result['region']} ({', '.join(result['zones'])})"]
    lines += [*textwrap.wrap(result["resilience"], WIDTH), ""]
    if result["dns"] == "external":
        lines += [f"`quorate up` prints the records to create at the DNS host of {result['domain']}.", ""]
    lines += cost_lines(result["cost"], result["region"])
    if not result["check"]:
        lines += ["", "Next:", *(f"  {command}" for command in result["next"])]
    return "\n".join(lines)
