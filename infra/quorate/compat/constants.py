"""Released constants that Quorate no longer uses. `names` serves each under its old import path."""

import re
import sys

from quorate.resources import PACKAGE, source_checkout

# Paths in a checkout. In a wheel they are below the package data, and not all of them exist.
REPOSITORY = source_checkout() or PACKAGE / "_data"
LAB = REPOSITORY / "scripts/lab"
COMMAND = REPOSITORY / "scripts/cluster"
ENVIRONMENT = REPOSITORY / ".venv-ansible"
DEFAULT_DIRECTORY = REPOSITORY / ".lab"

# The former contents of the node bundle.
ROOMS = ("errors.py", "__init__.py", "contract", "layout", "placement", "scaling", "swarm", "agent")
PLANNER = ("cli/__init__.py", "cli/command.py", "cli/quorum_layout.py", "cli/planner")

HEARS_INTERRUPTS = ("env", "--default-signal=INT") if sys.platform == "linux" else ()
UP = "up"
DOWN = "down"

# Cron fields.
MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
WEEKDAYS = ("sun", "mon", "tue", "wed", "thu", "fri", "sat")

# HTTP/2 framing.
CALL = {
    ":method": "POST",
    ":scheme": "https",
    ":path": "/docker.swarmkit.v1.NodeCA/NodeCertificateStatus",
    ":authority": "swarm-manager",
    "content-type": "application/grpc",
    "te": "trailers",
}
PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
DATA = 0
HEADERS = 1
RESET = 3
SETTINGS = 4
GO_AWAY = 7
END_STREAM = 1
END_HEADERS = 4
STATUS = re.compile(rb"(?:\x88\x9a\xca\xc8\xb2\x12\x34\xda\x8f|\x0bgrpc-status)(?:\x01(\d)|\x02(\d\d))")

# Command-line text.
IMAGE_PROGRAM = "scripts/build-image"
STACK_PROGRAM = "stack"
POOL_INTERRUPTED = {
    "scale": "Run the same command again to continue",
    "roll": "Run `roll POOL --resume` to continue, or `scale POOL=N` to stop",
}
USAGE = "usage: quorum-layout COMMAND ...\n\n{verbs}"
COMPLETION_ABOUT = "Print a shell completion script for quorum-layout."
VALUES = {
    "--survive": ("none", "node", "zone", "zone+node", "2-zones", "region"),
    "--rule": ("majority", "weighted", "joint"),
    "--egress": ("per-zone", "single", "endpoints"),
    "--ingress": ("none", "internet", "vpc", "both"),
    "--by": ("availability", "cost"),
    "--target": ("up", "down"),
}
BASH = """\
_quorum_layout() {{
    local word=${{COMP_WORDS[COMP_CWORD]}} before=${{COMP_WORDS[COMP_CWORD-1]}} words=
    if [ "$COMP_CWORD" = 1 ]; then words="{verbs}"; else
        case $before in
{values}
        *) case ${{COMP_WORDS[1]}} in
{options}
           esac ;;
        esac
    fi
    mapfile -t COMPREPLY < <(compgen -W "$words" -- "$word")
}}
complete -o default -F _quorum_layout {program}
"""

# The former estimate of how long a new manager replays the Raft log.
CATCH_UP_SECONDS = (3.0, 30.0)
ENTRY_SECONDS = 0.05
SNAPSHOT_ENTRIES = 10_000
