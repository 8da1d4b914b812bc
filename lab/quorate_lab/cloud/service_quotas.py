"""EC2 service quotas. Each has a default, and an applied value only after it has been changed.

Sources: EC2 User Guide, "Spot Instance quotas"; Service Quotas API Reference, GetServiceQuota.
"""

from __future__ import annotations

import json
from typing import Any, ClassVar

from moto.core.responses import ActionResult
from moto.servicequotas.exceptions import NoSuchResource
from moto.servicequotas.models import ServiceQuotasBackend, servicequotas_backends
from moto.servicequotas.responses import ServiceQuotasResponse

DEFAULTS = {
    "L-0263D0A3": ("EC2-VPC Elastic IPs", 5),
    "L-1216C47A": ("Running On-Demand Standard (A, C, D, H, I, M, R, T, Z) instances", 5),
    "L-34B43A08": ("All Standard (A, C, D, H, I, M, R, T, Z) Spot Instance Requests", 5),
    "L-DB2E81BA": ("Running On-Demand G and VT instances", 0),
    "L-3819A6DF": ("All G and VT Spot Instance Requests", 0),
}
"""The name and default value of each supported quota, by quota code."""
APPLIED = {"L-1216C47A": 1152, "L-34B43A08": 1152}
"""Raised vCPU quotas for standard instances, as in an account that has been in use for a while."""


class QuotaBackend(ServiceQuotasBackend):
    """The EC2 service quotas of one region. The lab reports them, but does not enforce them."""

    def __init__(self, region_name: str, account_id: str) -> None:
        super().__init__(region_name, account_id)
        self.applied = dict(APPLIED)

    @property
    def _url_module(self) -> Any:
        return _Urls


class QuotaApi(ServiceQuotasResponse):
    """The Service Quotas actions for EC2. Every change request is approved immediately, even a decrease."""

    def get_aws_default_service_quota(self) -> ActionResult:
        code = self._code()
        return ActionResult({"Quota": self._quota(code, DEFAULTS[code][1])})

    def get_service_quota(self) -> ActionResult:
        code = self._code()
        if code not in self._applied:
            raise NoSuchResource
        return ActionResult({"Quota": self._quota(code, self._applied[code])})

    def request_service_quota_increase(self) -> ActionResult:
        code = self._code()
        value = json.loads(self.body)["DesiredValue"]
        self._applied[code] = int(value)
        return ActionResult(
            {"RequestedQuota": {"QuotaCode": code, "DesiredValue": value, "Status": "APPROVED"}}
        )

    @property
    def _applied(self) -> dict[str, int]:
        assert isinstance(self.backend, QuotaBackend)
        return self.backend.applied

    def _code(self) -> str:
        request = json.loads(self.body)
        if request.get("ServiceCode") != "ec2" or request.get("QuotaCode") not in DEFAULTS:
            raise NoSuchResource
        return str(request["QuotaCode"])

    def _quota(self, code: str, value: int) -> dict[str, Any]:
        return {
            "ServiceCode": "ec2",
            "QuotaArn": f"arn:aws:servicequotas:{self.region}:{self.current_account}:ec2/{code}",
            "QuotaCode": code,
            "QuotaName": DEFAULTS[code][0],
            "Value": float(value),
        }


class _Urls:
    url_bases: ClassVar[list[str]] = [r"https?://servicequotas\.(.+)\.amazonaws\.com"]
    url_paths: ClassVar[dict[str, Any]] = {"{0}/$": QuotaApi.dispatch}


def install() -> None:
    """Replace moto's Service Quotas backend. Call this before moto creates its first backend."""
    servicequotas_backends.backend = QuotaBackend
