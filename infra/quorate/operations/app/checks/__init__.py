"""Report likely mistakes before a release writes anything.

ownership.py       another project uses the stack's name
near_misses.py     files and keys without effect
laptop_values.py   localhost as the site's address, and sample secrets
outbound.py        outside ports that the cluster blocks
overlay_review.py  the checks that `init` runs without a cluster
"""
