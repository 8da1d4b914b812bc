"""Join loads its AWS models while the engine starts, when the instance may have no credentials yet."""

from unittest import mock

from botocore.loaders import JSONFileLoader
from botocore.session import Session

from quorate.swarm.cloud.aws import Aws


def test_preloading_botocore_reads_service_models_but_no_credentials():
    aws = Aws("us-east-1")
    with mock.patch.object(Session, "get_credentials", return_value=None) as credentials:
        aws.preload("dynamodb")
        credentials.assert_not_called()
        with mock.patch.object(JSONFileLoader, "load_file", return_value=None) as load:
            aws._client("dynamodb")
        load.assert_not_called()
