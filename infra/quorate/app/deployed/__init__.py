"""Read what a stack has in the cluster, before a command changes it.

serving.py        the revision that is serving
record.py         the record of its data, which the command also checks and updates
removed_stack.py  the data that removed services have left
"""
