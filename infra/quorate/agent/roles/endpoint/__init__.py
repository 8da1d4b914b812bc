"""The credentials endpoint, which runs on every node as two processes.

The first is privileged and reads nothing that a task sends. The second parses tasks' requests, and has no
privileges, no network, no access to the engine or the node's key, and no way to instruct the first.

containers.py   finds containers with a role, and opens a listener in their network namespaces
sessions.py     obtains and renews each container's credentials
issuers.py      the client of the managers' issuers
responder.py    the unprivileged process
namespaces.py   the system calls for network namespaces
"""
