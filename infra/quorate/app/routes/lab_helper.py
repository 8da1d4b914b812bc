"""Find the lab's helper, which stands in for Docker Hub and for this machine's access to the internet."""

import os
import shlex

LAB_HELPER = "QUORATE_LAB_HELPER"
LAB_IS_OFFLINE = (
    "The lab has no internet access. It builds and pulls with this machine's Docker if that is running, and "
    "otherwise has only the images of `quorate lab image --copy IMAGE`"
)


def lab_helper() -> list[str]:
    """Return the command that `quorate lab env` exports. It is empty outside the lab."""
    return shlex.split(os.environ.get(LAB_HELPER, ""))
