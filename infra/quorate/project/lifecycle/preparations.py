"""The steps of `quorate up` that complete the project's files, the account and the node images."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from pathlib import Path

from quorate.atomic_write import write_atomically
from quorate.image.amis import TAG_BUILD
from quorate.project.github.repository import Repository
from quorate.project.github.workflows import ACCOUNT_VARIABLE
from quorate.project.init.repository import git_root
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.interfaces import Commands, Console
from quorate.project.lifecycle.prerequisites import Missing
from quorate.project.lifecycle.pulumi_stack import PulumiStack
from quorate.project.lifecycle.steps import Step
from quorate.pulumi_project import Project, Stack


def account_steps(
    missing: Missing, stack: Stack, account: Account, pulumi: PulumiStack, console: Console
) -> Iterator[Step]:
    if missing.scaling_role:
        yield "create Auto Scaling's service-linked role", partial(_create_scaling_role, account, console)
    if repository := missing.repository_ids:
        name = f"add the IDs of {repository.name} to {stack.file.name}"
        yield name, partial(_store_ids, repository, pulumi)


def image_steps(
    parameters: list[str], stack: Stack, account: Account, console: Console, commands: Commands
) -> Iterator[Step]:
    for instance in account.instances(TAG_BUILD, "*") if parameters else ():
        console.say(f"warning: build instance {instance} is billed. Terminate it if its build was killed")
    for parameter in parameters:
        prefix, _, role = parameter.rpartition("/")
        yield f"build the {role} image", partial(commands.build_image, role, stack, prefix)


def _create_scaling_role(account: Account, console: Console) -> None:
    console.say("$ aws iam create-service-linked-role --aws-service-name autoscaling.amazonaws.com")
    account.call("iam.create_service_linked_role", AWSServiceName="autoscaling.amazonaws.com")


def _store_ids(repository: Repository, pulumi: PulumiStack) -> None:
    values = {
        "repository": repository.name,
        "ownerId": repository.owner_id,
        "repositoryId": repository.repository_id,
    }
    pulumi.run(
        "config",
        "set-all",
        "--path",
        *(f"--plaintext=quorate:github.{key}={value}" for key, value in values.items()),
    )


def workflow_steps(project: Project, account: Account) -> Iterator[Step]:
    """`quorate init` works offline, so its workflows do not name the account."""

    def complete(file: Path) -> None:
        write_atomically(file, file.read_bytes().replace(unknown, known), mode=None)

    role = f"{account.cluster}-github-"[:50]  # A long role name ends in a hash.
    unknown, known = (f"{name}:role/{role}".encode() for name in (ACCOUNT_VARIABLE, account.id))
    for file in sorted(git_root(project.root.parent).glob(".github/workflows/quorate-*.yml")):
        if unknown in file.read_bytes():
            yield f"add the account ID to {file.name}, for you to commit", partial(complete, file)
