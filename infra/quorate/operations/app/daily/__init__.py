"""Operate a deployed application: run a one-off command, restart, scale and remove."""
