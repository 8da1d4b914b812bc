"""Boot node images as QEMU virtual machines on the lab's network.

Unlike a namespace host, a VM has its own kernel, so it can test IPVS, the routing mesh, virtual IPs and the
image's systemd units. It takes a minute to boot instead of a second.

fleet.py      keeps VMs in sync with the cloud's instances
qemu.py       one VM's disk, serial ports and power
vm_fabric.py  VPC networking, DHCP, metadata and time
console.py    a root shell on a serial port
nfs.py        simulated EFS
"""
