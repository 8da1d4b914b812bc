"""Simulate the failures that a layout should tolerate, and verify the outcomes.

predict.py   lists outages; `cluster drill` shares their predictions and results
service.py   runs a replicated service and counts failed requests
rehearse.py  runs each outage and restores the cluster
"""
