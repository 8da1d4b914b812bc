"""Launch templates, user data and Auto Scaling groups.

managers.py      one group for each slot
workers.py       one group for each pool
auto_scaling.py  the templates, groups and hooks that both share
user_data.py     the user data, and the steward's plan
"""
