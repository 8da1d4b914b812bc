"""The storage of new volumes, and of those that exist."""

from types import SimpleNamespace

import pytest

from quorate.app.storage.drivers import assign_storage
from quorate.app.storage.efs import EFS_SERVICE
from quorate.app.translate.document import translate
from quorate.contract.durable_volumes import VOLUMES_ITEM, Role, VolumeRegistry
from quorate.contract.file_system import FILE_SYSTEM_ITEM
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.items import INVENTORY_ITEM
from quorate.contract.volume_options import DRIVER, VolumeOptions
from quorate.errors import Unknown
from quorate.swarm.state.inventories import NodeInventory
from quorate.swarm.state.stacks import LABEL_STACK

from ..projects import DraftTable, draft_of

USER = {"volumes": [{"type": "volume", "source": "data", "target": "/data"}]}
STORED = SimpleNamespace(name="shop_data", role=Role.ACTIVE, options=VolumeOptions(50, zone="use1-az1"))
ON_EBS = DraftTable({VOLUMES_ITEM: VolumeRegistry(1, (STORED,))})
ON_NODE = DraftTable({INVENTORY_ITEM: {"i-1": NodeInventory((LocalMount(MountKind.VOLUME, "shop_data"),))}})
WITH_EFS = DraftTable({FILE_SYSTEM_ITEM: "fs.example"})
NFS = {"type": "nfs", "device": ":/old"}


def durable(**options):
    return {"driver": DRIVER, "driver_opts": options}


def running(driver, **options):
    mount = {"Source": "shop_data", "VolumeOptions": {"DriverConfig": {"Name": driver, "Options": options}}}
    template = {"ContainerSpec": {"Mounts": [mount]}}
    return {"shop_0": {"Labels": {LABEL_STACK: "shop"}, "TaskTemplate": template}}


def assign(root, users=({},), recorded="", definition=None, **fields):
    services = {str(number): USER | user for number, user in enumerate(users)}
    overlay = f"volumes: {{data: {{x-quorate: {{storage: {recorded}}}}}}}" if recorded else ""
    model = {"services": services, "volumes": {"data": definition or {}}}
    draft = draft_of(root, "", overlay, model=model, **fields)
    return draft, [finding.code for finding in (*translate(draft), *assign_storage(draft))]


CASES = {
    "one user": ({}, durable(size="20"), []),
    "non-root user": ({"users": [{"user": "70:71"}]}, durable(size="20", owner="70:71"), []),
    "two users": ({"users": [{}, {}]}, {}, ["storage-undecided"]),
    "two replicas": ({"users": [{"scale": 2}]}, {}, ["storage-undecided"]),
    "global": ({"users": [{"deploy": {"mode": "global"}}]}, {}, ["storage-undecided"]),
    "recorded pin": ({"recorded": "pinned"}, {}, ["no-backup"]),
    "no durable volumes": ({"table": DraftTable(durable=False)}, {}, ["storage-undecided"]),
    "no pins": ({"recorded": "pinned", "table": DraftTable(pins=False)}, {}, ["no-backup", "not-pinned"]),
    "no EFS": ({"recorded": "efs"}, {}, ["volumes-disabled"]),
    "disposable": ({"users": [{"deploy": {"labels": {"quorate.volumes.disposable": "data"}}}]}, {}, []),
    "anonymous": ({"users": [{"volumes": [{"type": "volume", "target": "/a"}]}]}, {}, ["anonymous-volume"]),
    "own driver": ({"definition": {"driver": "other"}}, {"driver": "other"}, []),
    "external": ({"definition": {"external": True}}, {"external": True}, ["storage-undecided"]),
    "running local": ({"live": running("local")}, {}, ["storage-undecided"]),
    "running durable": ({"live": running(DRIVER, size="9"), "users": [{}, {}]}, durable(size="9"), []),
    "running EFS": ({"live": running("", **NFS), "table": WITH_EFS}, {"driver_opts": NFS}, []),
    "removed local": ({"table": ON_NODE, "recorded": "durable"}, {}, ["storage-changed"]),
    "removed durable": ({"table": ON_EBS, "recorded": "efs"}, durable(size="50"), ["storage-changed"]),
    "grown": ({"table": ON_EBS, "definition": {"driver_opts": {"size": "60"}}}, durable(size="60"), []),
}


@pytest.mark.parametrize(("given", "definition", "codes"), CASES.values(), ids=CASES)
def test_a_new_volume_gets_safe_storage_and_an_existing_one_keeps_its_own(tmp_path, given, definition, codes):
    draft, found = assign(tmp_path, **given)
    assert (draft.document["volumes"]["data"], found) == (definition, codes)


def test_nothing_is_chosen_if_existing_volumes_cannot_be_read(tmp_path):
    with pytest.raises(Unknown):
        assign(tmp_path, table=DraftTable({INVENTORY_ITEM: Unknown("access denied")}))


def test_each_environment_has_an_efs_directory_that_is_created_first(tmp_path):
    draft, codes = assign(tmp_path, recorded="efs", table=WITH_EFS, env="test")
    assert codes == []
    assert draft.document["volumes"]["data"]["driver_opts"]["device"] == ":/shop-test_data"
    assert draft.services[EFS_SERVICE]["command"][-1] == "/efs/shop-test_data"
    assert draft.services["0"]["depends_on"] == {EFS_SERVICE: {"condition": "service_completed_successfully"}}


@pytest.mark.parametrize(
    ("definition", "options"),
    [({"external": True, "name": "shop_data"}, {}), ({"driver_opts": NFS}, NFS)],
)
def test_a_stack_needs_consent_to_start_writing_to_the_data_of_another(tmp_path, definition, options):
    given = {"definition": definition, "recorded": "pinned", "env": "test", "live": running("", **options)}
    warnings = ["no-backup"] if "external" in definition else []
    assert assign(tmp_path, **given)[1] == [*warnings, "volume-in-use"]
    reader = {"volumes": [USER["volumes"][0] | {"read_only": True}]}
    assert assign(tmp_path, [reader], **given)[1] == warnings
    given["live"]["shop-test_0"] = given["live"]["shop_0"] | {"Labels": {LABEL_STACK: "shop-test"}}
    assert assign(tmp_path, **given)[1] == warnings
