"""`init` gives advice that works for a Compose file in a subdirectory, and for a proxy with its own TLS."""

import json
import re
import shutil
from pathlib import Path

import pytest

from ..projects import write

INIT = ("init", ".", "--region=us-east-1", "--zones=use1-az1,use1-az2,use1-az4", "--domain=example.com")
NESTED = """\
services:
  app: {build: .., ports: ["3000:3000"], volumes: ["uploads:/app/uploads"]}
  db: {image: "postgres:17", environment: [POSTGRES_PASSWORD], volumes: ["db:/var/lib/postgresql/data"]}
volumes: {db: {}, uploads: {}}
"""
OWN_TLS = {
    "compose.yaml": """\
services:
  nginx:
    image: nginx:1.28
    ports: ["80:80", "443:443"]
    volumes: ["./site.conf:/etc/nginx/conf.d/default.conf:ro", "./certs:/etc/letsencrypt"]
  web: {build: .}
""",
    "Dockerfile": "FROM python:3.13\n",
    "site.conf": "server { listen 443 ssl; location / { proxy_pass http://web:8000; } }",
}


def init(shop, *options):
    return shop.succeed(*INIT, "--json", *options).document


@pytest.mark.slow
def test_a_compose_file_in_a_subdirectory_is_named_beside_a_dockerfile(shop):
    files = {"Dockerfile": "FROM node:22\nEXPOSE 3000\n", "node_modules/other/compose.yaml": ""}
    write(shop.folder, {**files, "docker/compose.yaml": NESTED})

    (warning,) = init(shop, "--size=small")["warnings"]

    option, created = re.search("run init with `([^`]*)`. First delete (.*)", warning).groups()
    for path in map(Path, created.split(", ")):
        shutil.rmtree(path) if path.is_dir() else path.unlink()
    decisions = init(shop, "--size=small", *option.split())["application"]["decisions"]
    assert (decisions["public"], decisions["storage"]["uploads"]) == (["app"], "efs")
    assert "quorate:databases" in Path(".quorate/Pulumi.prod.yaml").read_text()


@pytest.mark.parametrize("name", ["docker/compose.yaml", ".docker/compose.yml", "deploy/app/compose.yaml"])
def test_a_compose_file_in_a_subdirectory_is_named_without_a_dockerfile(shop, name):
    write(shop.folder, {name: "services: {web: {image: web}}"})

    option = re.search("To deploy one, pass `(.*)`", shop.succeed(*INIT, "--check").stderr)[1]

    assert init(shop, "--check", *option.split())["application"]["files"] == [name]


@pytest.mark.parametrize("options", [(), ("--public=nginx:80",)])
def test_a_proxy_with_its_own_tls_gets_a_warning_that_offers_its_application(shop, options):
    write(shop.folder, OWN_TLS)

    (warning,) = (text for text in init(shop, *options)["warnings"] if "must serve plain HTTP" in text)

    file, option = re.search(r"delete (\S+) if it exists, and run init with `(.*)`", warning).groups()
    Path(file).unlink()
    result = init(shop, *option.split())
    services = result["application"]["decisions"]["services"]
    assert services["web"]["port"] == 8000 and services["nginx"]["left_out"]
    assert "plain HTTP" not in json.dumps(result["warnings"])


@pytest.mark.parametrize(
    ("file", "old", "new", "warns"),
    [("site.conf", "proxy_pass http://", "fastcgi_pass ", True), ("compose.yaml", ', "443:443"', "", False)],
)
def test_no_application_is_offered_in_place_of_a_proxy_that_is_needed(shop, file, old, new, warns):
    write(shop.folder, OWN_TLS | {file: OWN_TLS[file].replace(old, new)})

    warnings = json.dumps(init(shop, "--check")["warnings"])

    assert ("plain HTTP" in warnings) == warns and "--public web" not in warnings


def test_the_advice_to_start_again_spares_a_file_that_init_did_not_create(shop):
    files = {"Dockerfile": "FROM node:22\nEXPOSE 3000\n", "docker/compose.yaml": NESTED}
    write(shop.folder, {**files, ".quorate/image/tasks.yml": "[]"})

    (warning,) = init(shop)["warnings"]

    for path in map(Path, warning.partition("First delete ")[2].split(", ")):
        shutil.rmtree(path) if path.is_dir() else path.unlink()
    assert list(map(str, Path(".quorate").rglob("*"))) == [".quorate/image", ".quorate/image/tasks.yml"]


def test_a_build_argument_that_contains_a_variable_is_advised_a_stored_value(shop):
    web = "{build: {context: ., args: {VITE_API_URL: '${BASE}/api'}}, ports: ['8000:8000']}"
    files = {"Dockerfile": "FROM busybox", ".env": "BASE=http://localhost:8000\n"}
    write(shop.folder, {**files, "compose.yaml": f"services: {{web: {web}}}"})

    (warning,) = init(shop, "--check")["warnings"]

    assert "set VITE_API_URL of web to `${VITE_API_URL}` under `build.args`" in warning
    assert "quorate variables set VITE_API_URL=https://" in warning
