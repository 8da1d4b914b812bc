from ..cluster.conftest import _one_call_at_a_time

__all__ = ["_one_call_at_a_time"]
