"""Place an application's volumes.

drivers.py  choose where each volume is stored; efs.py gives it a directory on EFS
assets.py   mount the assets of two releases, which are not data; asset_runs.py copies them
"""
