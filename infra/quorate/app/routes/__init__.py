"""Route host names to services: load balancer, then the node's proxy, then a router, then a task.

The proxy owns host ports, so it cannot be replaced without a gap. The routes are therefore in the router,
which updates start-first. They are derived from the services' labels, and a host belongs to one stack.

A release goes through planning.py, readiness.py, publishing.py, verdict.py and verification.py.
"""
