"""Divide the cases of a sweep between `make test` and `make test-lab`."""

import pytest


def sampled(cases, *, every):
    """Return all cases for `parametrize`, marked slow except for the first of each `every`.

    A case that is a tuple holds the values of several arguments.
    """
    parameters = []
    for index, case in enumerate(cases):
        values = case if isinstance(case, tuple) else (case,)
        marks = pytest.mark.slow if index % every else ()
        parameters.append(pytest.param(*values, marks=marks))
    return parameters
