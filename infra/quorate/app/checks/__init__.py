"""Report likely mistakes before a release writes anything.

near_misses.py       files and keys without effect
laptop_values.py     values that suit only a laptop: debug modes, and the next two
local_addresses.py   localhost as the address of the site or of another service
weak_secrets.py      empty, sample and committed secrets
service_values.py    the origin of each value that those three check; sites.py has the routed services
inherited_access.py  outside servers, secrets and roles that an environment takes from the main one
retyped_values.py    values that YAML reads as another type
outbound.py          outside ports that the cluster blocks
before_cluster.py    the checks of a first release that `up` runs before it creates a cluster
"""
