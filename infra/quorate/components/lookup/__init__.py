"""Reads and checks that run before any resource is declared."""
