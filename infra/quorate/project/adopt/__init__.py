"""Repair a stack's state after a killed `pulumi up`.

adoption.py             export the state, and import the repaired one
interrupted_creates.py  resolve pending create operations in the state
created_resources.py    find their resources in AWS
"""
