"""Builds node images, as disks for local VMs and as AMIs, and publishes them.

build.py            a build from end to end
base.py             the disk that local builds start from
builder.py          the instance that AMIs are made on: who reaches it, and IMDSv2
bundle.py           agent, wheels and files of a node in one archive
engine_versions.py  the engine's versions: those that are tested, and those that an archive offers
ssm_agent.py        the SSM agent's package, by its pinned checksum
downloads.py        files from the web
packer.py           Packer with the template's variables
variables.py        Packer variable files
workspace.py        the project that a command applies to
contents.py         what is on a finished disk: kernel, bill of materials
build_paths.py      folders and files of a build
leftovers.py        what a failed build left on AWS, removed

amis.py             AMIs and image parameters of one region
publish.py          AMIs published, rolled back, pruned
retention.py        the rule for old AMIs
pin.py              newest base AMI, engine and SSM agent, pinned in the var files
"""
