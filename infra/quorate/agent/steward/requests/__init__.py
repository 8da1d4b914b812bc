"""Operator requests and checks from the coordination table."""
