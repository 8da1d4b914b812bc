"""The lab's background process and its client.

running_lab.py     runs the cloud, VPC network, registry, packet filters and hosts
outages.py         applies zone and host outages
control_socket.py  JSON over HTTP on a Unix socket
spawn.py           starts the daemon
client.py          queries the daemon
"""
