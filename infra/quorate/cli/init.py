"""`quorate init`: create a Pulumi project for a new cluster."""

from __future__ import annotations

import argparse
import json
import os
import shlex
import textwrap
from collections.abc import Sequence
from dataclasses import asdict
from pathlib import Path
from typing import TYPE_CHECKING, Any

from quorate.cli.command import WIDTH, Parser, complain, new_parser
from quorate.errors import UsageError

if TYPE_CHECKING:
    from quorate.operations.init.blueprint import Blueprint
    from quorate.settings import Settings

EXAMPLES = """\
quorate init mine --region eu-central-1
quorate init mine --region eu-central-1 --domain app.example.com
quorate init shop --region us-east-1 --size production
quorate init mine --region us-east-1 --zones use1-az1    # offline
quorate init mine --lab"""
SIZES = """\
sizes:
  trial       one manager that also runs services; not fault tolerant
  production  five managers and three workers; survives the loss of a zone"""


def parser() -> Parser:
    """Describe the command's arguments."""
    description = "Create a Pulumi project for a new cluster and estimate its monthly cost.\n"
    description += "This creates nothing on AWS and never overwrites a file."
    command = new_parser("quorate init", description, EXAMPLES, SIZES)
    add = command.add_argument
    add("directory", metavar="DIR", type=_directory, help="Project directory; created if missing")
    add("--region", help="AWS region (default: from your AWS configuration)")
    add(
        "--zones", metavar="ID,ID,...", help="Zone IDs (default: look up zones that offer the instance types)"
    )
    add("--size", choices=["trial", "production"], help="Cluster size (default: trial)")
    add("--domain", help="Serve the sample over HTTPS at this name, which must be in a Route 53 zone")
    add("--lab", action="store_true", help="Create a project for `quorate lab up` instead of AWS")
    add("--name", help="Project name (default: the directory's name)")
    add("--stack", help="Stack name (default: trial or prod, by size)")
    add("--check", action="store_true", help="Show the files and the cost without writing anything")
    add("--json", action="store_true", help="Print the result as JSON")
    return command


def run(argv: Sequence[str]) -> int:
    """Generate the project and print its cost and the next commands."""
    arguments = parser().parse_args(argv)
    from quorate.operations.init.files import missing_files, render, stack_settings, write_files
    from quorate.operations.init.requirement import installed_requirement

    blueprint = _blueprint(arguments)
    requirement = installed_requirement()
    files = render(blueprint, requirement.line)
    settings = stack_settings(blueprint, files)
    missing = missing_files(arguments.directory, files)
    if not arguments.check:
        write_files(arguments.directory, missing)

    result = {
        "schema": 1,
        "check": arguments.check,
        "directory": str(arguments.directory.resolve()),
        "project": blueprint.name,
        "stack": blueprint.stack,
        "cluster": blueprint.cluster,
        "size": blueprint.size.name,
        "region": blueprint.region,
        "zones": blueprint.zones,
        "created": list(missing),
        "kept": [name for name in files if name not in missing],
        "resilience": blueprint.size.resilience,
        "cost": None if blueprint.is_lab else _cost(settings),
        "next": _next_commands(blueprint, arguments.directory),
        "domain": blueprint.domain or None,
    }
    print(json.dumps(result) if arguments.json else _summary(result))
    if blueprint.domain and "compose.yaml" not in missing:
        complain("quorate init", "note: compose.yaml must run `web` on port 8080 of the network `edge`")
    if requirement.warning:
        complain("quorate init", f"warning: {requirement.warning}")
    return 0


def _directory(text: str) -> Path:
    if not text:  # usually an unset shell variable
        raise UsageError("DIR is an empty string: name a directory, or use . for the current one")
    return Path(text)


