"""Clients for AWS and the coordination table."""
