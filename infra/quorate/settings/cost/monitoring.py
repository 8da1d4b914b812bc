"""CloudWatch's monthly list prices in us-east-1, without the free tier."""

from __future__ import annotations

from quorate.contract.metrics import VOLUME_METRICS, Metric
from quorate.layout.cost import LIST_PRICES
from quorate.settings.alarms import alarms_of, certificate_listeners, site_error_limit
from quorate.settings.schema.cluster import Settings

METRIC_USD = 0.30
ALARM_USD = 0.10
HIGH_RESOLUTION_ALARM_USD = 0.30
DASHBOARD_USD = 3.00
REQUEST_USD = 0.01 / 1000
REQUESTS_PER_HOUR = 120
BACKUP_METRICS = {Metric.BACKUP_AGE_SECONDS, Metric.BACKUP_FAILING}


def monitoring_cost(settings: Settings) -> float:
    """Return the cost of the metrics, their publication, the alarms and the dashboard."""
    metrics = len(Metric) - (0 if settings.backup else len(BACKUP_METRICS)) - (0 if settings.workers else 1)
    metrics -= 0 if settings.durable_volumes else len(VOLUME_METRICS)
    alarms = sum(
        HIGH_RESOLUTION_ALARM_USD if alarm.period_seconds % 60 else ALARM_USD for alarm in alarms_of(settings)
    )
    alarms += ALARM_USD * (len(settings.ingress) + len(certificate_listeners(settings)))
    if site_error_limit(settings):
        metrics = metrics + 1
        alarms = alarms + ALARM_USD
    return metrics * METRIC_USD + REQUESTS_PER_HOUR * LIST_PRICES.hours * REQUEST_USD + alarms + DASHBOARD_USD
