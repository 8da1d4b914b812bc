"""Once per boot: from a fresh engine to a verified member of the right swarm, or a reason why not.

__main__.py          the program: from user-data to the exit code
boot.py              the steps in their order
context.py           what every step works with: the node's identity and its gateways
init_claim.py        who may call `docker swarm init`: the protocol, pure
evidence.py          what else than the claim shows that there is a swarm
founding.py          the claim's owner creates the swarm: init, token, READY
joining.py           every other node joins it
cluster_id_check.py  whether the swarm that issued a node's certificate is the cluster's
launch_hook.py       the hook that holds the instance in Pending:Wait
warming.py           the first start of an instance that is to stand by in a warm pool
"""
