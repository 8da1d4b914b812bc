"""The Engine API of a swarm in memory."""

import io
import json
import posixpath
import re
import tarfile

from .orchestrator import ENDED, Orchestrator, Service, timestamp

API_VERSION = "1.45"
ENGINE_VERSION = "26.1.5"


class ApiError(Exception):
    def __init__(self, status, message):
        super().__init__(message)
        self.status = status


class MemoryEngine(Orchestrator):
    """A swarm with a drained manager and one worker in each of three zones.

    `writes` has the action, the kind and the name of each accepted write, such as ("update", "service", "a").
    """

    def __init__(self, now):
        super().__init__(now)
        self.writes = []
        self.add_node("use1-az1", role="manager")
        for zone in ("use1-az1", "use1-az2", "use1-az4"):
            self.add_node(zone)
        self._create_network({"Name": "ingress", "Driver": "overlay", "Ingress": True})

    def add_node(self, zone, role="worker", labels=None):
        """Add a node and return its entry of the node list. Change that with `update_node`."""
        number, key = len(self.nodes) + 1, self.new_id("node")
        own = {"quorate.zone": zone, "quorate.instance": f"i-{number:017x}"}
        own |= {"quorate.pool": "general"} if role == "worker" else {}
        availability = "active" if role == "worker" else "drain"
        self.nodes[key] = {
            **self._meta(key),
            "Spec": {"Role": role, "Availability": availability, "Labels": own | (labels or {})},
            "Description": {
                "Hostname": f"ip-10-0-0-{number}",
                "Platform": {"OS": "linux", "Architecture": "x86_64"},
                "Resources": {"NanoCPUs": 2 * 10**9, "MemoryBytes": 4 * 2**30},
                "Engine": {
                    "EngineVersion": ENGINE_VERSION,
                    "Labels": {"quorate.port-probe": "1"},
                    "Plugins": [{"Type": "Volume", "Name": name} for name in ("local", "quorate-ebs")],
                },
            },
            "Status": {"State": "ready", "Addr": f"10.0.0.{number}"},
        }
        if role == "manager":
            self.nodes[key]["ManagerStatus"] = {"Leader": True, "Reachability": "reachable"}
        self.wake()
        return self.nodes[key]

    def update_node(self, key, **spec):
        self.nodes[key]["Spec"] |= spec
        self.wake()

    def service(self, name):
        return next((found for found in self.services.values() if name in {found.id, found.name}), None)

    def respond(self, method, path, query, body, login=""):
        """Return the status and the decoded body of the response to a request."""
        path = re.sub(r"^/v[\d.]+", "", path)
        filters = json.loads(query.get("filters") or "{}")
        try:
            if method == "GET":
                return 200, self._read(path.split("/")[1:], filters, login)
            return 200, self._write(method, path.split("/")[1:], int(query.get("version", 0)), body, login)
        except ApiError as error:
            return error.status, {"message": str(error)}

    def _read(self, parts, filters, login):  # noqa: PLR0911, PLR0912 - one per endpoint
        match parts:
            case ["version"]:
                return {"ApiVersion": API_VERSION, "Version": ENGINE_VERSION}
            case ["info"]:
                return {"SystemTime": timestamp(self.now), "LoggingDriver": "local"}
            case ["debug", *_] | ["plugins"]:
                return []
            case ["nodes"]:
                return list(self.nodes.values())
            case ["services"]:
                found = [s for s in self.services.values() if _matches(s.spec, filters)]
                return [self._service_entry(s) for s in found if s.id in filters.get("id", [s.id])]
            case ["services", key]:
                return self._service_entry(_found(self.service(key), "service", key))
            case ["tasks"]:
                return [self._task_entry(task) for task in self._filter_tasks(filters)]
            case ["tasks", key]:
                return self._task_entry(_found(self._task(key), "task", key))
            case ["networks" | "configs" | "secrets" as kinds]:
                found = [raw for raw in self.objects[kinds[:-1]].values() if _matches(_spec(raw), filters)]
                return [_without_data(raw) if kinds == "secrets" else raw for raw in found]
            case ["networks", key]:
                return _found(self._object("network", key), "network", key)
            case ["distribution", *name, "json"]:
                return self._look_up("/".join(name), login)
            case ["containers", "json"]:
                tasks = (self._task(label.partition("=")[2]) for label in filters["label"])
                return [{"Id": task.id} for task in tasks if task and task.started]
            case ["containers", key, "json"]:
                return self._container_entry(self._task(key))
            case ["images", key, "json"]:
                return {"RepoDigests": [f"registry.example.com/image@{key.removeprefix('id-')}"]}
        raise AssertionError(f"the in-memory engine does not serve GET /{'/'.join(parts)}")

    def _write(self, method, parts, version, body, login):
        kind = parts[0][:-1]
        match method, *parts:
            case "POST", "services", "create":
                name, result = body["Name"], self._create_service(body, login)
            case "POST", "services", key, "update":
                name, result = body["Name"], self._update_service(key, version, body, login)
            case "DELETE", "services", key:
                name, result = self._remove_service(key), None
            case "POST", "networks", "create":
                name, result = body["Name"], self._create_network(body)
            case "DELETE", "networks", key:
                name, result = self._remove_network(key), None
            case "POST", "configs" | "secrets", "create":
                name, result = body["Name"], self._create_file(kind, body)
            case "POST", "configs" | "secrets", key, "update":
                name, result = body["Name"], self._update_file(kind, key, version, body)
            case "DELETE", "configs" | "secrets", key:
                name, result = self._remove_file(kind, key), None
            case _:
                raise AssertionError(f"the in-memory engine does not serve {method} /{'/'.join(parts)}")
        self.writes.append(("remove" if method == "DELETE" else parts[-1], kind, name))
        return result

    def logs(self, key):
        """Return a task's log stream, with timestamps and details."""
        task, frames = _found(self._task(key), "task", key), []
        for second, stream, text in task.program.lines if task.started else ():
            if (at := task.started + second) <= (task.ended or self.now):
                line = f"{timestamp(at)} com.docker.swarm.task.id={task.id} {text}\n".encode()
                frames.append(bytes([stream, 0, 0, 0]) + len(line).to_bytes(4) + line)
        return b"".join(frames)

    def _look_up(self, name, login):
        if self.registry.error:
            raise ApiError(*self.registry.error)
        if (image := self.registry.find(name, login)) is None:
            if self.registry.find(name, "any"):
                raise ApiError(401, "no basic auth credentials")
            raise ApiError(404, "manifest unknown: manifest unknown")
        platforms = [{"architecture": "amd64", "os": "linux"}]
        return {"Descriptor": {"digest": image.digest}, "Platforms": platforms}

    # Services and tasks

    def _create_service(self, spec, login):
        spec = self._stored(spec)
        if self.service(spec["Name"]):
            raise ApiError(409, f"name conflicts with an existing object: service {spec['Name']}")
        key = self.new_id("service")
        self.services[key] = Service(key, spec, login, next(self.indexes), self.now, self.now)
        self.wake()
        return {"ID": key}

    def _update_service(self, key, version, spec, login):
        service, spec = _found(self.service(key), "service", key), self._stored(spec)
        if spec["Mode"].keys() != service.spec["Mode"].keys():
            raise ApiError(501, "rpc error: code = Unimplemented desc = service mode change is not allowed")
        _check_version(version, service.version)
        self.write(service, spec, login or service.login)
        return {"Warnings": None}

    def _remove_service(self, key):
        service = self.services.pop(_found(self.service(key), "service", key).id)
        for task in self.tasks:
            if task.service == service.id:
                self._want(task, "remove")
        return service.name

    def _stored(self, spec):
        """Validate a service spec, and fill it in as the engine does."""
        spec = _without_nulls(spec)
        template = spec["TaskTemplate"]
        container = template["ContainerSpec"]
        for kind in ("Secret", "Config"):
            known = self.objects[kind.lower()]
            if missing := [
                e[f"{kind}Name"] for e in container.get(f"{kind}s", ()) if e[f"{kind}ID"] not in known
            ]:
                raise ApiError(400, f"{kind.lower()} not found: {', '.join(missing)}")
        for network in template.get("Networks", ()):
            if network["Target"] not in {"host", "bridge"}:
                found = self._object("network", network["Target"])
                network["Target"] = _found(found, "network", network["Target"])["Id"]
        container.setdefault("Isolation", "default")
        template.setdefault("ForceUpdate", 0)
        template.pop("Runtime", None)  # The engine derives it, so it is no reason to replace a task.
        if "RestartPolicy" in template:
            template["RestartPolicy"] = {"Condition": "any", "MaxAttempts": 0, **template["RestartPolicy"]}
        if "UpdateConfig" in spec:
            defaults = {
                "Parallelism": 0,
                "FailureAction": "pause",
                "MaxFailureRatio": 0,
                "Order": "stop-first",
            }
            spec["UpdateConfig"] = defaults | spec["UpdateConfig"]
        spec.setdefault("Labels", {})
        mode = spec["Mode"] = spec.get("Mode") or {"Replicated": {}}
        mode.get("Replicated", {}).setdefault("Replicas", 1)
        if "UpdateConfig" in spec and next(iter(mode)).endswith("Job"):
            raise ApiError(400, "rpc error: code = InvalidArgument desc = Jobs may not have an update config")
        job = mode.get("ReplicatedJob", {})
        job.setdefault("TotalCompletions", job.setdefault("MaxConcurrent", 1))
        return spec

    def _service_entry(self, service):
        def shown(spec):
            return {**spec, "TaskTemplate": {**spec["TaskTemplate"], "Runtime": "container"}}

        running = sum(task.service == service.id and task.state == "running" for task in self.tasks)
        entry = {
            "ID": service.id,
            "Version": {"Index": service.version},
            "CreatedAt": timestamp(service.created),
            "UpdatedAt": timestamp(service.updated),
            "Spec": shown(service.spec),
            "Endpoint": {"Ports": (service.spec.get("EndpointSpec") or {}).get("Ports")},
            "ServiceStatus": {"RunningTasks": running, "DesiredTasks": len(self._wanted_slots(service))},
        }
        if service.previous:
            entry["PreviousSpec"] = shown(service.previous[0])
        if service.update:
            entry["UpdateStatus"] = {"State": service.update, "Message": service.update_message}
        if service.is_job:
            entry["JobStatus"] = {"JobIteration": {"Index": service.iteration}}
        return entry

    def archive(self, key, directory):
        """Return a container's directory as a tar file, in which configs are empty mount points."""
        task = self._task(key)
        files = {config["File"]["Name"]: b"" for config in task.container.get("Configs", ())} | task.files
        content = io.BytesIO()
        with tarfile.open(fileobj=content, mode="w") as archive:
            for path, data in files.items():
                if path.startswith(f"{directory}/"):
                    member = tarfile.TarInfo(posixpath.relpath(path, posixpath.dirname(directory)))
                    member.size = len(data)
                    archive.addfile(member, io.BytesIO(data))
        return content.getvalue()

    def _container_entry(self, task):
        image = self.registry.find(task.container["Image"], "any")
        mounts = dict.fromkeys(image.volumes if image else (), "volume")
        mounts |= {
            posixpath.normpath(mount["Target"]): mount["Type"] for mount in task.container.get("Mounts", ())
        }
        return {
            "Image": f"id-{task.digest}",
            "State": _container_state(task, self.now),
            "Config": {"Healthcheck": task.health and task.health[1]},
            "Mounts": [{"Type": kind, "Destination": path} for path, kind in mounts.items()],
        }

    def _task(self, key):
        return next((task for task in self.tasks if task.id == key), None)

    def _filter_tasks(self, filters):
        services = [_found(self.service(key), "service", key).id for key in filters.get("service", ())]
        nodes = [_found(self.nodes.get(key), "node", key)["ID"] for key in filters.get("node", ())]
        return [
            task
            for task in self.tasks
            if (not services or task.service in services)
            and (not nodes or task.node in nodes)
            and task.wanted in filters.get("desired-state", [task.wanted])
            and ("label" not in filters or self._has_labels(task, filters))
        ]

    def _has_labels(self, task, filters):
        service = self.services.get(task.service)
        return _matches(service.spec if service else task.container, {"label": filters["label"]})

    def _task_entry(self, task):
        status = {"State": task.state, "Timestamp": timestamp(task.changed)}
        if task.error:
            status["Err"] = task.error
        if task.started:
            code = task.exit_code if task.state in ENDED else 0
            status["ContainerStatus"] = {"ContainerID": task.id, "ExitCode": code}
        return {
            "ID": task.id,
            "CreatedAt": timestamp(task.created),
            "UpdatedAt": timestamp(task.reported),
            "Spec": task.template,
            "ServiceID": task.service,
            "Status": status,
            "DesiredState": task.wanted,
            "JobIteration": {"Index": task.iteration},
            **({"Slot": task.slot} if isinstance(task.slot, int) else {}),
            **({"NodeID": task.node} if task.node else {}),
        }

    # Networks, configs and secrets

    def _meta(self, key):
        now = timestamp(self.now)
        return {"ID": key, "Version": {"Index": next(self.indexes)}, "CreatedAt": now, "UpdatedAt": now}

    def _object(self, kind, key):
        return next(
            (raw for own, raw in self.objects[kind].items() if key in {own, _spec(raw)["Name"]}), None
        )

    def _require_free_name(self, kind, name):
        if self._object(kind, name):
            raise ApiError(409, f"rpc error: code = AlreadyExists desc = {kind} {name} already exists")

    def _remove_network(self, key):
        key = _found(self._object("network", key), "network", key)["Id"]
        for service in self.services.values():
            if any(entry["Target"] == key for entry in service.spec["TaskTemplate"].get("Networks", ())):
                raise ApiError(400, f"network {key} is in use by service {service.id}")
        return self.objects["network"].pop(key)["Name"]

    def _create_network(self, spec):
        self._require_free_name("network", spec["Name"])
        key, spec = self.new_id("overlay"), _without_nulls(spec)
        subnets = spec.get("IPAM", {}).get("Config") or [
            {"Subnet": f"10.1.{len(self.objects['network'])}.0/24"}
        ]
        ipam = {"Driver": "default", "Config": subnets}
        self.objects["network"][key] = {**spec, "Id": key, "Scope": "swarm", "IPAM": ipam}
        return {"Id": key}

    def _create_file(self, kind, spec):
        if not re.fullmatch(r"[a-zA-Z0-9]([\w.-]{0,62}[a-zA-Z0-9])?", spec["Name"]):
            raise ApiError(400, "invalid name, only 64 [a-zA-Z0-9-_.] characters allowed")
        if not (spec.get("Data") or spec.get("Driver")):
            raise ApiError(400, f"{kind} data must be larger than 0")
        self._require_free_name(kind, spec["Name"])
        key = self.new_id(kind)
        self.objects[kind][key] = {**self._meta(key), "Spec": {"Labels": {}, **_without_nulls(spec)}}
        return {"ID": key}

    def _update_file(self, kind, key, version, spec):
        raw = _found(self._object(kind, key), kind, key)
        if spec["Name"] != raw["Spec"]["Name"] or spec.get("Data") not in {None, raw["Spec"].get("Data")}:
            raise ApiError(400, "rpc error: code = InvalidArgument desc = only updates to Labels are allowed")
        _check_version(version, raw["Version"]["Index"])
        raw["Spec"]["Labels"] = spec.get("Labels") or {}
        raw |= {"Version": {"Index": next(self.indexes)}, "UpdatedAt": timestamp(self.now)}

    def _remove_file(self, kind, key):
        raw, title = _found(self._object(kind, key), kind, key), kind.title()
        for service in self.services.values():
            references = service.spec["TaskTemplate"]["ContainerSpec"].get(f"{title}s", ())
            if any(entry[f"{title}ID"] == raw["ID"] for entry in references):
                raise ApiError(400, f"{kind} is in use by the following service: {service.name}")
        return self.objects[kind].pop(raw["ID"])["Spec"]["Name"]


