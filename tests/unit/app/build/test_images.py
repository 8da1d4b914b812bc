"""Planning, pushing and pruning images. tests/lab/app/test_builds.py runs BuildKit."""

import hashlib
import json
import subprocess
import time
from types import SimpleNamespace
from unittest.mock import Mock

import boto3
import pytest

from quorate.app.build import bake, images, pruning, pull_access
from quorate.app.build.plan import image_sources, plan_images
from quorate.app.build.pruning import new_tag, prune_images
from quorate.app.build.repositories import Repositories
from quorate.cli.app.common import open_leader
from quorate.client.access.engine_tunnel import EngineTunnel
from quorate.client.docker_config import build_environment
from quorate.deploy.revisions.store import record_revision
from quorate.errors import Failed, Unknown, UsageError
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.registry_login import RegistryLogin

from ....memory_swarm.cluster import service
from ..projects import draft_of, write

REGISTRY = "123456789012.dkr.ecr.us-east-1.amazonaws.com"
WEB = "memory/shop/web"
OLD = [f"pushed-170000000{number}-00000000" for number in range(10)]


@pytest.fixture
def draft(shop):
    """A draft of one built service."""
    plan, session = (
        SimpleNamespace(ecr_registry=REGISTRY, backup=None),
        boto3.Session(region_name="us-east-1"),
    )
    table = SimpleNamespace(
        cluster="memory",
        session=session,
        plan=lambda: plan,
        get=lambda _: {"tags": {"S": '{"team": "shop"}'}},
    )
    model = {"services": {"web": {"build": {"context": str(shop.folder)}}}}
    write(shop.folder, {"Dockerfile": "FROM busybox\nCOPY . /app\n"})
    draft = draft_of(shop.folder, "", model=model, document={"services": {"web": {}}}, table=table)
    with open_leader(shop.table) as leader:
        draft.ask = leader.ask
        yield draft


def push(draft, content, *tags, repository=WEB):
    ecr, digest = draft.table.session.client("ecr"), f"sha256:{hashlib.sha256(content.encode()).hexdigest()}"
    for tag in tags:
        manifest = json.dumps({"mediaType": content})
        ecr.put_image(repositoryName=repository, imageManifest=manifest, imageTag=tag, imageDigest=digest)
    return f"{REGISTRY}/{repository}@{digest}"


def spec(name, image):
    labels, mode = {"com.docker.stack.namespace": name.partition("_")[0]}, {"Replicated": {"Replicas": 1}}
    return {"Name": name, "Labels": labels, "Mode": mode, "TaskTemplate": {"ContainerSpec": {"Image": image}}}


def codes(draft):
    return [finding.code for finding in plan_images(draft)]


def test_services_share_an_image_by_an_equal_build_or_by_its_name(draft):
    draft.model["services"] = {
        "migrate": {"build": {"context": "/a"}},
        "web": {"build": {"context": "/a"}, "ports": [80], "image": "mine"},
        "api": {"build": {"context": "/a", "target": "api"}},
        "worker": {"image": "mine:latest"},
        "cron": {"image": "shop-api"},
        "pulled": {"image": "mine:2"},
    }

    assert image_sources(draft) == {
        "migrate": "web",
        "web": "web",
        "worker": "web",
        "api": "api",
        "cron": "api",
    }


def test_a_plan_assumes_a_new_image_and_creates_nothing(draft):
    draft.live = {"shop_web": spec("shop_web", "running")}

    assert codes(draft) == ["image-not-built"]
    assert draft.services["web"]["image"] != "running"
    assert Repositories(draft).names() == []


def test_a_plan_reports_all_obstacles_of_a_build(draft):
    draft.table.plan().ecr_registry = ""
    draft.model["services"]["web"]["build"] |= {"privileged": True, "dockerfile": "Missing"}

    assert codes(draft) == ["ecr-disabled", "ignored-setting", "no-image"]


def test_a_dotenv_that_dockerignore_keeps_by_name_is_accepted(draft):
    write(draft.application.root, {".env": "A=1", ".dockerignore": "!.env\n"})

    assert codes(draft) == []


