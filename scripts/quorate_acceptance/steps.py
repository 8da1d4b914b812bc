"""The steps of the test, from `quorate init` to the drill."""

from __future__ import annotations

import json
from typing import Any

import yaml

from quorate.app.routes.verification import RouteCheck
from quorate.image.variables import PROJECT_FILE, write_variables
from quorate_acceptance import database, lab, site_project
from quorate_acceptance.access import OPERATOR, acting_as, create_roles
from quorate_acceptance.application import ROLE, check_application
from quorate_acceptance.run import CREATE, Run, StepFailed
from quorate_acceptance.site_steps import check_site

TARGET_SECONDS = 600
"""New load balancer targets are reported to take about three minutes to become healthy."""
LISTENER = {"name": "web", "port": 80, "target": 8080, "pools": ["general"], "health": {"port": 8080}}


def init_command(run: Run) -> list[str]:
    options = ["--name", run.name, "--stack", "test", "--region", run.region]
    options += site_project.init_options(run) if run.domain else ["--size", run.size]
    return ["quorate", "init", str(run.repository), *options]


def create_cluster(run: Run, engine_source: str = "debian") -> list[str]:
    """Run `init` and `up`, create the operators' roles, and return the cluster's zones."""
    with run.step("quorate init"):
        run.execute(*init_command(run), cwd=run.directory)
        zones: list[str] = _configure(run)["quorate:zones"]
        write_variables("engine", run.project / PROJECT_FILE, {"engine_source": engine_source})
    _up(run)
    with run.step("exported policies"):
        create_roles(run)
    return zones


def _up(run: Run) -> None:
    with run.step(CREATE) as entry:
        try:
            options = run.surroundings.release_options
            output = run.execute("quorate", "up", "--yes", "--json", *options, cwd=run.repository)
        finally:
            entry["timings"] = run.last_document().get("timings", [])
        if run.domain:
            checks = [RouteCheck(**url) for url in json.loads(output)["deployment"]["urls"]]
            messages = [check.message for check in checks]
            if run.url not in messages or any(check.is_warning for check in checks if check.url == run.url):
                raise StepFailed(f"`quorate up` did not reach {run.url}: {messages}")


def run_steps(run: Run, engine_source: str = "debian") -> None:
    """Create a cluster and test it. Raises StepFailed at the first failure."""
    if run.size == "production" or run.domain:
        database.require_compose(run)
        if not run.account:
            lab.push_postgres(run)
    zones = create_cluster(run, engine_source)
    with run.step("quorate cluster status"), acting_as(run, OPERATOR):
        run.execute("quorate", "cluster", "status", retry_seconds=60)
    with run.step("pulumi preview"):
        run.execute("pulumi", "preview", "--expect-no-changes", "--non-interactive")
    image = _image(run)
    if run.domain:
        check_site(run)
    else:
        with run.step("quorate cluster deploy"), acting_as(run, OPERATOR):
            _deploy(run, image)
    via = [] if run.account else ["--via", lab.outside(run)]
    with run.step("quorate cluster verify"), acting_as(run, OPERATOR):
        run.execute("quorate", "cluster", "verify", "--report", run.directory / "verify.json", *via)
    check_application(run, image)
    if run.size == "production":
        database.check_database(run)
        with run.step("quorate cluster drill"):
            result = run.execute("quorate", "cluster", "drill", "--zone", zones[0], "--yes", "--json", *via)
            (run.directory / "drill.json").write_text(result)


def _configure(run: Run) -> dict[str, Any]:
    """Make the generated stack removable and independent of other clusters. Return its configuration."""
    file = run.project / "Pulumi.test.yaml"
    config: dict[str, Any] = yaml.safe_load(file.read_text().replace("/quorate/images", run.image_prefix))[
        "config"
    ]
    config["quorate:protect"] = False
    config["quorate:serviceRoles"] = {ROLE: {}}
    config |= run.surroundings.stack_keys
    if run.account:
        # As JSON, because PyYAML leaves some IDs with a leading 0 unquoted, which Pulumi reads as numbers.
        config["aws:allowedAccountIds"] = json.dumps([run.account])
    if run.domain:
        site_project.configure(config)
    elif run.size == "production":
        config["quorate:ingress"] = [LISTENER]
        config |= database.STACK_KEYS
    file.write_text(yaml.safe_dump({"config": config}))
    return config


def _image(run: Run) -> str:
    return "busybox:stable" if run.account else lab.command(run, "image", "busybox").strip()


def _deploy(run: Run, image: str) -> None:
    """Deploy the generated sample, and fetch its page in one of its tasks."""
    file = run.project / "compose.yaml"
    compose = yaml.safe_load(file.read_text())
    web = compose["services"]["web"]
    web["image"] = image
    web.pop("ports", None)
    if run.size == "production":
        port = {"target": 8080, "published": LISTENER["target"], "mode": "host"}
        deploy = {"mode": "global", "endpoint_mode": "dnsrr"}
        compose["services"]["edge"] = {**web, "ports": [port], "deploy": deploy}
    file.write_text(yaml.safe_dump(compose))
    run.execute("quorate", "cluster", "deploy", "hello", file)
    fetch = ["sh", "-c", "wget -qO- http://127.0.0.1:8080/"]
    page = run.execute("quorate", "cluster", "exec", "hello_web", "--", *fetch, retry_seconds=30)
    if not page.startswith("hello from"):
        raise StepFailed(f"the sample served {json.dumps(page):.200} instead of its page")
    if run.size == "production":
        run.execute("quorate", "cluster", "ingress", retry_seconds=TARGET_SECONDS)
