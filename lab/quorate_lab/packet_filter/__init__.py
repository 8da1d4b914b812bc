"""Enforce security groups and zone partitions with iptables in the simulated VPC.

security_groups.py  reads groups and rules from EC2
iptables.py         renders the rules for iptables-restore
enforcement.py      applies the rules when the cloud changes
nflog.py            reads denied packets from the kernel
denied_packets.py   identifies the missing rule for each denied packet
"""
