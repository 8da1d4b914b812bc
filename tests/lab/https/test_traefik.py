"""The Traefik example routes by labels behind a wildcard domain."""

import json

import pytest

from ..docker_cli import docker
from ..example_stacks import EXAMPLES
from ..examples.three_hosts import ThreeHosts, stack_config
from ..ingress.ingress_lab import ingress_lab
from ..waiting import eventually
from .stand_in_images import TRAEFIK_VERSION, push_traefik
from .trust import trust_certificate

pytestmark = pytest.mark.part("ingress")

LISTENER = {"name": "https", "port": 443, "protocol": "tls", "target": 80, "domain": "*.example.com"}
CONFIG = stack_config("preserve") | {"quorate:workers": "[]", "quorate:ingress": json.dumps([LISTENER])}


def test_traefik_routes_follow_service_labels_without_restarting_a_proxy(tmp_path):
    assert f"traefik:v{TRAEFIK_VERSION}" in (EXAMPLES / "traefik/compose.yaml").read_text()
    with ingress_lab(CONFIG) as site:
        hosts, image = ThreeHosts(site, site.witness.manager()), site.lab.image("web")
        curl = ["curl", "--silent", "--show-error", *trust_certificate(site.lab, tmp_path)]

        def serves(name, expected, *options):
            response = site.client.run([*curl, *options, f"https://{name}.example.com/"])
            assert response.stdout.strip() == expected, response.stderr
            return True

        hosts.deploy(
            "ingress",
            "ingress/compose.yaml",
            INGRESS_IMAGE=image,
            INGRESS_BACKEND="traefik",
            INGRESS_SCHEME="https",
        )
        hosts.deploy("traefik", "traefik/compose.yaml", TRAEFIK_IMAGE=push_traefik(hosts.engine, tmp_path))
        proxies = hosts.task_ids("traefik_traefik") | hosts.task_ids("ingress_proxy")

        example, copy = EXAMPLES / "traefik/site.yaml", tmp_path / "shop.yaml"
        copy.write_text(example.read_text().replace("\n  site:", "\n  shop:"))
        for name, file in (("blog", example), ("shop", copy)):
            hosts.deploy(name, file, WEB_IMAGE=image, SITE=name, DOMAIN="example.com")
        eventually(lambda: serves("blog", "blog") and serves("shop", "shop"), pause=1)

        # The blog now matches only requests with a header that the proxy must remove.
        rule = "traefik.http.routers.blog.rule=Header(`X-Forwarded-Host`, `blog`)"
        docker(hosts.engine, "service", "update", "--detach", "--label-add", rule, "blog_site")
        eventually(lambda: serves("blog", "404 page not found", "-H", "X-Forwarded-Host: blog"), pause=1)
        assert serves("shop", "shop")
        assert hosts.task_ids("traefik_traefik") | hosts.task_ids("ingress_proxy") == proxies
