"""The state of a running swarm, and the Docker and AWS clients that read and change it.

state/     data classes for nodes, instances, services, tasks and volumes
rules/     decisions that the steward and the commands share
docker/    Docker Engine clients
cloud/     AWS and the coordination table
metrics/   fetching and parsing of Prometheus metrics
retry.py   deadlines and backoff
"""
