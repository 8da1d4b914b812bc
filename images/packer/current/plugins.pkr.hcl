# Packer 1.7 and later require this block, but Debian's 1.6.6 rejects it. With a recent Packer, the build adds
# this file to the template, inserts builder.hcl into the AMI source and runs `packer init`.
packer {
  required_plugins {
    amazon = {
      source  = "github.com/hashicorp/amazon"
      version = ">= 1.2.2" # Copies an AMI's tags, which the patch role requires.
    }
    ansible = {
      source  = "github.com/hashicorp/ansible"
      version = ">= 1.1.0"
    }
    qemu = {
      source  = "github.com/hashicorp/qemu"
      version = ">= 1.0.9"
    }
  }
}
