"""The entry point of `python -m quorate.agent.sampler`, which runs on every node until SIGTERM."""

from __future__ import annotations

import signal
import sys
import time
from threading import Thread

from quorate.agent import kept_volumes
from quorate.agent.environment import read_environment
from quorate.agent.journal import Journal
from quorate.agent.metrics_file import MetricsFile
from quorate.agent.sampler.history_file import HistoryFile
from quorate.agent.sampler.inventory import InventoryReader
from quorate.agent.sampler.sample_server import ManagerAddresses, SampleServer
from quorate.agent.sampler.take_samples import Sampler
from quorate.agent.sampler.task_containers import TaskContainers
from quorate.agent.unready_tasks import UnreadyTasks
from quorate.contract.port_numbers import SAMPLES_PORT

EVERY_ADDRESS = "0.0.0.0"  # noqa: S104 - the sampler is blocked from reading its address from IMDS


def main() -> int:
    journal = Journal("sampler")
    environment = read_environment()
    # This is the only agent process that keeps running on every node.
    Thread(target=UnreadyTasks(environment.docker, journal).run, daemon=True).start()
    history = HistoryFile(environment.history, journal)
    sampler = Sampler(TaskContainers(environment.docker), history, journal)
    managers = ManagerAddresses(environment.docker)
    ledger = environment.mount_ledger
    kept = environment.state / kept_volumes.DIRECTORY
    inventory = InventoryReader(environment.docker, ledger, journal, kept=kept)
    try:
        server = SampleServer((EVERY_ADDRESS, SAMPLES_PORT), sampler, history, managers.includes, inventory)
    except OSError as error:
        journal.error(f"failed: port {SAMPLES_PORT}: {error.strerror}. Check that no service publishes it")
        return 1
    server.cluster_metrics = MetricsFile(environment.run)
    # `shutdown` is never called, so avoid the default of polling for it twice a second.
    Thread(target=server.serve_forever, args=(3600.0,), daemon=True).start()
    journal.info(f"started on port {SAMPLES_PORT}")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        while True:
            time.sleep(sampler.tick())
    except KeyboardInterrupt:
        history.store(time.time(), everything=True)
        journal.info("stopped")
    return 0


if __name__ == "__main__":
    sys.exit(main())
