"""The change guard: which configuration changes a deployed stack allows.

Start with stack.py. Each other module guards the subject that it is named after.
"""
