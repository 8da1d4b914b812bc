"""Deploy the same YAML text with `quorate deploy` and with `quorate cluster deploy`."""

from dataclasses import dataclass
from textwrap import dedent, indent

import pytest

from quorate.deploy.stack_specs import container_of

from ...memory_swarm.cluster import IMAGE
from ...memory_swarm.repository import Repository

APPLICATION = ("deploy",)
STACK = ("cluster", "deploy", "shop", "compose.yaml")


def web(settings="", top=""):
    """Return a file with the service `web`. Its `settings` start on line 5."""
    start = f"services:\n  web:\n    image: {IMAGE}\n    command: [sh, -c, exec sleep 100000]\n"
    return f"{start}{indent(dedent(settings).strip(), '    ')}\n{dedent(top)}\n"


@dataclass
class YamlDeployer:
    """One of the two commands, on the in-memory swarm."""

    shop: Repository
    command: tuple[str, ...]

    def run(self, text, *options):
        self.shop.write({})
        (self.shop.folder / "compose.yaml").write_text(text, encoding="utf-8")
        (self.shop.folder / "key.txt").write_text("sample")
        return self.shop.run(*self.command, *options)

    def deploy(self, text, *options):
        result = self.run(text, *options)
        assert result.code == 0, result.output
        return result

    def check(self, text):
        """Return the exit code of a check, and its findings other than notes."""
        result = self.run(text, "--check", "--json")
        return result.code, [found for found in result.document["findings"] if found["level"] != "note"]

    @property
    def container(self):
        return container_of(self.shop.swarm.service("shop_web").spec)

    @property
    def task_ids(self):
        return sorted(task.id for task in self.shop.swarm.history if task.started)


@pytest.fixture(params=[APPLICATION, STACK], ids=["deploy", "cluster-deploy"])
def deployer(shop, request):
    return YamlDeployer(shop, request.param)


@pytest.fixture
def application(shop):
    return YamlDeployer(shop, APPLICATION)


@pytest.fixture
def stack(shop):
    return YamlDeployer(shop, STACK)
