"""Another stack's data is neither published nor put to work without consent."""

import re

import pytest

from ...memory_swarm.cluster import service
from ..app.printed_commands import run_printed
from .stacks import COPY, IMPORT, NEW, OLD, SERVICES, SERVING, STAGING, VOLUMES, refusal, stacks

__all__ = ["stacks"]
STAGING_HOST = "shop-staging.example.com"


def deploy_staging(shop, stacks):
    shop.succeed("deploy", "--env=staging")
    stacks.write("staging", STAGING)


def is_published(site, stacks, data):
    is_open = site.admits("", STAGING_HOST) and site.responses(STAGING_HOST) == SERVING
    return is_open and stacks.read(stack=STAGING) == data


def test_a_copy_is_not_served_without_a_login(shop, site, stacks):
    deploy_staging(shop, stacks)

    shop.run(*COPY, "--start")

    assert not is_published(site, stacks, OLD)


def test_a_later_start_does_not_serve_it_either(shop, site, stacks):
    deploy_staging(shop, stacks)

    shop.run(*COPY)
    shop.run("start", "--env=staging")

    assert not is_published(site, stacks, OLD)


def test_an_import_of_the_main_environments_export_does_not_start_staging(shop, site, stacks):
    deploy_staging(shop, stacks)

    result = shop.run(*IMPORT, "--env=staging")

    assert stacks.read(stack=STAGING) != NEW or shop.running(STAGING) == ["db None"], result.output


def test_an_import_of_the_stacks_own_export_starts_it_again(shop, site, stacks):
    shop.succeed(*IMPORT)

    assert stacks.read() == NEW and site.responses() == SERVING


def test_a_copy_is_refused_until_its_target_has_a_login(shop, stacks):
    deploy_staging(shop, stacks)
    refused = shop.run(*COPY, "--check", "--json")
    assert refused.code == 1 and refused.document["public_urls"] == [f"https://{STAGING_HOST}"]

    remedy = refusal(shop, *COPY)
    (shop.folder / "compose.quorate.staging.yaml").write_text(re.search("`(services: .*?)`", remedy)[1])
    run_printed(shop, remedy.partition("Then run")[2], typed="team:password")

    assert "public" not in shop.succeed(*COPY, "--check").output


def test_a_published_port_is_public_until_the_printed_line_removes_it(shop, stacks):
    own = shop.folder / "compose.quorate.staging.yaml"
    own.write_text('services: {web: {ports: ["8081:80"]}}')
    shop.given(SERVICES | {"web": service(volumes=["uploads:/uploads"])}, "--env=staging", volumes=VOLUMES)
    stacks.write("staging", STAGING)

    error = refusal(shop, *COPY)

    assert "a published port of web" in error and "`ports: !reset []`" in error
    own.write_text("services: {web: {ports: !reset []}}")
    shop.succeed("deploy", "--env=staging")
    shop.succeed(*COPY)


@pytest.mark.parametrize("source", [("../export",), ("../files.tar", "--volume=uploads")])
def test_an_import_into_an_environment_needs_consent_and_starts_on_request(shop, stacks, source):
    deploy_staging(shop, stacks)
    (shop.folder / "../files.tar").write_text("new")
    command = ("data", "import", *source, "--env=staging", "--yes")

    assert "--allow public-copy" in refusal(shop, *command, "--start")
    assert not stacks.loads

    assert "`quorate start --env staging`" in shop.succeed(*command, "--allow=public-copy").stdout
    assert shop.running(STAGING) == ["db None"]

    shop.succeed(*command, "--allow=public-copy", "--start")
    assert "web 1" in shop.running(STAGING)


def test_an_environment_restarts_on_its_own_export(shop, stacks):
    deploy_staging(shop, stacks)
    shop.succeed("data", "export", "../own", "--env=staging")

    shop.succeed("data", "import", "../own", "--env=staging", "--yes")

    assert "web 1" in shop.running(STAGING)
