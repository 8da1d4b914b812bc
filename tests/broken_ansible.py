"""Makes the real Ansible fail in the programs that a test starts."""

CAUSE = "AttributeError: module 'dataclasses' has no attribute '_is_type'"
"""The last line of ansible-core 2.19 on Python 3.15."""


def break_ansible(folder, package="ansible"):
    """Return the environment variables under which importing `package` crashes with CAUSE."""
    (folder / "broken").mkdir()
    (folder / f"broken/{package}.py").write_text(f"raise AttributeError({CAUSE.partition(': ')[2]!r})\n")
    return {"PYTHONPATH": str(folder / "broken")}
