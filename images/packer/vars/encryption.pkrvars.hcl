# Snapshots are always encrypted. To share an image, set a customer managed key that the other accounts can use,
# one for each region. AWS managed keys cannot be shared.
kms_key_id          = "alias/aws/ebs"
region_kms_key_ids  = {}
share_with_accounts = []
