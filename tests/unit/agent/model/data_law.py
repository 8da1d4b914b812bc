"""Invariant: no steward call deletes a disk that has known data, is protected, or was not checked."""

from dataclasses import dataclass, field

from quorate.contract.items import DOCUMENT, INVENTORY_ITEM
from quorate.swarm.cloud.dynamodb import TableItems
from quorate.swarm.cloud.inventory_store import decode

from .processes import Violation

FRESH_SECONDS = 90.0  # an inventory's limit, plus a pass in which every call times out


@dataclass
class DataLaw:
    """Checks each call against the inventories that its caller received or that leaders stored."""

    polled_at: dict = field(default_factory=dict)
    reported: dict = field(default_factory=dict)

    def polled(self, world, addresses, reachable):
        caller = world.running_host().instance
        for address in addresses:
            self.polled_at[caller, address] = world.clock.now
            if address in reachable:
                self.reported[caller, reachable[address].instance] = reachable[address].mounts

    def check(self, world, poll, operation, arguments):
        instance = world.cloud.instances[arguments["InstanceId"]]
        if not self._deletes_disk(world, poll, instance, operation, arguments):
            return
        host, caller = world.hosts[instance.id], world.running_host().instance
        if (listing := poll.listing(instance.id)) and listing[1]["ProtectedFromScaleIn"]:
            raise Violation(f"{instance.id} is terminated though protected ({operation})")
        item = world.cloud.table.get(INVENTORY_ITEM)
        stored = decode(item[DOCUMENT]["S"]).get(instance.id) if item else None
        known = self.reported.get((caller, instance.id), stored and stored.data)
        if known and host.mounts and not self._has_consent(world, host):
            raise Violation(f"{instance.id} is terminated with its volume ({operation})")
        age = world.clock.now - self.polled_at.get((caller, instance.address), float("-inf"))
        seen_running = poll.ec2.get(instance.id, {}).get("State") == {"Name": "running"}
        if operation == "complete_lifecycle_action" and seen_running and age > FRESH_SECONDS:
            raise Violation(f"{instance.id} is terminated without a fresh inventory")

    @staticmethod
    def _deletes_disk(world, poll, instance, operation, arguments):
        """Return whether the call decides the fate of a disk that AWS would otherwise keep."""
        slots = [group for name, group in poll.groups.items() if "-manager-" in name]
        if instance.ended or not any(group["DesiredCapacity"] for group in slots):
            return False
        manager = world.cloud.groups[instance.group].role == "manager"
        if operation == "complete_lifecycle_action":
            return manager and arguments["LifecycleHookName"] == "quorate-termination"
        if operation == "set_instance_health":
            return (
                not (manager and world.cloud.retain) or poll.listing(instance.id)[1]["ProtectedFromScaleIn"]
            )
        return operation == "terminate_instance_in_auto_scaling_group"

    @staticmethod
    def _has_consent(world, host):
        requests = TableItems(world.cloud.table).requests()
        names = requests.request.delete_volumes if requests.request else None
        if names is None or requests.answer is None:
            return False
        roll = requests.answer.roll
        replaced = host.instance in roll.replaced or (requests.open and host.instance == roll.current)
        return replaced and (not names or {mount.name for mount in host.mounts} <= set(names))
