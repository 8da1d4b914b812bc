"""The `quorate lab` subcommands, one per module.

Each calls the `Lab` class, and `__main__` registers them.
"""
