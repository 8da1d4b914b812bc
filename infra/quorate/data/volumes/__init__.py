"""The stores of volumes with plain files: on EFS, durable or pinned.

A copy is a directory beside the volume's own, so a switch only renames. No container sees that place, and an
image may have no tar, so the commands run on the node.

selection.py      which volumes have a store, and why the others do not
store.py          the store's operations
uploads.py        reads a local directory or tar file
places.py         starts a task at the volume, and finds its directory on the node
node_program.py   runs there
"""
