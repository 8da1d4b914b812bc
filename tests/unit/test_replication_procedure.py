"""The documented replication rule is valid by S3's model, and covers objects that are encrypted with KMS."""

import json
import re
from pathlib import Path

import botocore.session
from botocore.validate import validate_parameters


def test_the_documented_replication_rule_is_valid_and_includes_kms_objects():
    page = (Path(__file__).parents[2] / "docs/operations/backup.md").read_text()
    configuration = json.loads(re.search(r"```json\n(.*?)```", page, re.DOTALL)[1])
    operation = botocore.session.get_session().get_service_model("s3").operation_model("PutBucketReplication")
    validate_parameters({"Bucket": "a", "ReplicationConfiguration": configuration}, operation.input_shape)
    (rule,) = configuration["Rules"]
    assert rule["SourceSelectionCriteria"]["SseKmsEncryptedObjects"]["Status"] == "Enabled"
    assert rule["Destination"]["EncryptionConfiguration"]["ReplicaKmsKeyID"]
    assert {"Filter", "Priority", "DeleteMarkerReplication"} <= rule.keys()
