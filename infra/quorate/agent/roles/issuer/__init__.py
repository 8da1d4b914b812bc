"""The issuer, which runs on every manager as a process of its own, so that it cannot delay the steward.

server.py   authenticates nodes, and limits their requests
issue.py    assumes the role of a task
grants.py   which task has which role, also while the swarm has no leader
"""