def test_a_copied_dotenv_is_reported_until_it_is_ignored(draft):
    write(draft.application.root, {".env": "A=1"})
    assert codes(draft) == ["image-has-dotenv"]

    write(draft.application.root, {".dockerignore": "**/.env*"})
    assert codes(draft) == []


def test_every_service_name_gets_its_own_tagged_repository(draft):
    ecr, names = draft.table.session.client("ecr"), ["web", "Web", "w_b", "w__b", "web"]

    assert len({Repositories(draft).ensure(name) for name in names}) == 4
    for repository in ecr.describe_repositories()["repositories"]:
        tags = ecr.list_tags_for_resource(resourceArn=repository["repositoryArn"])["tags"]
        assert {"Key": "quorate:cluster", "Value": "memory"} in tags
        assert {"Key": "team", "Value": "shop"} in tags


def test_a_configuration_is_downloaded_once_but_its_image_must_still_exist(draft, tmp_path):
    file = tmp_path / "blob"
    file.write_text('{"architecture": "arm64"}')
    ecr = Mock()
    ecr.batch_get_image.return_value = {"images": [{"imageManifest": '{"config": {"digest": "sha256:c"}}'}]}
    ecr.get_download_url_for_layer.return_value = {"downloadUrl": file.as_uri()}
    draft.table.session = Mock(client=lambda *_, **__: ecr)
    image = f"{REGISTRY}/{WEB}@sha256:1"

    for _ in range(2):
        assert Repositories(draft).configuration(image) == {"architecture": "arm64"}
    assert ecr.get_download_url_for_layer.call_count == 1

    ecr.batch_get_image.return_value = {"images": []}
    assert Repositories(draft).configuration(image) is None


def test_buildx_reads_values_as_text_and_secrets_from_stored_variables(shop, monkeypatch):
    monkeypatch.setenv("VALUE", value := 'a$b $${c} %{d} "e"\\\n')
    build = {
        "args": ["VALUE", "NOT_SET"],
        "secrets": ["env"],
        "shm_size": "1m",
    }
    compose = {"services": {"a.b": {"build": build}}, "secrets": {"env": {"file": ".env"}}}
    draft = draft_of(shop.folder, json.dumps(compose), dotenv=shop.folder / "stored")
    draft.dotenv.touch()
    monkeypatch.setattr(bake, "run_logged", run := Mock(return_value=0))

    bake.bake(draft, {"a.b": bake.bake_target(draft, "a.b", {})}, {}, print)

    (target,) = json.loads(subprocess.check_output([*run.call_args.args[0], "--print"]))["target"].values()
    assert target["args"] == {"VALUE": value}
    assert str(draft.dotenv) in target["secret"][0]


def test_a_build_without_an_engine_says_to_start_one(draft, monkeypatch):
    monkeypatch.setattr(StackEngine, "architecture", lambda _: "amd64")

    with pytest.raises(Failed, match="Start Docker"):
        images.build_images(draft, print)


@pytest.mark.parametrize(("difference", "kept"), [("created", True), ("rootfs", False), ("config", False)])
def test_the_running_image_stays_if_a_build_has_the_same_content(draft, monkeypatch, difference, kept):
    def build(_draft, targets, *_, **__):
        assert targets["web"]["platforms"] == ["linux/arm64"]
        push(draft, "new", targets["web"]["tags"][0].rpartition(":")[2])

    old, new = push(draft, "old"), push(draft, "new")
    draft.live = {"shop_web": spec("shop_web", old)}
    monkeypatch.setattr(images, "bake", build)
    monkeypatch.setattr(StackEngine, "architecture", lambda _: "arm64")
    monkeypatch.setattr(Repositories, "configuration", lambda _, image: {difference: image})

    assert images.build_images(draft, print) == {"web": old if kept else new}


