"""These tests provision the program in a lab's cloud. tests/conftest.py marks all of them as slow."""

from ....provisioning.fixtures import boto, cli, cloud, inventory

__all__ = ["boto", "cli", "cloud", "inventory"]
