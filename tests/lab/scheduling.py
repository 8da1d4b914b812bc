"""Sends the test files that share a lab to one worker. Each worker would otherwise start its own copy."""

from xdist.scheduler import LoadFileScheduling

APPLICATION_TESTS = "tests/lab/app/"
DEFAULT_CLUSTER = (
    "access",
    "compromised",
    "refusals",
    "samples",
    "scaled_services",
    "services",
    "start",
    "trust",
)
SHARED_LABS = {
    "applications": APPLICATION_TESTS,
    "outages": "tests/lab/outages/",
    "default cluster": tuple(f"tests/lab/cluster/test_{name}.py" for name in DEFAULT_CLUSTER),
}


class SharedLabScheduling(LoadFileScheduling):
    def _split_scope(self, nodeid):
        for lab, paths in SHARED_LABS.items():
            if nodeid.startswith(paths):
                return lab
        return super()._split_scope(nodeid)
