"""Start and stop the simulated cloud, and watch its instances for changes."""

from __future__ import annotations

import socket
from collections.abc import Sequence
from dataclasses import replace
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
from quorate_lab.cloud.faults import Faults
from quorate_lab.cloud.principals import Credentials, IssuedCredentials, Judge, Principal, allow
from quorate_lab.cloud.sessions import Sessions
from quorate_lab.cloud.timing import Timing
from quorate_lab.cloud.views import InstanceView

if TYPE_CHECKING:
    from quorate_lab.cloud.http_listener import Server
    from quorate_lab.cloud.instance_reader import InstanceReader
    from quorate_lab.cloud.reconciler import Reconciler
    from quorate_lab.cloud.request_pipeline import RequestPipeline

LOOPBACK = "127.0.0.1"

_one_at_a_time = Lock()


class Cloud:
    """Serves AWS's APIs on 127.0.0.1, and on the listening sockets that it is given.

    Use it as a context manager or call `start` and `stop`. A process can run one at a time, since moto keeps
    its state in module-level names. A stopped cloud has forgotten everything, and every cloud has another
    `nonce`.

        cloud = Cloud(port=4615)
        cloud.start([fabric_socket])
        seen = cloud.version
        while True:
            for instance in cloud.instances(): ...
            seen = cloud.wait_for_change(seen, timeout=5)

    Args:
        port: the loopback endpoint's port; 0 takes a free one.
        region: the AWS region that the lab stands for.
        timing: the waits and the clock.
        judge: returns for each call why it is denied, or None. Without one, an instance's calls are judged by
            its role's policies. It can be replaced while the cloud runs.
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
        self.faults = Faults()
        self.consistency = Consistency()
        self.ecr = ContainerRegistry(self._judge_pull)
        self.denials = Denials()
        self.sessions = Sessions(self.instance, lambda: self.judge, self.timing.clock)
        self._judges_roles = judge is None
        self.nonce = token_hex(16)
        self._wanted_port = port
        self._port: int | None = None
        self._lock = RLock()
        self.balancers = BalancerAccess(self._lock)
        self._changed = Condition()
        self._version = 0
        self._instances: tuple[InstanceView, ...] = ()
        self._issued = IssuedCredentials()
        self._closed_zones: set[ZoneId] = set()
        self._servers: list[Server] = []
        self._pipeline: RequestPipeline | None = None
        self._instance_reader: InstanceReader | None = None
        self._reconciler: Reconciler | None = None
        self._preload: Thread | None = None

    @property
    def port(self) -> int:
        """The port on loopback. Raises Failed before `start`."""
        if self._port is None:
            raise Failed("the lab's cloud is not started")
        return self._port

    @property
    def endpoint(self) -> str:
        """The URL of AWS on this machine's loopback."""
        return f"http://{LOOPBACK}:{self.port}"

    def start(self, listeners: Sequence[socket.socket] = ()) -> None:
        """Starts to serve on loopback and on these bound sockets, which may be in other network namespaces.

        Returns when calls are answered. Raises Failed when the port is taken or this process already runs a
        cloud.
        """
        loopback = _bind(self._wanted_port)
        if not _one_at_a_time.acquire(blocking=False):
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
        from quorate_lab.cloud.reconciler import Reconciler
        from quorate_lab.cloud.request_pipeline import RequestPipeline

        self._instance_reader = InstanceReader()
        self._reconciler = Reconciler(self._lock, self.timing, self._publish)
        application = moto_backends.create(self.timing, self._closed_zones)
        if self._judges_roles:
            self.judge = RolePolicyJudge()
        self._pipeline = RequestPipeline(
            moto=application,
            lock=self._lock,
            faults=self.faults,
            ecr=self.ecr,
            issued_credentials=self._issued,
            judge=lambda: self.judge,
            denials=self.denials,
            control=Control(self),
            changed=self._after_change,
            sessions=self.sessions,
            consistency=self.consistency,
        )
        self._port = int(loopback.getsockname()[1])
        self._serve(loopback, operator=True)
        for listener in listeners:
            self.serve(listener)
        self._reconciler.start()
        self._preload = Thread(target=moto_backends.preload, args=(application, self._lock), daemon=True)
        self._preload.start()

    def serve(self, listener: socket.socket) -> None:
        """Serves AWS's APIs to the lab's hosts on one more bound socket.

        It has no control paths there, and accepts only credentials that `credentials` gave out. The socket is
        duplicated, so the caller may close its own. `stop` ends both.
        """
        self._serve(listener, operator=False)

    def serve_ecr(self, listener: socket.socket, images: str) -> None:
        """Serves pulls from ECR on a bound socket; `images` is the URL of the registry that has them."""
        from quorate_lab.cloud.http_listener import Server

        server = Server(listener, self.ecr.gate(images))
        server.start()
        self._servers.append(server)

    def _judge_pull(self, asker: Principal, call: Call) -> CallDenial | None:
        with self._lock:
            denial = self.judge(asker, call)
        if denial is not None:
            self.denials.record(asker.name, call.name, denial)
        return denial

    def stop(self) -> None:
        """Ends every connection and forgets everything. Does nothing when the cloud is stopped already."""
        if self._pipeline is not None:
            self._end()

    def _end(self) -> None:
        from quorate_lab.cloud import moto_backends

        if self._reconciler is not None:
            self._reconciler.stop()
        if self._preload is not None:
            self._preload.join()
        for server in self._servers:
            server.stop()
        with self._lock:
            moto_backends.clear()
        self._servers.clear()
        self._pipeline = self._reconciler = self._instance_reader = self._port = None
        with self._changed:
            self._instances = ()
            self._version += 1
            self._changed.notify_all()
        _one_at_a_time.release()

    def __enter__(self) -> Cloud:
        self.start()
        return self

    def __exit__(self, *_exception: object) -> None:
        self.stop()

    @property
    def version(self) -> int:
        """A number that grows with every change of `instances()`."""
        return self._version

    def instances(self) -> tuple[InstanceView, ...]:
        """Returns all instances in order of launch, terminated ones too until they vanish. Never waits."""
        return self._instances

    def instance(self, instance_id: str) -> InstanceView | None:
        """Returns one instance, None when it is not, or no longer, known."""
        return next((i for i in self._instances if i.id == instance_id), None)

    def wait_for_change(self, since: int, timeout: float | None = None) -> int:
        """Waits until `version` is greater than `since` or `timeout` seconds have passed, and returns it."""
        with self._changed:
            self._changed.wait_for(lambda: self._version > since, timeout)
            return self._version

    def credentials(self, instance_id: str) -> Credentials | None:
        """Returns temporary credentials of the instance's role.

        They stay the same until half of their life is over.
        Returns None when the instance is not running or its profile has no role.
        """
        view = self.instance(instance_id)
        if view is None or not view.running or view.role_name is None or self._pipeline is None:
            return None
        held = self._issued.current(instance_id, view.role_name)
        if held is not None:
            return held
        from quorate_lab.cloud import moto_backends

        with self._lock:
            issued = moto_backends.assume_role(
                view.role_name, instance_id, view.region, self.timing.credentials
            )
        if issued is not None:
            self._issued.record(instance_id, issued)
        return issued

    def ssh_keys(self, instance_id: str, user: str) -> str | None:
        """Returns the keys that EC2 Instance Connect has put on an instance, as its metadata has them."""
        return self.sessions.active_keys(instance_id, user)

    def expire_credentials(self, instance_id: str) -> None:
        """Refuses the instance's present credentials from now on. It gets new ones when it asks."""
        self._issued.expire(instance_id)

    def calls(self) -> dict[tuple[str, str], int]:
        """Counts the calls by principal (`role/instance` or `operator`) and name (`ssm:GetParameter`)."""
        return self._pipeline.counts() if self._pipeline else {}

    def closed_zones(self) -> tuple[ZoneId, ...]:
        """Returns the ids of the zones in which launches fail."""
        return tuple(sorted(self._closed_zones))

    def close_zone(self, zone_id: ZoneId) -> None:
        """Lets every launch in a zone fail from now on. Instances that run there go on."""
        with self._lock:
            self._closed_zones.add(zone_id)
        self.wake()

    def open_zone(self, zone_id: ZoneId) -> None:
        """Lets launches in a zone succeed again."""
        with self._lock:
            self._closed_zones.discard(zone_id)
        self.wake()

    def interrupt(self, instance_id: str, *, marked: bool, seconds: float) -> bool:
        """Takes the capacity of a spot instance back; returns False if that was said before.

        Its request says so at once, and the instance runs on for `seconds`. `marked`: the request says only
        that the instance is marked for termination, and stays active.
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
        """Sets `pending` and `early_answers` of `Timing` for launches from now on."""
        from quorate_lab.cloud.scaling.group import ReconciledGroup

        with self._lock:
            ReconciledGroup.timing = replace(
                ReconciledGroup.timing, pending=pending, early_answers=early_answers
            )

    def wake(self) -> None:
        """Lets Auto Scaling look at its groups now, for instance after a test has moved the clock."""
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
        """Publishes the present instances.

        The caller holds the lock, so that no instance changes meanwhile.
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
