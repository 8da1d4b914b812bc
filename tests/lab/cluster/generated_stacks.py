"""Generate Compose files with the settings that are easiest to lose in conversion."""

NOWHERE = {"constraints": ["node.labels.nowhere == true"]}
SCALED = {"quorate.scale.cpu": "70%", "quorate.scale.max": "9", "quorate.scale.down-window": "1h"}
TEXTS = ["", "yes", "010", "a b", "$$HOME", "${UNSET:-default}", "line\nbreak", "é<&>", "{{.Task.Slot}}"]
MODES = {"scaled": "replicated", "web": "replicated", "agent": "global", "job": "replicated-job"}


def generate_stack(random, image):
    """Return a stack whose tasks are never scheduled. It reads the files `content` and `service.env`."""
    return {
        "version": "3.9",
        "services": {name: _service(random, image, name, 8000 + 10 * n) for n, name in enumerate(MODES)},
        "networks": {"back": {"attachable": True, "labels": {"tier": "back"}}},
        "volumes": {"data": {"labels": {"a": "b"}}, "ram": {"driver_opts": {"type": "tmpfs", "device": "x"}}},
        "configs": {"page": {"file": "./content", "labels": {"a": random.choice("xy")}}},
        "secrets": {"word": {"file": "./content", "labels": {"a": random.choice("xy")}}},
    }


def _service(random, image, name, port):
    def some(**options):
        return {key: random.choice(values) for key, values in options.items() if random.random() < 0.6}

    twins = [
        {"target": 53, "published": port, "protocol": protocol, "mode": "host"} for protocol in ("tcp", "udp")
    ]
    deploy = {
        "mode": MODES[name],
        "placement": {**NOWHERE, **some(preferences=[[{"spread": "node.labels.quorate.zone"}]])},
        "labels": {"note": random.choice(TEXTS), **(SCALED if name == "scaled" else {})},
        "resources": {"limits": {"cpus": "0.5"}, **some(reservations=[{"memory": "8M"}])},
        **some(restart_policy=[{"condition": "on-failure", "max_attempts": 2}, {"delay": "1m30s"}]),
    }
    if name != "agent":
        deploy["replicas"] = random.randint(1, 3)
    if name == "scaled":
        # A redeploy briefly scales in by the pending tasks. If the steward first sees the service at that
        # moment, it adopts the lower count, unless the minimum prevents it.
        deploy["labels"]["quorate.scale.min"] = str(deploy["replicas"])
    if name != "job":
        deploy |= some(update_config=[{"order": "start-first"}, {"parallelism": 0, "max_failure_ratio": 0.1}])
    return {
        "image": random.choice([image, f"{image}:latest", f"{image}:missing"]),
        "deploy": deploy,
        "ports": random.choice([twins, [f"{port}:53", f"{port}:53/udp"], [f"{port}-{port + 1}:80-81", "90"]]),
        **some(
            command=["sleep 'a b'", random.sample(TEXTS, 3)],
            environment=[{"A": random.choice(TEXTS), "B": None, "C": 1}, ["A=b=c", "D"]],
            env_file=["service.env"],
            labels=[{"note": random.choice(TEXTS)}],
            configs=[["page"], [{"source": "page", "target": f"/{letter}"} for letter in "abc"]],
            secrets=[["word"], ["word", {"source": "word", "target": "copy", "mode": 0o400, "uid": "7"}]],
            volumes=[["data:/a", "data:/b:ro", "/c"], ["ram:/a", "./content:/d:ro,cached"]],
            networks=[["default", "back"], {"back": {"aliases": ["b", "a"]}}],
            healthcheck=[{"disable": True}, {"test": "true", "interval": "1s", "retries": 0}],
            ulimits=[{"nofile": {"soft": 1024, "hard": 2048}, "nproc": 512}],
            logging=[{"driver": "json-file", "options": {"max-size": "1m"}}],
            extra_hosts=[["b:127.0.0.2", "a:127.0.0.3"]],
            sysctls=[{"net.core.somaxconn": 1024}],
            cap_add=[["NET_ADMIN", "CHOWN"]],
            init=[True, False],
            stop_grace_period=["0s", "2m"],
        ),
    }
