"""Nodes, services, tasks and instances as plain values."""
