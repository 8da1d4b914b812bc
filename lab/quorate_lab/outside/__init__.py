"""Simulate clients outside the cluster, each with its own network namespace and IP address.

outside_client.py  runs programs, opens sockets and resolves names as a client
steady_load.py     generates load and counts failed requests
request_sender.py  the load generator's subprocess
"""
