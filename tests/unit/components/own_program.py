"""Runs a user's own program against the recording monitor."""

from .conftest import Answers, run

TRIAL = {
    "zones": ["use1-az1"],
    "image": "ami-12345678",
    "managers": 1,
    "survive": "none",
    "managers_schedulable": True,
}


def deployed(program, outputs=None, config=None):
    stack, error = run(config or {}, program=program, project="shop", answers=Answers(outputs=outputs))
    if error:
        raise error
    return stack
