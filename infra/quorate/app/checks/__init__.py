"""Report likely mistakes before a release writes anything.

near_misses.py     files and keys without effect
laptop_values.py   localhost as the site's address, and sample secrets
outbound.py        outside ports that the cluster blocks
before_cluster.py  the checks of a first release that `up` runs before it creates a cluster
"""
