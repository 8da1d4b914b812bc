"""A Vite application behind `npm start` is released, rolled back and drained under its visitors."""

import json
import shutil
import subprocess
from contextlib import closing, contextmanager
from pathlib import Path

import pytest

from quorate_lab.lab import Lab

from ..chromium import Browser, chromedriver
from ..cluster.conftest import folder
from ..cluster.operator_user import CLUSTER
from ..waiting import eventually
from .conftest import CONFIG
from .node_image import push_node_image
from .page_visitors import PageVisitors, repeating

pytestmark = [pytest.mark.part("applications"), pytest.mark.needs("npm"), pytest.mark.timeout(1200)]

WORKERS = [{"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}]
DEPLOY = {"replicas": 2, "labels": {"quorate.assets": "/app/dist/assets"}}
DRIVER_PORT = 9515


@pytest.fixture(scope="module")
def https_lab():
    """A manager and a worker, which both run tasks. The listener has no option for its checks."""
    with folder() as directory:
        lab = Lab(directory)
        config = {
            "quorate:workers": json.dumps(WORKERS),
            "quorate:deregistrationDelay": "20",
        }
        lab.up(CONFIG | config, patience=600)
        push_node_image(lab)
        yield lab


def write_release(developer, number):
    style = f"output {{ margin: {number}em }}"
    developer.write({"lazy.js": f'export default "release {number}";', "style.css": style})


@contextmanager
def open_browser(visitors, profile):
    resolver = f"--host-resolver-rules=MAP {visitors.host} {visitors.address},MAP * ~NOTFOUND"
    with (
        chromedriver(DRIVER_PORT, visitors.client.netns) as driver,
        closing(Browser(driver, profile, resolver, "--ignore-certificate-errors")) as browser,
    ):
        yield browser


def load_lazy_module(browser):
    browser.click("button")
    return eventually(lambda: browser.text("output"))


def busy_nodes(developer):
    return {task["NodeID"] for task in developer.tasks() if task["Status"]["State"] == "running"}


def test_no_page_tab_or_upload_fails_in_a_release_a_rollback_and_a_drain(developer, tmp_path):
    shutil.copytree(Path(__file__).with_name("vite_site"), developer.root, dirs_exist_ok=True)
    subprocess.run(["npm", "ci", "--ignore-scripts", "--no-audit"], cwd=developer.root, check=True)
    web = {"build": ".", "ports": ["3000:3000"], "deploy": DEPLOY}
    developer.write({"compose.yaml": {"services": {"web": web}}})
    write_release(developer, 1)
    developer.init()
    assert "finish-requests" not in (developer.root / "compose.quorate.yaml").read_text()
    developer.quorate("deploy")
    visitors = PageVisitors(developer)
    first_page = eventually(visitors.load_page)
    url = f"https://{visitors.host}/"

    with (
        open_browser(visitors, tmp_path) as browser,
        repeating(visitors.upload, seconds=2),
        repeating(visitors.load_page, seconds=0.2) as pages,
    ):
        browser.visit(url)
        write_release(developer, 2)
        developer.quorate("deploy")
        assert load_lazy_module(browser) == "release 1"

        browser.visit(url)
        developer.quorate("rollback")
        assert load_lazy_module(browser) == "release 2"
        assert visitors.load_page() == first_page

        worker = next(host for host in developer.lab.hosts() if host.role == "worker")
        developer.quorate("cluster", "drain", worker.instance_id, "--cluster", CLUSTER)
        assert len(busy_nodes(developer)) == 1

    assert len(set(pages)) == 2
