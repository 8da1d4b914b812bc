"""The values that all rules share: the cluster view, actions, and memory between polls.

view.py      the nodes by instance, slot and pool
decision.py  the result of a pass, and the draft in which the rules build it
actions.py   what the steward can do; action_text.py describes each action
memory.py    the timers and counters between passes; pool_memory.py has those of autoscaling
quorum.py    whether a promotion or demotion is safe
deletion.py  whether the cluster is being destroyed
"""
