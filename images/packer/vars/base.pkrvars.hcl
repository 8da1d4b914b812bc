# The base image's owner and exact name, which are the same in every region. `quorate image pin` selects the
# owner's latest debian-12-amd64-*.
source_ami_owner = "136693071363"
source_ami_name  = "debian-12-amd64-20250316-2053"
