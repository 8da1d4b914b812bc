"""Rules that involve several configuration keys.

Start with rules.py. Each other module has the rules of the keys that it is named after.
"""
