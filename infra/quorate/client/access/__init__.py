"""Shell and Docker access to nodes through Session Manager.

session_manager.py  start a session to a node's sshd; ssh.py logs in through it
find_nodes.py       resolve node names; find_tasks.py resolves services
engine_tunnel.py    forward a node's engine to a local socket
leader_engine.py    open that tunnel to the leader; leader_calls.py retries after a failover
node_engine.py      connect to one node's engine
engine_api.py       read from an engine over few connections
port_forward.py     forward a loopback port to a task
ssh_proxy.py        let SSH and the Docker CLI connect by themselves
"""
