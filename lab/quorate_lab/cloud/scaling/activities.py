"""Record Auto Scaling launches and terminations as DescribeScalingActivities lists them."""

from __future__ import annotations

from datetime import datetime
from uuid import uuid4

from moto.core.utils import utcnow


class Activity:
    """An Auto Scaling activity: one launch or termination. The API returns its attributes unchanged."""

    def __init__(self, group: str, description: str, cause: str) -> None:
        self.activity_id = str(uuid4())
        self.auto_scaling_group_name = group
        self.description = description
        self.cause = cause
        self.start_time: datetime = utcnow()
        self.end_time: datetime | None = None
        self.status_code = "InProgress"
        self.status_message: str | None = None
        self.progress = 50

    @property
    def ended(self) -> bool:
        """Whether this Auto Scaling activity has succeeded, failed or been cancelled."""
        return self.end_time is not None

    def wait_for_hook(self) -> None:
        """Record that this Auto Scaling activity is waiting for a lifecycle hook."""
        self.status_code = "MidLifecycleAction"
        self.progress = 60

    def wait_for_draining(self) -> None:
        """Record that this Auto Scaling activity is waiting for a target group to drain the instance."""
        self.status_code = "WaitingForELBConnectionDraining"

    def proceed(self) -> None:
        """Record that this Auto Scaling activity's last lifecycle hook is complete."""
        self.status_code = "InProgress"
        self.progress = 80

    def end(self, status: str, message: str | None = None) -> None:
        """End this Auto Scaling activity as Successful, Failed or Cancelled."""
        self.status_code = status
        self.status_message = message
        self.progress = 100
        self.end_time = utcnow()
