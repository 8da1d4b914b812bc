"""Create or join the cluster's swarm at boot, and verify the membership.

__main__.py          entry point and error handling
boot.py              the boot sequence, which also acquires the init claim
context.py           the node's identity and API clients
init_claim.py        the rules of that claim, whose holder runs `docker swarm init`
evidence.py          detects an existing swarm when the claim is missing
founding.py          creates the swarm and publishes the worker token
ingress_network.py   enlarges a new swarm's ingress network
joining.py           joins an existing swarm
local_data.py        finds whether the disk may hold data
cluster_id_check.py  reads the cluster ID from the node certificate
launch_hook.py       heartbeats and completes the launch lifecycle hook
restore_wait.py      suspends the boot during a restore
warming.py           prepares an instance for a warm pool
"""
