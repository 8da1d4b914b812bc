"""Configuration keys with their types, defaults and limits.

cluster.py  the top-level keys; start here
fields.py   the value types and constraints that keys share

Each other module has the keys of the feature that it is named after.
"""
