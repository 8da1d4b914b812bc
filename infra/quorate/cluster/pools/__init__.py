"""Scaling and rolling worker pools.

scale.py            resize a pool
roll.py             replace its outdated nodes
outdated.py         find those nodes, in the order of their replacement
termination.py      drain and terminate instances for `scale` and `roll`
group.py            read and change a pool's Auto Scaling group; group_states.py reads all groups
hold.py             pause its autoscaling during a change
roll_record.py      the table item of a roll, which roll_heartbeat.py renews
global_services.py  wait for global services on the new nodes
volume_room.py      grow a pool until durable volumes have another node in their zone
time_window.py      maintenance windows

The steward chooses the nodes that `scale` removes, in agent/steward/requests/choose_instances.py.
"""
