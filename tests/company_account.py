"""Turns a lab's cloud into an account with guardrails and no default VPC, and adapts a project to it."""

import json
from urllib.request import Request, urlopen

import yaml

from .existing_vpc import ForeignVpc

TAGS = {"CostCenter": "42", "example.com/team": "Zürich a=b"}
TASKS = """\
- name: Install a package
  ansible.builtin.apt:
    name: tree
    policy_rc_d: 101

- name: Install a template
  ansible.builtin.template:
    src: company.j2
    dest: /etc/company
    mode: "0644"

- name: Install a file, and a copy for the build to clean up
  ansible.builtin.copy:
    src: motd
    dest: "{{ item }}"
    mode: "0644"
  loop: [/etc/motd, /var/log/company]
"""


def add_guardrails(ec2):
    rules = json.dumps({"required_tags": list(TAGS), "encrypted": True}).encode()
    urlopen(Request(f"{ec2.meta.endpoint_url}/quorate-lab/organization", rules, method="PUT")).close()


def delete_default_vpc(ec2):
    subnets = ec2.describe_subnets(Filters=[{"Name": "default-for-az", "Values": ["true"]}])["Subnets"]
    for subnet in subnets:
        ec2.delete_subnet(SubnetId=subnet["SubnetId"])
    ec2.delete_vpc(VpcId=subnets[0]["VpcId"])


def move_to_company_account(ec2, stack_file):
    """Return the account's only VPC, whose subnets assign no public addresses."""
    add_guardrails(ec2)
    delete_default_vpc(ec2)
    stack = yaml.safe_load(stack_file.read_text())
    config = stack["config"]
    vpc = ForeignVpc(ec2, zones=tuple(config["quorate:zones"])).with_nat_gateways()
    ec2.modify_vpc_attribute(VpcId=vpc.id, EnableDnsHostnames={"Value": True})
    config |= {"quorate:tags": TAGS, "quorate:network": vpc.network}
    config.pop("quorate:egress", None)
    stack_file.write_text(yaml.safe_dump(stack))
    return vpc


def has_tags(tag_list):
    return TAGS.items() <= {(tag["Key"], tag["Value"]) for tag in tag_list}


def write_image_tasks(project):
    files = {"tasks.yml": TASKS, "files/motd": "Welcome\n", "templates/company.j2": "{{ image_role }}\n"}
    for name, text in files.items():
        path = project / "image" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)


def assert_image_tasks_ran(root):
    assert (root / "usr/bin/tree").exists()
    assert (root / "etc/company").read_text() == "manager\n"
    assert (root / "etc/motd").read_text() == "Welcome\n"
    assert not (root / "var/log/company").exists()
