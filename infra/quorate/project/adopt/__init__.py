"""Repair a stack's state after a killed `pulumi up`.

interrupted_creates.py  resolve pending create operations in the state
created_resources.py    find their resources in AWS
"""
