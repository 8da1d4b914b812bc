"""Build node images as AMIs or local VM disks, and publish them.

build.py      the build steps
workspace.py  the variables, output and stack of a command; build_paths.py names the files
base.py       the base disk for local builds
builder.py    SSH and IMDSv2 restrictions for the builder instance
bundle.py     the archive of the agent, wheels and system files
packer.py     run Packer
variables.py  Packer variable files
platforms.py  Debian releases and architectures
pin.py        pin the base AMI, engine and SSM agent
downloads.py  download files for engine_versions.py, ssm_agent.py and builds
contents.py   extract the kernel and bill of materials
leftovers.py  clean up AWS resources after a failed build
amis.py       EC2 and SSM calls
publish.py    publish, roll back and prune AMIs
sharing.py    check that an AMI can be shared
retention.py  the retention policy

compatibility.py checks an image against a running cluster before it is published.
"""
