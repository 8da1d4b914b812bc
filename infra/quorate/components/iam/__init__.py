"""IAM roles, KMS keys and their policies.

roles.py       the roles and the keys
policies.py    their policies, and the operator's
*_policies.py  the statements of one feature each
perimeter.py   the data perimeter of a cluster without a NAT gateway
arns.py        resource ARNs
statements.py  helpers for policy documents
"""
