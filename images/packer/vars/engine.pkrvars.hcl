# Docker Engine comes from "debian" (docker.io) or from "docker", Docker's own repository (docker-ce).
# Docker maintains only Engine 29, and Debian fixes its 26.1 slowly, but Docker's packages are untested.
# `quorate image pin` writes the version. Its newest rebuild (+b1, +b2, ...) is installed, with the same CLI.
engine_source  = "debian"
engine_package = "docker.io"
engine_version = "26.1.5+dfsg1-9+deb13u1"

# Pinned only for Docker's repository.
containerd_version = ""

# A major version to allow although Quorate is not tested on it, such as "30".
allow_untested_engine = ""
