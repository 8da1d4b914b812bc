# The Docker Engine. From Debian: docker.io at Debian's version. From Docker's own repository
# (engine_source = "docker"): docker-ce at a version such as 5:26.1.5-1~debian.12~bookworm.
# Written by `quorate image pin`. The newest rebuild of this version (+b1, +b2, ...) is installed.
engine_source  = "debian"
engine_package = "docker.io"
engine_version = "20.10.24+dfsg1-1+deb12u1"
