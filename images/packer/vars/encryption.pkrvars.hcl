# Snapshots are always encrypted. To share an image, set a customer managed key that the other accounts can use.
# AWS managed keys cannot be shared. The build region uses kms_key_id, and each of copy_to_regions uses region_kms_key_ids.
kms_key_id          = "alias/aws/ebs"
region_kms_key_ids  = {}
share_with_accounts = []
