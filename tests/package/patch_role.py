"""The patch role in a lab's cloud, and the requests of the Packer plugin that the workflow uses."""

import io
import json
from urllib.parse import parse_qsl, urlencode

from quorate.components.iam.arns import Arns
from quorate.components.iam.patch_policies import patch_policies
from quorate.components.iam.statements import policy_document
from quorate.components.naming import Naming
from quorate.settings import Settings
from quorate.settings.validation.region import Region
from quorate_lab.cloud import request_pipeline

from ..company_account import TAGS
from ..github_tokens import GITHUB, assume

STACK = {"managers": 1, "survive": "none", "zones": ["use1-az1"], "managersSchedulable": True}


class PatchRole:
    """`keys` are a session's variables, and `calls` the names of all calls that were judged as the role's.

    These include the calls of `quorate up` while its `log` shows that it runs `quorate image build`.
    """

    def __init__(self, cloud, aws, cluster, log):
        iam, url = aws("iam"), "https://token.actions.githubusercontent.com"
        provider = iam.create_open_id_connect_provider(Url=url, ClientIDList=["sts.amazonaws.com"])
        trust = {
            "Effect": "Allow",
            "Action": "sts:AssumeRoleWithWebIdentity",
            "Principal": {"Federated": provider["OpenIDConnectProviderArn"]},
            "Condition": {"StringLike": {f"{url.removeprefix('https://')}:sub": "repo:example@11/*"}},
        }
        document = json.dumps({"Version": "2012-10-17", "Statement": [trust]})
        role = iam.create_role(RoleName="patch", AssumeRolePolicyDocument=document)["Role"]
        arns = Arns(Naming(cluster), Region("us-east-1", "aws", "123456789012", {}))
        settings = Settings.model_validate(
            STACK
            | {
                "image": f"resolve:ssm:/quorate/{cluster}/images/manager",
                "tags": TAGS,
                "github": GITHUB | {"patchWorkflow": "quorate-patch.yml"},
            }
        )
        policy = policy_document(patch_policies(arns, settings, None))
        iam.put_role_policy(RoleName="patch", PolicyName="patch", PolicyDocument=policy)
        self.keys, self.calls = assume(aws("sts"), role["Arn"]), set()
        self._log, self._judge, cloud.judge = log, cloud.judge, self

    def __call__(self, principal, call):
        _, started, output = self._log.read_bytes().partition(b"$ quorate image build")
        if started and b"is not running yet" not in output:  # The command's last message.
            principal = self._session
        if principal.is_role:
            self._session = principal
            self.calls.add(call.name)
        return self._judge(principal, call)


def tag_like_current_packer(monkeypatch, cluster):
    """Add the parameters that Amazon plugin 1.8.2 sends and Debian's Packer 1.6.6 does not.

    See the plugin's step_security_group.go, step_create_ami.go and step_ami_region_copy.go.
    """
    read_body = request_pipeline._body
    run_tags = dict.fromkeys(("Name", "quorate:image", "quorate:build"), "manager") | {"quorate:for": cluster}
    tagged = {"CreateSecurityGroup": ["security-group"], "CreateImage": ["image", "snapshot"]}

    def body_with_tags(environ):
        body = read_body(environ)
        form = dict(parse_qsl(body.decode(), keep_blank_values=True))
        added = {"CopyImageTags": "true"} if form.get("Action") == "CopyImage" else {}
        for number, kind in enumerate(tagged.get(form.get("Action"), ()), 1):
            prefix = f"TagSpecification.{number}"
            added[f"{prefix}.ResourceType"] = kind
            for index, (key, value) in enumerate(run_tags.items(), 1):
                added |= {f"{prefix}.Tag.{index}.Key": key, f"{prefix}.Tag.{index}.Value": value}
        if added:
            body = urlencode(added | form).encode()
            environ.update({"wsgi.input": io.BytesIO(body), "CONTENT_LENGTH": str(len(body))})
        return body

    monkeypatch.setattr(request_pipeline, "_body", body_with_tags)
