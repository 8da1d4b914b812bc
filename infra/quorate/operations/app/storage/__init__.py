"""Place an application's volumes, and keep track of its data.

drivers.py          choose where each volume is stored; efs.py gives it a directory on EFS
database_images.py  recognize database images
record.py           read, check and update the data record
removed_stack.py    find the data that removed services have left
overview.py         list the data and its backups
"""