def _blueprint(arguments: argparse.Namespace) -> Blueprint:
    from quorate.operations.init import blueprint
    from quorate.operations.init.zones import check_region, look_up_zones, parse_zones

    name = arguments.name or arguments.directory.resolve().name
    domain = "" if arguments.domain is None else blueprint.check_domain(arguments.domain, lab=arguments.lab)
    if arguments.lab:
        for option in ("region", "zones", "size", "stack"):
            if getattr(arguments, option) is not None:
                raise UsageError(f"--{option} cannot be used with --lab: edit Pulumi.lab.yaml afterwards")
        stack, region = blueprint.LAB.default_stack, blueprint.LAB_REGION
        blueprint.check_names(name, stack, region)
        return blueprint.Blueprint(name, stack, blueprint.LAB, region, blueprint.LAB_ZONES, domain)

    size = blueprint.SIZES[arguments.size or "trial"]
    stack = arguments.stack or size.default_stack
    if stack == blueprint.LAB.default_stack:
        raise UsageError("invalid --stack 'lab': the name is reserved for the local lab. Did you mean --lab?")
    region = arguments.region or _configured_region()
    blueprint.check_names(name, stack, region)
    if arguments.zones is None:
        zones, size = look_up_zones(region, size)
    else:
        zones = parse_zones(arguments.zones, size)
        check_region(zones[0], region)
    return blueprint.Blueprint(name, stack, size, region, zones, domain)


def _configured_region() -> str:
    import boto3

    if region := os.environ.get("AWS_REGION") or boto3.Session().region_name:
        return region
    raise UsageError("no AWS region is configured: pass --region, or --lab for a cluster on this machine")


def _cost(settings: Settings) -> dict[str, Any]:
    from quorate.layout.cost import LIST_PRICES
    from quorate.operations.init.estimate import EXCLUDED, EXCLUDED_WITH_DOMAIN, estimate

    items = estimate(settings)
    return {
        "monthly": round(sum(item.monthly for item in items), 2),
        "currency": LIST_PRICES.currency,
        "price_region": LIST_PRICES.region,
        "price_date": LIST_PRICES.date,
        "items": [asdict(item) for item in items],
        "excluded": EXCLUDED_WITH_DOMAIN if settings.ingress else EXCLUDED,
    }


def _next_commands(blueprint: Blueprint, directory: Path) -> list[str]:
    enter = [] if directory.resolve() == Path.cwd() else [f"cd {shlex.quote(str(directory))}"]
    deploy, url = blueprint.deploy_command, f"https://{blueprint.domain.replace('*', 'www')}/"
    curl = f"curl --fail --retry 30 --retry-delay 10 --retry-all-errors {url}"
    if blueprint.is_lab:
        https = ["quorate lab image web", deploy, f"quorate lab outside -- {curl} --insecure"]
        serve = https if blueprint.domain else [deploy]
        return [*enter, "quorate lab up", "quorate lab image busybox", *serve, "quorate lab down"]
    serve = [deploy, curl] if blueprint.domain else []
    up = f"pulumi up --stack {blueprint.stack}"
    return [*enter, "pulumi login", "quorate doctor --fix", "quorate image build", up, *serve]


def _summary(result: dict[str, Any]) -> str:
    created = "would create" if result["check"] else "created"
    lines = [f"Project {result['project']} in {result['directory']}"]
    lines += [f"  {created} {name}" for name in result["created"]]
    lines += [f"  kept existing {name}" for name in result["kept"]]
    lines += ["", f"Cluster {result['cluster']} in {result['region']} ({', '.join(result['zones'])})"]
    lines += [*textwrap.wrap(result["resilience"], WIDTH), ""]
    lines += _cost_lines(result["cost"], result["region"])
    if not result["check"]:
        lines += ["", "Next:", *(f"  {command}" for command in result["next"])]
    return "\n".join(lines)


def _cost_lines(cost: dict[str, Any] | None, region: str) -> list[str]:
    if cost is None:
        return ["Monthly cost: none. The lab does not use AWS."]
    basis = f"These are on-demand list prices for {cost['price_region']} as of {cost['price_date']}"
    if region != cost["price_region"]:
        basis += f"; prices in {region} may be higher"
    return [
        f"Estimated monthly cost: {cost['monthly']:.2f} {cost['currency']}",
        *(f"  {item['name']:<32}{item['quantity']:>4}{item['monthly']:>9.2f}" for item in cost["items"]),
        *textwrap.wrap(
            f"{basis}. Not included: {', '.join(cost['excluded'])}.", WIDTH, break_on_hyphens=False
        ),
    ]
