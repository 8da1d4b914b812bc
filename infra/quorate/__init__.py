"""Docker Swarm clusters on AWS that keep their quorum when a zone is lost.

settings/      a stack's configuration as typed, checked values
components/    the resources on AWS, as Pulumi components
contract/      what program and node agree on: documents, names, labels, ports
agent/         what runs on a node: join and steward
swarm/         a living swarm and its side of AWS: values and gateways
layout/        the mathematics of quorum
placement/     where Swarm would put which task
scaling/       how many replicas a load needs
operations/    what an operator asks for: node images
cli/           the commands
compat/        import paths and names of earlier releases
errors.py      every error that a person sees, with its exit code

Which may import which is drawn in docs/concepts/architecture.md.
"""

from quorate._version import __version__
from quorate.compat import install as _install_aliases

__all__ = ["__version__"]

_install_aliases(__name__)
