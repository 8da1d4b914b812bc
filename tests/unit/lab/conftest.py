"""A lab's cloud, and boto3 clients for it."""

from ...provisioning.fixtures import boto, cloud

__all__ = ["boto", "cloud"]