def test_only_old_images_that_no_stack_uses_are_deleted(shop, draft):
    ecr, recent, staging = Repositories(draft), new_tag(), "memory/shop-staging/web"
    ecr.ensure("web")
    draft.table.session.client("ecr").create_repository(repositoryName=staging)
    push(draft, "unused", OLD[0], repository=staging)
    push(draft, "unused", OLD[0])
    shop.engine.create_service(spec("other_web", push(draft, "running", OLD[1], OLD[2])))
    stored = {"third_web": spec("third_web", push(draft, "stored", OLD[3]))}
    record_revision(shop.engine, "third", stored, {}, converged=True)
    push(draft, "tagged by the user", OLD[4], "v1")
    push(draft, "not deployed yet", recent)

    prune_images(draft, print)

    assert ecr.tags(WEB).keys() == {OLD[2], OLD[3], "v1", recent}
    assert ecr.tags(staging)


def test_an_unused_image_outlives_the_backups_that_may_name_it(shop, draft, monkeypatch):
    ecr, start = Repositories(draft), time.time()
    ecr.ensure("web")
    draft.table.plan().backup = SimpleNamespace(retention_days=14)
    push(draft, "unused", OLD[0])
    restored = push(draft, "restored", OLD[1])

    def images_after(days):
        monkeypatch.setattr(pruning, "time", SimpleNamespace(time=lambda: start + days * 86400))
        prune_images(draft, print)
        return set(ecr.tags(WEB).values())

    assert len(images_after(0)) == len(images_after(14)) == 2
    shop.engine.create_service(spec("shop_web", restored))
    assert images_after(17) == {restored.partition("@")[2]}


def test_an_image_that_is_pushed_again_during_pruning_survives(shop, draft):
    Repositories(draft).ensure("web")
    push(draft, "reverted", OLD[0])
    tags = []
    shop.before_call.append(lambda *_: (tags.append(new_tag()), push(draft, "reverted", tags[-1])))

    prune_images(draft, print)

    assert tags and list(Repositories(draft).tags(WEB)) == tags


def test_nothing_is_pruned_if_the_swarm_cannot_be_read(draft, capsys):
    Repositories(draft).ensure("web")
    push(draft, "old", OLD[0])
    draft.ask = Mock(side_effect=Unknown("no leader"))

    prune_images(draft, print)

    assert Repositories(draft).tags(WEB)
    assert "no leader" in capsys.readouterr().out


@pytest.mark.slow
def test_only_services_whose_tasks_start_get_a_new_token(shop, monkeypatch):
    def logins_after(token, *command):
        monkeypatch.setattr(pull_access.PullAccess, "login", lambda *_: token)
        shop.succeed(*command)
        return {found.spec["Name"]: found.login for found in shop.swarm.services.values()}

    shop.write({"web": service(), "cache": service()})
    assert logins_after("1", "deploy") == {"shop_web": "1", "shop_cache": "1"}
    shop.write({"web": service("2"), "cache": service()})
    assert logins_after("2", "deploy") == {"shop_web": "2", "shop_cache": "1"}
    assert logins_after("3", "rollback") == {"shop_web": "3", "shop_cache": "1"}


def test_the_token_is_the_leaders_and_is_sent_only_for_its_registry(draft):
    tunnel = Mock(EngineTunnel, run=Mock(return_value=b"of-the-leader\n"))
    access = pull_access.PullAccess(draft.table, Mock(ask=lambda _: tunnel), print)

    assert access.login(f"{REGISTRY}/web") == RegistryLogin(REGISTRY, "AWS", "of-the-leader", 0).header
    assert access.login(f"{REGISTRY}.example.com/web") == ""


@pytest.mark.parametrize("content", ["{", "[1]", '{"auths": 1}'])
def test_an_invalid_docker_configuration_is_named(tmp_path, monkeypatch, content):
    write(tmp_path, {"own/config.json": content})
    monkeypatch.setenv("DOCKER_CONFIG", str(tmp_path / "own"))

    with pytest.raises(UsageError, match=r"own/config\.json"):
        build_environment(tmp_path, RegistryLogin(REGISTRY, "AWS", "push", 0))
