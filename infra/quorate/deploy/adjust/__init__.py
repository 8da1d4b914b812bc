"""Restart or scale deployed services: specs.py decides what to write, and stack_adjustment.py writes it."""