def _found(value, kind, key):
    if value is None:
        raise ApiError(404, f"{kind} {key} not found")
    return value


def _check_version(given, current):
    if given != current:
        raise ApiError(500, "rpc error: code = Unknown desc = update out of sequence")


def _spec(raw):
    return raw.get("Spec", raw)


def _matches(spec, filters):
    labels = spec.get("Labels") or {}
    known = {*labels, *(f"{key}={value}" for key, value in labels.items())}
    return known.issuperset(filters.get("label", ())) and spec.get("Name", "").startswith(
        tuple(filters.get("name", [""]))
    )


def _without_data(secret):
    return {**secret, "Spec": {key: value for key, value in secret["Spec"].items() if key != "Data"}}


def _without_nulls(value):
    if isinstance(value, dict):
        return {key: _without_nulls(item) for key, item in value.items() if item is not None}
    return [*map(_without_nulls, value)] if isinstance(value, list) else value


def _container_state(task, now):
    if not task.health:
        return {}
    probe = task.health[0]
    output = "".join(f"{text}\n" for *_, text in probe.lines)
    status = "unhealthy" if task.unhealthy else "starting" if task.state == "starting" else "healthy"
    times = {"Start": timestamp(now - probe.seconds), "End": timestamp(now)}
    return {
        "StartedAt": timestamp(task.started or 0),
        "Health": {
            "Status": status,
            "FailingStreak": task.health[1]["Retries"] * task.unhealthy,
            "Log": [{"ExitCode": task.probe_exit_code(now), "Output": output, **times}],
        },
    }
