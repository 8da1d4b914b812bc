"""Builds nodes, services and tasks as the Engine API returns them."""

from __future__ import annotations

from typing import Any

NODES = [{"ID": "n1", "Description": {"Hostname": "ip-1"}}]


def service(
    name: str = "web", replicas: int = 1, update: str = "", image: str = "new", **template: Any
) -> dict:
    spec = {
        "Name": name,
        "Mode": {"Replicated": {"Replicas": replicas}},
        "TaskTemplate": {"ContainerSpec": {"Image": image}, "Runtime": "container", **template},
    }
    return {"ID": name, "Spec": spec, "UpdateStatus": {"State": update}}


def task(name: str, of: dict, state: str = "running", slot: int = 1, error: str = "", **more: Any) -> dict:
    ended = state in {"failed", "rejected", "complete"}
    return {
        "ID": name,
        "ServiceID": of["ID"],
        "Slot": slot,
        "NodeID": "" if state == "pending" else "n1",
        "Spec": {key: value for key, value in of["Spec"]["TaskTemplate"].items() if key != "Runtime"},
        "Status": {"State": state, "Err": error},
        "DesiredState": "shutdown" if ended else "running",
        **more,
    }


def crashes(of: dict, count: int) -> list[dict]:
    return [task(f"t{number}", of, "failed", error="task: non-zero exit (3)") for number in range(count)]
