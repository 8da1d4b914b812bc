"""Clients for the Docker Engine and SwarmKit APIs.

client.py        the general Engine client
stack_client.py  the calls of a deployment; recovery_client.py has those of a restore
local_socket.py  a client that needs only the standard library
batching.py      several requests in one round trip, through pipelining.py
manager_rpc.py   gRPC calls to SwarmKit, for state that the Engine API does not expose
raft_members.py  list and remove Raft members
*_store.py       records that are stored as Swarm configs
"""
