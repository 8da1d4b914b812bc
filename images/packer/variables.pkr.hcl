# Build variables. Set them in vars/, which has one file per topic. `quorate image` supplies computed values.

variable "role" {
  type        = string
  description = "Node role: manager or worker."
}

variable "revision" {
  type        = string
  description = "Quorate's version, or the git revision of a checkout (with -dirty if files changed)."
}

variable "build_time" {
  type        = string
  description = "Build time in UTC, such as 20260131T235959Z."
}

variable "built_for" {
  type        = string
  default     = "-"
  description = "The one cluster that the image is built for. Only its patch role can change the build and the AMI."
}

variable "build" {
  type        = string
  description = "Random ID that identifies the AWS resources of this build."
}

variable "bundle" {
  type        = string
  description = "Archive of the agent and its locked dependencies, for offline installation."
}

variable "ansible_playbook" {
  type        = string
  description = "Path to ansible-playbook."
}

variable "manifest" {
  type        = string
  description = "Output path of the build manifest."
}

variable "installed" {
  type        = string
  description = "Output path of the archive that lists the installed packages."
}

variable "imds_v2_command" {
  type        = string
  default     = "echo 'Error: AMIs are built by quorate image ami' >&2; exit 1"
  description = "Command that requires IMDSv2 on the build instance, and fails if it cannot."
}

variable "stack_tags" {
  type        = map(string)
  default     = {}
  description = "The stack's tags, for everything that the build creates."
}

variable "root_device_name" {
  type        = string
  default     = "/dev/xvda"
  description = "Root device of the source AMI."
}

variable "request_public_address" {
  type        = bool
  default     = false
  description = "Whether the build instance needs a public address that its subnet may not assign."
}

variable "tasks_file" {
  type        = string
  default     = ""
  description = "Path to the project's own Ansible tasks, if it has any."
}

variable "tasks_digest" {
  type        = string
  default     = "none"
  description = "Digest of those tasks and their files."
}

# vars/engine.pkrvars.hcl
variable "engine_source" {
  type = string
}

variable "engine_package" {
  type = string
}

variable "engine_version" {
  type = string
}

variable "containerd_version" {
  type    = string
  default = ""
}

variable "allow_untested_engine" {
  type    = string
  default = ""
}

# vars/access.pkrvars.hcl, and the downloaded package
variable "ssm_agent_version" {
  type    = string
  default = ""
}

variable "ssm_agent_sha256" {
  type    = string
  default = ""
}

variable "ssm_agent_architecture" {
  type    = string
  default = "amd64"
}

variable "ssm_agent_url" {
  type    = string
  default = ""
}

variable "ssm_agent_package" {
  type        = string
  default     = ""
  description = "Path to the SSM agent package. Empty to build without the SSM agent."
}

# vars/base.pkrvars.hcl
variable "debian_release" {
  type    = string
  default = "13"
}

variable "architecture" {
  type    = string
  default = "x86_64"
}

variable "source_ami_owner" {
  type = string
}

variable "source_ami_name" {
  type = string
}

variable "ssh_username" {
  type    = string
  default = "admin"
}

# vars/region.pkrvars.hcl
variable "region" {
  type = string
}

variable "copy_to_regions" {
  type    = list(string)
  default = []
}

variable "instance_type" {
  type = string
}

variable "subnet_id" {
  type    = string
  default = ""
}

variable "ssh_interface" {
  type    = string
  default = "public_ip"
}

variable "caller_cidr" {
  type        = string
  default     = "127.0.0.1/32"
  description = "CIDR block that can reach the build instance over SSH. The default allows no access."
}

# vars/encryption.pkrvars.hcl
variable "kms_key_id" {
  type = string
}

variable "region_kms_key_ids" {
  type    = map(string)
  default = {}
}

variable "share_with_accounts" {
  type    = list(string)
  default = []
}

# Overrides for simulated AWS. Leave them empty for a real account.
variable "endpoint_ec2" {
  type    = string
  default = ""
}

variable "ssh_host" {
  type    = string
  default = ""
}

variable "ssh_port" {
  type    = number
  default = 22
}

variable "ssh_keypair_name" {
  type    = string
  default = ""
}

variable "ssh_private_key_file" {
  type    = string
  default = ""
}

# The local disk
variable "base_disk" {
  type    = string
  default = ""
}

variable "base_disk_sha256" {
  type    = string
  default = ""
}

variable "base_kernel" {
  type    = string
  default = ""
}

variable "base_initrd" {
  type    = string
  default = ""
}

variable "output_directory" {
  type    = string
  default = "output"
}

variable "accelerator" {
  type    = string
  default = "tcg"
}

variable "ssh_timeout" {
  type    = string
  default = "5m"
}
