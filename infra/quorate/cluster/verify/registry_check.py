"""Pull an image on every probed node."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from quorate.client.background import for_each
from quorate.cluster.verify.probe_nodes import NodeLogin
from quorate.cluster.verify.results import CheckResult, NodeProblem, failed, passed, skipped
from quorate.contract.verification import LABEL_VERIFY
from quorate.errors import Unknown
from quorate.plurals import counted
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.state.services import Raw, image_of

_NOT_FOR_THIS_CHECK = re.compile(
    r"unauthorized|access denied|denied:|no basic auth|authentication required|no matching manifest",
    re.IGNORECASE,
)
"""The registry has responded, but the image needs its service's credentials, or another architecture."""


def choose_image(services: Iterable[Raw], ecr_registry: str) -> str:
    """Return a running service's image, preferably from ECR, or an empty string.

    Only a digest or ECR's host shows that an image came from a registry.
    """
    ranked = []
    for raw in services:
        image = image_of(raw["Spec"].get("TaskTemplate") or {})
        running = (raw.get("ServiceStatus") or {}).get("RunningTasks", 0)
        in_ecr = image.startswith(f"{ecr_registry}/")
        is_from_registry = in_ecr or "@" in image
        is_probe = LABEL_VERIFY in (raw["Spec"].get("Labels") or {})
        if running and is_from_registry and not is_probe:
            ranked.append((in_ecr, running, image))
    _, _, best_image = max(ranked, default=(False, 0, ""))
    return best_image


def exact_reference(image: str) -> str:
    """Return the image with either a digest or a tag. Without one, the engine would pull every tag."""
    name, _, digest = image.partition("@")
    repository = re.sub(r":[^:/]*$", "", name)  # Removes a tag, but not the port in host:5000/app.
    if digest:
        return f"{repository}@{digest}"
    return name if name != repository else f"{name}:latest"


def check_registry(
    logins: Sequence[NodeLogin], image: str, login: str, seconds: float, *, is_chosen: bool
) -> CheckResult:
    """Pull `image`. If it `is_chosen` among the services, it need not suit every node or be public."""

    def pull(node: NodeLogin) -> NodeProblem | None:
        try:
            node.engine.pull_image(image, login, seconds)
        except EngineRefused as refusal:
            return NodeProblem(node.node.name, "pull-failed", refusal.said)
        except Unknown as error:
            return NodeProblem(node.node.name, "timeout", str(error))
        return None

    def is_image_unsuitable(problem: NodeProblem) -> bool:
        if not is_chosen or not _NOT_FOR_THIS_CHECK.search(problem.detail):
            return False
        # With credentials, a denial is a real failure.
        is_other_architecture = "manifest" in problem.detail
        return is_other_architecture or not login

    problems = [problem for problem in for_each(pull, logins) if problem]
    if not all(is_image_unsuitable(problem) for problem in problems):
        fix = "Check the image's name, and the nodes' route to its registry. See the registries guide"
        return failed("registry", "pull-failed", f"cannot pull {image}", fix, problems)
    if problems:
        reason = f"{image} needs credentials or another architecture. Pass --image with a public or ECR image"
        return skipped("registry", "unsuitable-image", reason)
    return passed("registry", f"{counted(len(logins), 'node')} pulled {image.partition('@')[0]}")
