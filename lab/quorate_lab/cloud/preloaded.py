"""Import the simulated AWS's libraries in advance, so that forked lab daemons start faster."""

from __future__ import annotations

import os
from threading import RLock

from moto.moto_api._internal import mock_random

from quorate_lab.cloud import control_paths, http_listener, metadata_service, moto_backends, request_pipeline
from quorate_lab.cloud.timing import Timing

__all__ = ["control_paths", "http_listener", "metadata_service", "request_pipeline"]

moto_backends.preload(moto_backends.create(Timing(), set()), RLock())
moto_backends.clear()
os.register_at_fork(after_in_child=mock_random.seed)  # Each forked cloud must generate different IDs.
