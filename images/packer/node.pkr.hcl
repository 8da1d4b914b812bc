# `amazon-ebs.node` builds an AMI. `qemu.node` builds the same node as a local disk.

locals {
  name = "quorate-${var.role}-${var.build_time}"
  tags = merge(var.stack_tags, {
    Name              = local.name
    "quorate:image"   = var.role
    "quorate:for"     = var.built_for
    "quorate:git"     = var.revision
    "quorate:engine"  = var.engine_version
    "quorate:built"   = var.build_time
    "quorate:base"    = var.source_ami_name
    "quorate:ssm"     = var.ssm_agent_package == "" ? "none" : var.ssm_agent_version
    "quorate:restore" = "true"
    "quorate:records" = "true"
    "quorate:release" = "candidate"
    "quorate:tasks"   = var.tasks_digest
  })
  # Current plugins also give these to the key pair, the security group and the temporary AMI.
  run_tags = merge(var.stack_tags, {
    Name            = "${local.name}-build"
    "quorate:image" = var.role
    "quorate:build" = var.build
    "quorate:for"   = var.built_for
  })
}

source "amazon-ebs" "node" {
  region        = var.region
  instance_type = var.instance_type != "" ? var.instance_type : (var.architecture == "arm64" ? "t4g.small" : "t3.small")
  subnet_id     = var.subnet_id
  source_ami_filter {
    owners      = [var.source_ami_owner]
    most_recent = true
    filters = {
      name                = var.source_ami_name
      architecture        = var.architecture
      root-device-type    = "ebs"
      virtualization-type = "hvm"
    }
  }

  # Unlike false, null keeps the subnet's own setting.
  associate_public_ip_address = var.request_public_address ? true : null

  # With the image's key, a build needs no permission for the account's default EBS key.
  launch_block_device_mappings {
    device_name           = var.root_device_name
    delete_on_termination = true
    encrypted             = true
    kms_key_id            = lookup(var.region_kms_key_ids, var.region, var.kms_key_id)
  }

  ami_name           = local.name
  ami_description    = "Quorate ${var.role} node: Docker Engine ${var.engine_version}"
  ami_regions        = var.copy_to_regions
  ami_users          = var.share_with_accounts
  ena_support        = true
  encrypt_boot       = true
  kms_key_id         = var.kms_key_id
  region_kms_key_ids = var.region_kms_key_ids
  tags               = local.tags
  snapshot_tags      = local.tags
  run_tags           = local.run_tags
  run_volume_tags    = local.run_tags

  temporary_security_group_source_cidrs = [var.caller_cidr]
  # Replaced by current/builder.hcl if Packer supports it.

  ssh_username            = var.ssh_username
  ssh_interface           = var.ssh_host == "" ? var.ssh_interface : ""
  ssh_host                = var.ssh_host
  ssh_port                = var.ssh_port
  ssh_keypair_name        = var.ssh_keypair_name
  ssh_private_key_file    = var.ssh_private_key_file
  ssh_timeout             = var.ssh_timeout
  custom_endpoint_ec2     = var.endpoint_ec2
  skip_region_validation  = var.endpoint_ec2 != ""
  skip_metadata_api_check = var.endpoint_ec2 != ""
}

# Without KVM, QEMU emulates newer instructions slowly and retranslates a program for each load address. It also
# delivers timer interrupts late on a busy host, which fails the kernel's timer check, and can crash a kernel that
# patches itself during boot or uses cmpxchg16b. These settings apply only to the build VM and are not stored on the disk.
locals {
  builder_cpu    = var.accelerator == "tcg" ? "Nehalem,-cx16" : "max"
  builder_kernel = var.accelerator == "tcg" ? " mitigations=off norandmaps no_timer_check panic=1" : ""
}

source "qemu" "node" {
  iso_url          = var.base_disk
  iso_checksum     = var.base_disk_sha256
  disk_image       = true
  format           = "qcow2"
  accelerator      = var.accelerator
  headless         = true
  output_directory = var.output_directory
  vm_name          = "disk.qcow2"
  qemuargs = [
    ["-kernel", var.base_kernel],
    ["-initrd", var.base_initrd],
    ["-append", "root=/dev/vda rw console=ttyS0 net.ifnames=0${local.builder_kernel}"],
    ["-m", "1536M"],
    ["-smp", "2"],
    ["-cpu", local.builder_cpu],
    ["-vga", "none"],
    # By default, QEMU pauses the VM when the host's disk is full, which would hang the build.
    ["-drive", "file=${var.output_directory}/disk.qcow2,if=virtio,format=qcow2,cache=unsafe,discard=unmap,werror=report"],
  ]

  boot_wait            = "-1s"
  ssh_username         = var.ssh_username
  ssh_private_key_file = var.ssh_private_key_file
  ssh_timeout          = var.ssh_timeout
  shutdown_command     = "sudo systemctl poweroff"
  shutdown_timeout     = "15m"
}

build {
  sources = ["source.amazon-ebs.node", "source.qemu.node"]

  # Packer 1.6.6 cannot require IMDSv2 at launch, so require it before provisioning starts.
  provisioner "shell-local" {
    only   = ["amazon-ebs.node"]
    inline = [var.imds_v2_command]
  }

  provisioner "ansible" {
    command          = var.ansible_playbook
    playbook_file    = "${path.root}/../../ansible/playbooks/image.yml"
    user             = var.ssh_username
    use_proxy        = false
    ansible_env_vars = ["ANSIBLE_CONFIG=${path.root}/../../ansible/ansible.cfg"]
    # JSON keeps paths with spaces intact.
    extra_arguments = ["--extra-vars", jsonencode({
      image_role               = var.role
      image_bundle             = var.bundle
      image_tasks              = var.tasks_file
      engine_source            = var.engine_source
      engine_package           = var.engine_package
      engine_version           = var.engine_version
      engine_containerd        = var.containerd_version
      access_ssm_agent_package = var.ssm_agent_package
    })]
  }

  # Collect the package lists for the bill of materials now, because an AMI cannot be inspected later.
  provisioner "shell" {
    inline = ["cd / && tar -cf /tmp/installed.tar etc/debian_version var/lib/dpkg/status $(find opt -path '*.dist-info/METADATA')"]
  }

  provisioner "file" {
    direction   = "download"
    source      = "/tmp/installed.tar"
    destination = var.installed
  }

  # Remove the build instance's identity and temporary files. This must be the last step.
  provisioner "shell" {
    script          = "${path.root}/seal.sh"
    execute_command = "sudo sh {{ .Path }} ${var.ssh_username}"
  }

  post-processor "manifest" {
    output     = var.manifest
    strip_path = true
    custom_data = {
      role           = var.role
      revision       = var.revision
      build_time     = var.build_time
      engine_version = var.engine_version
      debian_release = var.debian_release
      architecture   = var.architecture
      ssm_agent      = var.ssm_agent_package == "" ? "none" : var.ssm_agent_version
      source_ami     = var.source_ami_name
    }
  }
}
