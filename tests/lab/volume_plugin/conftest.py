import pytest

from .plugin_node import PluginNode


@pytest.fixture
def node(tmp_path):
    node = PluginNode(tmp_path)
    yield node
    node.close()
