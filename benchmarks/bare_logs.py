"""The baseline for `quorate cluster logs`: the same steps with boto3, ssh and docker only.

It validates nothing. It trusts the steward's report to name the leader, whereas the command checks with the
engine.
"""

import json
import os
import shlex
import socket
import subprocess
import sys
import tempfile
import threading
from collections.abc import Iterator
from contextlib import contextmanager

import boto3


@contextmanager
def leader_socket(cluster: str) -> Iterator[str]:
    """Log in to the leader, and yield the path of a socket that leads to its engine."""
    session = boto3.session.Session()
    filters = [{"Name": "tag:quorate:cluster", "Values": [cluster]}]
    reservations = session.client("ec2").describe_instances(Filters=filters)["Reservations"]
    item = session.client("dynamodb").get_item(
        TableName=cluster, Key={"id": {"S": "report"}}, ConsistentRead=True
    )
    address = json.loads(item["Item"]["document"]["S"])["leader"].removeprefix("ip-").replace("-", ".")
    (instance,) = [
        i["InstanceId"] for r in reservations for i in r["Instances"] if i["PrivateIpAddress"] == address
    ]

    with tempfile.TemporaryDirectory() as folder, socket.socket(socket.AF_UNIX) as listener:
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", f"{folder}/key"], check=True)
        with open(f"{folder}/key.pub") as public:  # noqa: PTH123
            session.client("ec2-instance-connect").send_ssh_public_key(
                InstanceId=instance, InstanceOSUser="admin", SSHPublicKey=public.read()
            )
        request = {"Target": instance, "DocumentName": "AWS-StartSSHSession"}
        ssm = session.client("ssm")
        variable = "AWS_SSM_START_SESSION_RESPONSE"
        started = ssm.start_session(**request)
        os.environ[variable] = json.dumps(started)
        plugin = [
            variable,
            session.region_name,
            "StartSession",
            "",
            json.dumps(request),
            ssm.meta.endpoint_url,
        ]
        ssh = [
            "ssh",
            "-F/dev/null",
            "-T",
            "-q",
            "-S",
            f"{folder}/ssh",
            "-i",
            f"{folder}/key",
            f"admin@{instance}",
        ]
        ssh += ["-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null"]
        proxy = f"-oProxyCommand=session-manager-plugin {shlex.join(plugin)}"
        login = subprocess.Popen(
            [*ssh, "-M", proxy, "echo; cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE
        )
        assert login.stdout is not None and login.stdout.readline()
        listener.bind(f"{folder}/docker.sock")
        listener.listen()

        def serve() -> None:
            while True:
                with listener.accept()[0] as client:
                    subprocess.Popen([*ssh, "docker system dial-stdio"], stdin=client, stdout=client)

        threading.Thread(target=serve, daemon=True).start()
        yield f"{folder}/docker.sock"
        login.terminate()
        ssm.terminate_session(SessionId=started["SessionId"])


if __name__ == "__main__":
    with leader_socket(sys.argv[1]) as path:
        logs = ["service", "logs", "--timestamps", "--tail=1000", sys.argv[2]]
        subprocess.run(["docker", "-H", f"unix://{path}", *logs], check=True)
