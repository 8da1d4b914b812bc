from ...project.lifecycle.conftest import operator

__all__ = ["operator"]
