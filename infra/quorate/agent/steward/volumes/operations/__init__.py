"""The steward's side of `quorate cluster volume`.

An operation only edits the registry, takes snapshots and updates services. The other volume rules create,
attach and detach accordingly. Start with `advance.py`.
"""
