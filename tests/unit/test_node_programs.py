"""Some modules are sent to nodes as text, and run without Quorate or beside another release of it."""

import ast
import sys

import pytest

from quorate.resources import PACKAGE

PROGRAMS = [
    "agent/roles/hold_start.py",
    "app/routes/visit.py",
    "client/access/output_relay.py",
    "cluster/drill/request_sender.py",
    "cluster/verify/probe.py",
    "data/supervisor.py",
    "data/volumes/node_program.py",
    "swarm/port_relay.py",
    "swarm/volume_copy.py",
]


@pytest.mark.parametrize("program", PROGRAMS)
def test_a_program_that_is_sent_as_text_imports_only_the_standard_library(program):
    nodes = list(ast.walk(ast.parse((PACKAGE / program).read_text())))
    modules = [node.module for node in nodes if isinstance(node, ast.ImportFrom)]
    modules += [alias.name for node in nodes if isinstance(node, ast.Import) for alias in node.names]

    assert {module.partition(".")[0] for module in modules} <= sys.stdlib_module_names
