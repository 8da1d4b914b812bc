"""Simulate the failures that a layout should tolerate, and verify the outcomes.

predict.py   lists outages and their predicted outcomes
service.py   runs a replicated service and counts failed requests
rehearse.py  runs each outage and restores the cluster
"""
