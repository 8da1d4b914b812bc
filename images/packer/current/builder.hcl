  # The plugin overrides EC2's default with standard credits, which would throttle the build. It rejects this for other types.
  enable_unlimited_credits = can(regex("^$|^t(2|3a?|4g)[.]", var.instance_type))

  metadata_options {
    http_endpoint               = "enabled"
    http_tokens                 = "required"
    http_put_response_hop_limit = 1
  }
