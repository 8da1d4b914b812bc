"""Start and stop the simulated cloud, and watch its instances for changes."""

from __future__ import annotations

import socket
from collections.abc import Callable, Sequence
from dataclasses import replace
from datetime import timedelta
from secrets import token_hex
from threading import Condition, Lock, RLock, Thread
from typing import TYPE_CHECKING

from quorate.contract.zone_types import ZoneId
from quorate.errors import Failed, Refused
from quorate_lab.cloud.balancer_access import BalancerAccess
from quorate_lab.cloud.calls import Call
from quorate_lab.cloud.consistency import Consistency
from quorate_lab.cloud.container_registry import ContainerRegistry
from quorate_lab.cloud.control_paths import Control
from quorate_lab.cloud.denials import CallDenial, Denials
from quorate_lab.cloud.dns_server import DnsServer
from quorate_lab.cloud.ebs_settings import EbsSettings
from quorate_lab.cloud.faults import Faults
from quorate_lab.cloud.image_store import ImageStore
from quorate_lab.cloud.lifecycle_policies import LifecyclePolicies
from quorate_lab.cloud.organization import Organization
from quorate_lab.cloud.principals import Credentials, IssuedCredentials, Judge, Principal, allow
from quorate_lab.cloud.role_sessions import RoleSessions
from quorate_lab.cloud.sessions import Sessions
from quorate_lab.cloud.storage_access import StorageAccess
from quorate_lab.cloud.timing import Timing
from quorate_lab.cloud.views import InstanceView

if TYPE_CHECKING:
    from quorate_lab.cloud.http_listener import Server
    from quorate_lab.cloud.instance_reader import InstanceReader
    from quorate_lab.cloud.reconciler import Reconciler
    from quorate_lab.cloud.request_pipeline import RequestPipeline

LOOPBACK = "127.0.0.1"

_single_cloud_lock = Lock()


