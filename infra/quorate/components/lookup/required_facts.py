"""The checks that `preflight: warn` does not lift: a new subnet's zone, and a changed image's engine.

Each reads AWS only for a value that the cluster does not use yet. EC2's lookups can fail during a zone
outage, and must not block other updates then.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace

from quorate.components.lookup.account import read_image
from quorate.components.lookup.invokes import RequiredAnswers, require_answer, wait_for_responses
from quorate.components.lookup.manager_engines import read_engines_by_manager
from quorate.components.lookup.node_user_data import read_manager_image
from quorate.contract.cluster_names import BY_PARAMETER
from quorate.contract.engines import TAG_ENGINE, engine_release
from quorate.errors import Unknown
from quorate.settings import Settings
from quorate.settings.changes.stack import DeployedStack
from quorate.settings.network.load_balancers import Scheme, schemes
from quorate.settings.preflight.account_facts import ImageFacts
from quorate.settings.preflight.check_images import downgrade_findings
from quorate.settings.problems import Problem, SettingsRefused

_MASK = "(secret)"


def require_facts(
    settings: Settings,
    deployed: DeployedStack,
    namespace: str,
    unknown: Collection[str],
    secrets: Mapping[str, str],
) -> None:
    """Raise SettingsRefused, or Unknown if a lookup fails.

    The `unknown` placeholders wait for the update, except those whose value is in `secrets`.
    """
    SettingsRefused.raise_any(namespace, _subnet_problems(settings, deployed, unknown))
    name = secrets.get(settings.image, settings.image)
    if not deployed.cluster or name in (*unknown, read_manager_image(deployed)):
        return
    if settings.image in secrets:
        settings = settings.model_copy(update={"image": _MASK})
        image = _read_secret_image(name)
    else:
        image = _read_image(name)
    SettingsRefused.raise_any(namespace, _engine_problems(settings, image, deployed))


def _subnet_problems(
    settings: Settings, deployed: DeployedStack, unknown: Collection[str]
) -> Iterator[Problem]:
    network = settings.network
    if network is None or network.vpc_id in unknown:
        return
    balancer = deployed.ingress.balancers.get(Scheme.INTERNET_FACING)
    for zone in settings.zones:
        subnets = [("private", network.subnets[zone].private, deployed.existing_subnets)]
        if Scheme.INTERNET_FACING in schemes(settings):
            subnets.append(("public", network.subnets[zone].public, balancer.subnets if balancer else {}))
        for kind, subnet, in_use in subnets:
            if subnet in unknown or subnet == in_use.get(zone) or _is_in(subnet, network.vpc_id, zone):
                continue
            yield Problem(
                f"network.subnets.{zone}.{kind}",
                subnet,
                f"must be a subnet of {network.vpc_id} in {zone}",
                "the cluster's tolerance of a zone outage depends on it, also with preflight: warn; "
                "`aws ec2 describe-subnets` lists subnets with their zone IDs",
            )


def _is_in(subnet: str, vpc: str, zone: str) -> bool:
    place = {"vpcId": vpc, "availabilityZoneId": zone}
    request = require_answer(f"the zone of {subnet}", "aws:ec2/getSubnet:getSubnet", id=subnet, **place)
    return place.items() <= wait_for_responses(request).items()


def _read_image(name: str) -> ImageFacts:
    return wait_for_responses(read_image(name, RequiredAnswers())) or ImageFacts()


def _read_secret_image(name: str) -> ImageFacts:
    """Keep the value out of the facts and of AWS's errors, because both are printed."""
    try:
        return replace(_read_image(name), id="the image")
    except Unknown as error:
        raise Unknown(str(error).replace(name.removeprefix(BY_PARAMETER), _MASK)) from None


def _engine_problems(settings: Settings, image: ImageFacts, deployed: DeployedStack) -> Iterator[Problem]:
    if not engine_release(image.engine):
        # Tags are invisible on another account's images, so a cluster that runs those has none to compare.
        if any(engine != "" for engine in _read_managers(settings).values()):
            yield Problem(
                "image",
                settings.image,
                f"must be an image with the tag {TAG_ENGINE}",
                "an older engine could neither replace the managers safely nor restore their backups; use an "
                "image from `quorate image build`, or tag this one with its Docker Engine version, such as "
                "26.1.5",
            )
        return
    engines = deployed.reported_engines
    if not (deployed.report and engines):
        managers = _read_managers(settings)
        unknown = sorted(instance for instance, engine in managers.items() if engine is None)
        if unknown and not engines:
            yield _unknown_engine(settings, unknown)
            return
        engines = _completed(managers, engines)
    for finding in downgrade_findings(settings, {settings.image: image}, engines):
        yield Problem(finding.key, finding.value, finding.bound, finding.reason)


def _completed(managers: Mapping[str, str | None], reported: tuple[str, ...]) -> tuple[str, ...]:
    """Return the managers' versions. An old report stands in for those that no tag names."""
    tagged = tuple(filter(None, managers.values()))
    if len(tagged) == len(managers):
        return tagged
    return tagged + reported if reported else ()


def _read_managers(settings: Settings) -> dict[str, str | None]:
    return wait_for_responses(read_engines_by_manager(settings.cluster, RequiredAnswers()))


def _unknown_engine(settings: Settings, instances: list[str]) -> Problem:
    return Problem(
        "image",
        settings.image,
        "must not change while the managers' engine version is unknown",
        f"their image is deregistered, and no leader has reported it; give {', '.join(instances)} the tag "
        f"{TAG_ENGINE} with the Docker Engine version of that image, such as 26.1.5",
    )
