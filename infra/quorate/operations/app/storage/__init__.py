"""Place an application's volumes.

drivers.py  choose where each volume is stored; efs.py gives it a directory on EFS
"""
