"""The daily commands load only what they run. `make bench ONLY=commands` measures the effect."""

import subprocess
import sys

import pytest

from ...sampling import sampled

PRINT_MODULES_AT_EXIT = """
import atexit, sys
from quorate.cli.main import main
atexit.register(lambda: print(*sys.modules))
main()
"""
PIPELINE = (
    *(f"quorate.deploy.{name}" for name in ("check", "plan", "write")),
    *(f"quorate.app.{name}" for name in ("build", "checks", "draft", "prepare", "translate")),
)
UNUSED = (*PIPELINE, "quorate.settings", "quorate.data", "quorate.project", "pydantic", "jinja2", "asyncio")
PLATFORM = ("quorate.app", "quorate.deploy")
DOCKER = ("docker", "requests")


@pytest.mark.parametrize(
    ("command", "reader", "unused"),
    sampled(
        [
            ("ps", "quorate.app.operate.overview", UNUSED),
            ("history", "quorate.app.deployed.serving", UNUSED),
            ("logs", "quorate.app.operate.log_readers", UNUSED),
            ("status", "quorate.app.operate.serving_reader", UNUSED),
            ("exec web", "quorate.client.access.find_tasks", UNUSED),
            ("cluster services", "quorate.cluster.status.service_overview", UNUSED + PLATFORM),
            ("cluster status", "quorate.cluster.status.target_health", UNUSED + PLATFORM + DOCKER),
            ("cluster nodes", "quorate.cluster.status.node_overview", UNUSED + PLATFORM + DOCKER),
        ],
        every=3,
    ),
    ids=lambda value: value if isinstance(value, str) and "." not in value else "",
)
def test_a_daily_command_loads_neither_the_pipeline_nor_the_settings(tmp_path, command, reader, unused):
    """Without credentials, a command loads its `reader`, and ends at its first call to AWS."""
    (tmp_path / "compose.yaml").write_text("services: {web: {image: nginx}}")
    (tmp_path / "compose.quorate.yaml").write_text("x-quorate: {stack: shop, project: shop}")
    environment = {
        "HOME": str(tmp_path),
        "PATH": str(tmp_path),
        "QUORATE_CLUSTER": "shop",
        "AWS_REGION": "us-east-1",
        "AWS_EC2_METADATA_DISABLED": "true",
        "AWS_ENDPOINT_URL": "http://127.0.0.1:9",
    }

    argv = [sys.executable, "-c", PRINT_MODULES_AT_EXIT, *command.split()]
    result = subprocess.run(argv, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)

    modules = set(result.stdout.split())
    assert reader in modules, result.stderr
    assert modules.intersection(unused) == set()
