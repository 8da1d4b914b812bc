"""The `quorate-ebs` Docker volume plugin. It mounts what the leader grants, and never calls EC2.

plugin_server.py   Docker's plugin protocol
driver.py          answers Docker's calls, and supervises the volumes
volume.py          the rules for one volume: prepare, mount, fence, release and grow
grants.py          reads and caches the node's grants, and reports its answers
node_items.py      the two table items behind them
disks.py           block devices, file systems and the processes that use them
importing.py       fills a new volume with a verified copy
local_volumes.py   finds the local volume to copy
receive.py         the command that imports a tar stream
"""
