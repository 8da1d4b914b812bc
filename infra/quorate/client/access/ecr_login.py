"""Ask the leader for the ECR login that it would give to a service."""

from __future__ import annotations

import shlex

from quorate.client.access.engine_tunnel import EngineTunnel
from quorate.swarm.state.registry_login import RegistryLogin
from quorate.swarm.volume_copy import PYTHON

# Takes a region and an endpoint as arguments, and prints the password from ECR's USER:PASSWORD token.
_ECR_LOGIN_SCRIPT = """\
import base64, sys, botocore.session
ecr = botocore.session.get_session().create_client("ecr", sys.argv[1], endpoint_url=sys.argv[2] or None)
token = ecr.get_authorization_token()["authorizationData"][0]["authorizationToken"]
print(base64.b64decode(token).decode().partition(":")[2])"""


def ecr_login(leader: EngineTunnel, registry: str, region: str, endpoint: str) -> str:
    """Return the credentials that the leader would give to a service. Raises Unknown if it gets none."""
    command = shlex.join(["sudo", "-n", PYTHON, "-c", _ECR_LOGIN_SCRIPT, region, endpoint])
    password = leader.run(command, b"").decode().strip()
    return RegistryLogin(registry, "AWS", password, 0).header
