"""Moving tasks between nodes without interrupting their services.

move_tasks.py         move the tasks off a node, and then drain it; start here
forecast.py           predict the effect on each service
terminating_nodes.py  drain and remove a terminating node, and complete its hook
rebalance.py          move tasks onto new or reactivated nodes
spread.py             spread services over the zones again, for `autoRebalance`
task_watch.py         notice between passes that awaited tasks have changed
"""
