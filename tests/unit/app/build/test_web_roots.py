"""A release does not offer the project's env files and secrets for download."""

import pytest

from ....memory_swarm.cluster import service
from ..projects import write

MOUNT = "./site:/usr/share/nginx/html:ro"


def project(shop, kind, path):
    write(shop.folder, {"site/index.html": "page", path: "TOKEN=kX93mQ7vLp2Zr8Tw\n"})
    if kind == "env_file":
        shop.write({"web": service(volumes=[MOUNT], env_file=[path])})
    else:
        shop.write({"web": service(volumes=[MOUNT], secrets=["token"])}, secrets={"token": {"file": path}})


@pytest.mark.parametrize("kind", ["env_file", "secret"])
def test_a_private_file_in_a_mounted_web_root_is_refused_until_it_is_moved(shop, kind):
    project(shop, kind, "site/private/token.txt")

    result = shop.run("deploy")

    assert result.code == 1 and "--allow secret-in-web-root" in result.output
    assert "kX93" not in result.output

    (shop.folder / "site/private/token.txt").unlink()
    project(shop, kind, "token.txt")
    shop.succeed("deploy", "--check")


def test_the_dotenv_that_a_web_root_omits_is_not_reported(shop):
    project(shop, "env_file", "site/.env")
    shop.succeed("deploy", "--check")
