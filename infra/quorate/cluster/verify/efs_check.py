"""Write a file to EFS on one node, and read it on all others."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from quorate.client.access.engine_tunnel import RemoteCommandError
from quorate.client.background import for_each
from quorate.cluster.verify.probe_image import NODE_DIRECTORIES, PROBE_COMMAND
from quorate.cluster.verify.probe_nodes import NodeLogin
from quorate.cluster.verify.results import CheckResult, NodeProblem, failed, passed
from quorate.contract.verification import LABEL_VERIFY
from quorate.plurals import counted

NOT_WRITTEN = "not-written"
_FIX = (
    "Allow TCP 2049 from the nodes to the mount targets, and enable the VPC's DNS hostnames. The name of a "
    "new file system takes 90 seconds to resolve"
)


def nfs_options(dns_name: str) -> dict[str, str]:
    """Return the options of Docker's local driver. Unlike a service's mount, this one must time out."""
    return {"type": "nfs", "device": ":/", "o": f"addr={dns_name},nfsvers=4.1,soft,timeo=150,noresvport"}


def check_efs(
    logins: Sequence[NodeLogin],
    images: Mapping[str, str],
    options: Mapping[str, str],
    run: str,
    seconds: float,
) -> CheckResult:
    """The first node writes the file, and the cleanup removes it. `images` are by node ID."""

    def use(login: NodeLogin, action: str = "read") -> NodeProblem | None:
        try:
            use_shared_file(login, images[login.node.id], options, action, run=run, seconds=seconds)
        except RemoteCommandError as error:
            if login.tunnel.lost:
                raise
            return NodeProblem(login.node.name, "task-failed", error.reason)
        return None

    if problem := use(logins[0], "write"):
        return failed("efs", NOT_WRITTEN, "cannot write to the file system", _FIX, [problem])
    if problems := [problem for problem in for_each(use, logins) if problem]:
        return failed("efs", "not-read", "cannot read from the file system", _FIX, problems)
    zones = {login.node.zone for login in logins}
    return passed("efs", f"a new file is readable in {counted(len(zones), 'zone')}")


def use_shared_file(
    login: NodeLogin, image: str, options: Mapping[str, str], action: str, *, run: str, seconds: float
) -> None:
    """Write, read or remove a run's file, in a container whose anonymous volume is removed with it."""
    volume = ",".join(f'"volume-opt={key}={value}"' for key, value in options.items())
    argv = ["docker", "run", "--rm", "--network=none", "--read-only", "--log-driver=none"]
    argv.append(f"--label={LABEL_VERIFY}={run}")
    argv += [f"--mount=type=bind,source={path},target={path},readonly" for path in NODE_DIRECTORIES]
    argv.append(f"--mount=type=volume,target=/data,volume-nocopy,volume-driver=local,{volume}")
    argv += [image, *PROBE_COMMAND, action, "/data", run]
    # The cause is at the end of a long error, and can be followed by a hint about --help.
    run_arguments = '"$@" 2>&1'
    drop_hint_and_blank_lines = 'sed "/--help/d;/^$/d"'
    print_end_as_error = "tail -c 160 >&2"
    script = f"{run_arguments} | {drop_hint_and_blank_lines} | {print_end_as_error}"
    script_name = "-"  # Bash takes the first argument as $0, and the others as "$@".
    login.run(["bash", "-o", "pipefail", "-c", script, script_name, *argv], seconds)
