"""Test a running cluster with short-lived probes.

run.py             the steps of a run
node_checks.py     those that need the nodes
results.py         the checks and their results
background.py      run steps concurrently
probe.py           the program that probes and nodes run
probe_image.py     its image, which needs no registry
probe_engine.py    the Engine API calls
probe_nodes.py     choose nodes and log in to them
probes.py          create a run's services and networks
leftovers.py       remove them
network_checks.py  the checks that probes run
registry_check.py, ingress_check.py, aws_checks.py, efs_check.py, volume_check.py, database_check.py
report.py          the anonymous report
"""
