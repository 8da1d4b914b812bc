"""Test a running cluster with short-lived probes.

run.py             the steps of a run
node_checks.py     those that need the nodes
results.py         the checks and their results
probe.py           the program that probes and nodes run
probe_image.py     its image, which needs no registry
probe_engine.py    the Engine API calls
probe_nodes.py     choose nodes and log in to them
probes.py          create a run's services and networks
leftovers.py       remove them
network_checks.py  the checks that probes run
registry_check.py  image pulls
ingress_check.py   load balancers
aws_checks.py      AWS resources
efs_check.py       the shared file system
volume_check.py    durable volumes
database_check.py  RDS instances
report.py          the anonymous report
"""
