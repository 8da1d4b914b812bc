"""Interrupt a command at any of its calls to Docker, AWS or a task."""

import threading
from copy import deepcopy
from dataclasses import dataclass

import requests
from botocore.exceptions import EndpointConnectionError

from quorate.client import request_table
from quorate.client.aws.errors import translate_aws_errors
from quorate.data.postgres.store import PostgresStore
from quorate.data.shell import Shell
from quorate.data.volumes.store import VolumeStore
from quorate.errors import Unknown

from .....memory_swarm.interruptions import run_until


@dataclass
class Interruption:
    """Ends a command after some writes to services, AWS or data, and further calls. `call` is the last."""

    ending: str
    writes: int
    further_calls: int
    call: str = ""
    suffix: str = ""
    """Only the writes whose path ends with this count."""

    def run(self, shop, arguments):
        """Return the command's result, or None if it was killed."""
        caller = threading.current_thread()
        specs = _specs(shop)

        def count(method, path):
            nonlocal specs
            if self.call or threading.current_thread() is not caller:
                return
            if not self.writes:
                self.further_calls -= 1
            elif method != "GET" and (path.startswith(("aws:", "data:")) or specs != _specs(shop)):
                specs = _specs(shop)
                if path.endswith(self.suffix):
                    self.writes -= 1
            if not self.writes and self.further_calls <= 0:
                self.call = f"{method} {path}"

        shop.after_call.append(count)
        try:
            return run_until(shop, lambda: self.call, self.ending, *arguments)
        finally:
            shop.after_call.remove(count)


def _specs(shop):
    return deepcopy([service.spec for service in shop.swarm.services.values()])


def report_aws_calls(shop, patch):
    """Run the cluster's `before_call` and `after_call` for AWS too."""

    def notify(hooks, operation):
        method = "GET" if operation.lower().startswith(("get", "describe")) else "POST"
        try:
            for hook in list(hooks):
                hook(method, f"aws:{operation}")
        except requests.ConnectionError:
            raise EndpointConnectionError(endpoint_url="https://aws.test") from None

    def wrap(client, operation):
        original = getattr(client, operation)

        def call(*arguments, **options):
            notify(shop.before_call, operation)
            response = original(*arguments, **options)
            notify(shop.after_call, operation)
            return response

        patch.setattr(client, operation, call)

    shop.ssm.meta.events.register("before-call", lambda model, **_: notify(shop.before_call, model.name))
    shop.ssm.meta.events.register("after-call", lambda model, **_: notify(shop.after_call, model.name))
    wrap(shop.table.session.client("secretsmanager"), "get_secret_value")
    wrap(shop.table.session.client("sts"), "get_caller_identity")
    items = request_table._OperatorCalls()
    for operation in ("get_item", "get_items", "put_item"):
        wrap(items, operation)
        # The table in memory replaces the class that translates boto3's errors.
        patch.setattr(items, operation, translate_aws_errors(operation)(getattr(items, operation)))


def report_task_calls(shop, patch):
    """Run those hooks for each command in a task too. A store's whole step counts as one write."""

    def notify(hooks, method, path):
        try:
            for hook in list(hooks):
                hook(method, path)
        except requests.ConnectionError:
            raise Unknown("the connection to the node was lost") from None

    def wrap(owner, name, method):
        original = getattr(owner, name)
        path = f"data:{owner.__name__}.{name}"

        def call(*arguments, **options):
            notify(shop.before_call, method, path)
            result = original(*arguments, **options)
            notify(shop.after_call, method, path)
            return result

        patch.setattr(owner, name, call)

    wrap(Shell, "run", "GET")
    for store in (PostgresStore, VolumeStore):
        for step in ("export", "load", "switch", "delete"):
            wrap(store, step, "POST")
