"""One machine as a cloud: AWS's APIs on loopback, and every instance a host with a real Docker engine.

One object, and what it says:

lab.py                one lab: started, laid out, looked at, taken down
switchboard.py        takes its zones and hosts down and up
status.py             the state of its cluster beside what was asked for, and what may fail
desired.py            the cluster that was asked for, as the lab's AWS has it
clients.py            boto3 clients of the lab's AWS
progress_listener.py  the protocol by which long work reports its progress
folder.py             a lab's folder: its mark, its lock, its end
aws_services.py       the AWS services that the lab serves
session_plugin.py     stands in for AWS's session-manager-plugin
plugins.py            launchers for that plugin and the Pulumi provider
project.py            finds the Pulumi project that a lab runs
checkout.py           where Quorate's code is installed

The process behind it, and its rooms:

daemon/         the background process that a running lab is
cloud/          moto as AWS, completed: life cycles, metadata, permissions, faults on demand
hosts/          instances as hosts: namespaces, a real engine, the image's units
packet_filter/  security groups as packet filters, and the packets that they denied
balancing/      load balancers that ask their targets and carry the traffic
outside/        clients outside the cluster, and requests at a rate
provider/       the Pulumi provider: one row for each type of resource
pulumi_engine/  runs the Pulumi program without the Pulumi CLI

What people use, and what images are tried on:

cli/    the commands of `quorate lab`
drill/  loses every zone and host in turn, and compares what happens with the prediction
vms/    instances as virtual machines, for the disks that images/packer builds
"""

from quorate.compat import install as _install_aliases

_install_aliases(__name__)
