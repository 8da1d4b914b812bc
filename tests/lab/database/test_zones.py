"""A public application keeps every row and upload while each zone fails, and through an upgrade."""

import json

import pytest

from quorate.project.init.blueprint import LAB_ZONES

from ..example_stacks import running_tasks
from ..waiting import eventually
from .kinto import Kinto


@pytest.mark.part("data")
@pytest.mark.timeout(3000)
def test_no_acknowledged_write_is_lost_in_any_zone_outage_or_an_upgrade(shop):
    kinto, lab = Kinto(shop.lab, shop.root, shop.environment), shop.lab
    kinto.install()
    kinto.create(deregistrationDelay=5)
    kinto.quorate("up", "--timeout=5m")
    eventually(kinto.create_collection)
    ec2 = lab.aws.client("ec2")
    ids = {
        zone["ZoneName"]: zone["ZoneId"] for zone in ec2.describe_availability_zones()["AvailabilityZones"]
    }

    def primary():
        return ids[kinto.instance()["AvailabilityZone"]]

    def has_recovered():
        """An outage before the replacement tasks run would be a failure of two zones at once."""
        for service in ("shop_web", "shop_db", "quorate-ingress_router"):
            tasks = running_tasks(kinto.engine, service)
            assert len({task["NodeID"] for task in tasks if task["DesiredState"] == "running"}) > 1, service
        return "SecondaryAvailabilityZone" in kinto.instance()

    with kinto.steady_uploads() as uploads:
        remaining = set(LAB_ZONES)
        while remaining:
            eventually(has_recovered, 600, pause=2)
            zone, event = (primary(), "promotion") if primary() in remaining else (min(remaining), "outage")
            remaining.remove(zone)
            lab.switches.zone_down(zone)
            eventually(lambda zone=zone: primary() != zone)
            uploads.assert_resume(f"the {event} ({zone} is down)", in_a_row=20)
            lab.switches.zone_up(zone)
            lab.wait_healthy(600)

        image = ec2.copy_image(Name="patched", SourceImageId="ami-785db401", SourceRegion="us-east-1")[
            "ImageId"
        ]
        kinto.configure(image=image)
        kinto.quorate("up", "--no-deploy")
        # Three power cuts in a row can look like a crash loop, which would delay the upgrade by minutes.
        eventually(lambda: "is crash-looping" not in kinto.quorate("cluster", "status").stdout, 900, pause=20)
        result = kinto.quorate("cluster", "upgrade", "--unattended", "--bake-time=3s", "--json")
        assert len(json.loads(result.stdout)["replaced"]) == 3
        uploads.assert_resume("the upgrade", in_a_row=20)