class Cloud:
    """Serves the simulated AWS APIs on 127.0.0.1 and on any additional listening sockets.

    Use it as a context manager, or call `start` and `stop`. A process can run only one cloud at a time,
    because moto keeps its state in module globals. Stopping a cloud deletes all its resources. Each cloud has
    a unique `nonce`.

        cloud = Cloud(port=4615)
        cloud.start([fabric_socket])
        seen = cloud.version
        while True:
            for instance in cloud.instances(): ...
            seen = cloud.wait_for_change(seen, timeout=5)

    Args:
        port: The port of the loopback endpoint, or 0 for any free port.
        region: The simulated AWS region.
        timing: The simulated delays and the clock.
        judge: Authorizes each call, returning a denial or None. By default, an instance's calls are checked
            against its role's policies. It can be replaced while the cloud runs.
    """

    def __init__(
        self,
        port: int = 0,
        region: str = "us-east-1",
        timing: Timing | None = None,
        judge: Judge | None = None,
    ) -> None:
        self.region = region
        self.timing = timing or Timing()
        self.judge = judge or allow
        self.organization = Organization()
        self.faults = Faults()
        self.ebs = EbsSettings(self.timing)
        self.consistency = Consistency()
        self.ecr = ContainerRegistry(self._authorize)
        self.denials = Denials()
        self.sessions = Sessions(self.instance, lambda: self.judge, self.timing.clock)
        self._judges_roles = judge is None
        self.nonce = token_hex(16)
        self._wanted_port = port
        self._port: int | None = None
        self._lock = RLock()
        self.balancers = BalancerAccess(self._lock)
        self.storage = StorageAccess(self._lock)
        self._changed = Condition()
        self._version = 0
        self._instances: tuple[InstanceView, ...] = ()
        self._issued = IssuedCredentials()
        self.role_sessions = RoleSessions(self._issued)
        self._lifecycle_policies = LifecyclePolicies()
        self._closed_zones: set[ZoneId] = set()
        self._servers: list[Server] = []
        self._pipeline: RequestPipeline | None = None
        self._instance_reader: InstanceReader | None = None
        self._reconciler: Reconciler | None = None
        self._dns: DnsServer | None = None
        self._preload: Thread | None = None

    @property
    def port(self) -> int:
        """The loopback port of the simulated AWS APIs. Raises Failed before `start`."""
        if self._port is None:
            raise Failed("the lab's cloud is not started")
        return self._port

    @property
    def endpoint(self) -> str:
        """The URL of the simulated AWS APIs on loopback."""
        return f"http://{LOOPBACK}:{self.port}"

    def start(self, listeners: Sequence[socket.socket] = ()) -> None:
        """Start serving the simulated AWS APIs on loopback and on these bound sockets.

        The sockets may be in other network namespaces.

        Returns once the cloud is ready for calls. Raises Failed if the port is in use or this process already
        runs a cloud.
        """
        loopback = _bind(self._wanted_port)
        if not _single_cloud_lock.acquire(blocking=False):
            loopback.close()
            raise Failed("a lab cloud is already running in this process; stop it first")
        try:
            self._begin(loopback, listeners)
        except BaseException:
            self._end()
            raise
        finally:
            loopback.close()

    def _begin(self, loopback: socket.socket, listeners: Sequence[socket.socket]) -> None:
        from quorate_lab.cloud import moto_backends
        from quorate_lab.cloud.instance_reader import InstanceReader
        from quorate_lab.cloud.judge import RolePolicyJudge
        from quorate_lab.cloud.judge.account_state import AccountState
        from quorate_lab.cloud.reconciler import Reconciler
        from quorate_lab.cloud.request_pipeline import RequestPipeline

        self._instance_reader = InstanceReader()
        self._reconciler = Reconciler(self._lock, self.timing, self._publish)
        application = moto_backends.create(self.timing, self._closed_zones, self.ebs)
        if self._judges_roles:
            account = AccountState(lambda session: self._issued.principal(self.sessions.started_by(session)))
            self.judge = RolePolicyJudge(account)
        self._pipeline = RequestPipeline(
            moto=application,
            lock=self._lock,
            faults=self.faults,
            ecr=self.ecr,
            issued_credentials=self._issued,
            judge=lambda: self.judge,
            denials=self.denials,
            control=Control(self),
            organization=self.organization,
            changed=self._after_change,
            sessions=self.sessions,
            lifecycle_policies=self._lifecycle_policies,
            consistency=self.consistency,
            role_sessions=self.role_sessions,
        )
        self._port = int(loopback.getsockname()[1])
        self._dns = DnsServer((LOOPBACK, self._port), self._lock)
        self._serve(loopback, operator=True)
        for listener in listeners:
            self.serve(listener)
        self._reconciler.start()
        self._preload = Thread(target=moto_backends.preload, args=(application, self._lock), daemon=True)
        self._preload.start()

    def serve(self, listener: socket.socket) -> None:
        """Serve the AWS APIs to the lab's hosts on an additional bound socket.

        This socket has no control API, and accepts only credentials from `credentials` or AssumeRole. It is
        duplicated, so the caller may close its copy. `stop` shuts down both.
        """
        self._serve(listener, operator=False)

    def serve_ecr(
        self,
        listener: socket.socket,
        images: str,
        connect: Callable[[tuple[str, int]], socket.socket] = socket.create_connection,
    ) -> None:
        """Serve ECR on a bound socket. `connect` reaches `images`, the URL of the registry behind it."""
        from quorate_lab.cloud.http_listener import Server

        server = Server(listener, self.ecr.gate(ImageStore(images, connect, self._lock)))
        server.start()
        self._servers.append(server)

    def _authorize(self, principal: Principal, call: Call) -> CallDenial | None:
        with self._lock:
            denial = self.judge(principal, call)
        if denial is not None:
            self.denials.record(principal.name, call.name, denial)
        return denial

    def stop(self) -> None:
        """Stop the simulated AWS, closing its connections and deleting its resources. Safe to repeat."""
        if self._pipeline is not None:
            self._end()

    def _end(self) -> None:
        from quorate_lab.cloud import moto_backends

        if self._reconciler is not None:
            self._reconciler.stop()
        if self._preload is not None:
            self._preload.join()
        if self._dns is not None:
            self._dns.stop()
            self._dns = None
        for server in self._servers:
            server.stop()
        with self._lock:
            moto_backends.clear()
            self._lifecycle_policies.by_region.clear()
        self._servers.clear()
        self._pipeline = self._reconciler = self._instance_reader = self._port = None
        with self._changed:
            self._instances = ()
            self._version += 1
            self._changed.notify_all()
        _single_cloud_lock.release()

    def __enter__(self) -> Cloud:
        self.start()
        return self

    def __exit__(self, *_exception: object) -> None:
        self.stop()

    @property
    def version(self) -> int:
        """A counter that increases whenever the list of simulated EC2 instances or their state changes."""
        return self._version

    def instances(self) -> tuple[InstanceView, ...]:
        """Return all EC2 instances in launch order, including recently terminated ones. Never blocks."""
        return self._instances

    def instance(self, instance_id: str) -> InstanceView | None:
        """Return an instance, or None if EC2 does not know it or no longer lists it."""
        return next((i for i in self._instances if i.id == instance_id), None)

    def wait_for_change(self, since: int, timeout: float | None = None) -> int:
        """Wait until the EC2 instances change or `timeout` seconds pass, and return the new change counter.

        `since` is the value of `version` that the caller last saw.
        """
        with self._changed:
            self._changed.wait_for(lambda: self._version > since, timeout)
            return self._version

    def credentials(self, instance_id: str) -> Credentials | None:
        """Return temporary credentials for the instance's role.

        They are reused for half of their lifetime. Returns None if the instance is not running or its profile
        has no role.
        """
        view = self.instance(instance_id)
        if view is None or not view.running or view.role_name is None or self._pipeline is None:
            return None
        current = self._issued.current(instance_id, view.role_name)
        if current is not None:
            return current
        from quorate_lab.cloud import moto_backends

        with self._lock:
            issued = moto_backends.assume_role(
                view.role_name, instance_id, view.region, self.timing.credentials
            )
        if issued is not None:
            self._issued.record(instance_id, issued)
        return issued

    def ssh_keys(self, instance_id: str, user: str) -> str | None:
        """Return a user's active EC2 Instance Connect keys, as the instance's metadata serves them."""
        return self.sessions.active_keys(instance_id, user)

    def expire_credentials(self, instance_id: str) -> None:
        """Expire the instance's current credentials. Its next metadata request gets new ones."""
        self._issued.expire(instance_id)

    def calls(self) -> dict[tuple[str, str], int]:
        """Count API calls by principal (`role/instance` or `operator`) and action (`ssm:GetParameter`)."""
        return self._pipeline.counts() if self._pipeline else {}

    def run_lifecycle_policies(self, hours_ago: float = 0.0) -> dict[str, list[str]]:
        """Run every enabled Data Lifecycle Manager policy once, backdating its snapshots by `hours_ago`.

        Returns the IDs of the `created` and `deleted` snapshots, and the `errors` that ended a run.
        """
        from quorate_lab.cloud.policy_runs import PolicyRun

        with self._lock:
            runs = [
                PolicyRun(region, policy, self._authorize)
                for region, policies in self._lifecycle_policies.by_region.items()
                for policy in policies.values()
                if policy["State"] == "ENABLED"
            ]
            for run in runs:
                run.run(timedelta(hours=hours_ago))
        self.wake()
        results = ("created", "deleted", "errors")
        return {result: [item for run in runs for item in getattr(run, result)] for result in results}

    def volumes_in(self, zone_id: ZoneId) -> list[str]:
        """Return the IDs of a zone's EBS volumes."""
        from quorate_lab.cloud import moto_backends

        with self._lock:
            volumes = [volume for ec2 in moto_backends.ec2_in_use() for volume in ec2.volumes.values()]
            return [volume.id for volume in volumes if volume.zone and volume.zone.zone_id == zone_id]

    def closed_zones(self) -> tuple[ZoneId, ...]:
        """Return the IDs of the zones in which instance launches fail."""
        return tuple(sorted(self._closed_zones))

    def close_zone(self, zone_id: ZoneId) -> None:
        """Make all instance launches in a zone fail. Running instances are not affected."""
        with self._lock:
            self._closed_zones.add(zone_id)
        self.wake()

    def open_zone(self, zone_id: ZoneId) -> None:
        """Allow instance launches in a zone again."""
        with self._lock:
            self._closed_zones.discard(zone_id)
        self.wake()

    def interrupt(self, instance_id: str, *, marked: bool, seconds: float) -> bool:
        """Interrupt a Spot Instance. Return False if it already has an interruption notice.

        The Spot request shows the interruption immediately, and the instance is terminated after `seconds`.
        With `marked`, the request stays active with the status `marked-for-termination`.
        """
        from quorate_lab.cloud import moto_backends
        from quorate_lab.cloud.ec2.spot_requests import Interruption

        with self._lock:
            request = moto_backends.spot_request(instance_id)
            if request is None or request.instance.state != "running":
                raise Refused(
                    f"instance {instance_id}",
                    "not a running Spot Instance",
                    "EC2 interrupts only Spot Instances",
                    "Deploy a pool with spot: true, or terminate this instance through EC2",
                )
            if request.interruption is not None:
                return False
            request.interruption = Interruption.begin(marked=marked, now=self.timing.clock(), seconds=seconds)
            self._publish()
        self.wake()
        return True

    def delay_launch_hooks(self, pending: float, early_answers: int) -> None:
        """Delay future launch hooks by `pending` seconds, then reject the first `early_answers` responses."""
        from quorate_lab.cloud.scaling.group import ReconciledGroup

        with self._lock:
            ReconciledGroup.timing = replace(
                ReconciledGroup.timing, pending=pending, early_answers=early_answers
            )

    def wake(self) -> None:
        """Make Auto Scaling reconcile its groups now, for example after a test has advanced the clock."""
        if self._reconciler is not None:
            self._reconciler.wake()

    def _serve(self, listener: socket.socket, operator: bool) -> None:
        from quorate_lab.cloud.http_listener import Server

        if self._pipeline is None:
            raise Failed("the lab's cloud is not started")
        app = self._pipeline.for_operator if operator else self._pipeline.for_hosts
        server = Server(listener, app)
        server.start()
        self._servers.append(server)

    def _after_change(self) -> None:
        self._publish()
        self.wake()

    def _publish(self) -> None:
        """Refresh the cached instance list and wake threads that wait for a change.

        Needs the cloud's lock.
        """
        if self._instance_reader is None:
            return
        instances = self._instance_reader.instances()
        if instances == self._instances:
            return
        with self._changed:
            self._instances = instances
            self._version += 1
            self._changed.notify_all()


def _bind(port: int) -> socket.socket:
    listener = socket.socket(socket.AF_INET, socket.SOCK_STREAM)
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    try:
        listener.bind((LOOPBACK, port))
        # With SO_REUSEADDR, several sockets can bind one port. Only listening reserves it.
        listener.listen()
    except OSError as failure:
        listener.close()
        raise Failed(
            f"port {port} on {LOOPBACK}: {failure.strerror}; the local cloud needs this port. Stop the "
            f"process that uses it (see `ss -ltnp sport = :{port}`) and try again"
        ) from None
    return listener
