"""Prints the recording of a lab's stack. Run it when a version is released:

quorate lab start && quorate lab deploy --config efs=true
python tests/recorded_stacks/record.py .lab/state.json efs=true > tests/recorded_stacks/VERSION.json

Turn on every optional feature, and add the recording to `RELEASES` in
tests/unit/components/provisioned/test_upgrade.py.
"""

import json
import sys
from base64 import b64decode
from graphlib import TopologicalSorter
from pathlib import Path


def record(state, config):
    """Return the recording of a state document, with one resource per line in dependency order."""
    resources = {
        resource["urn"]: resource
        for resource in state["resources"]
        if not resource["type"].startswith("pulumi:")
    }
    graph = {
        urn: [resource["parent"], *resource["dependencies"]] for urn, resource in sorted(resources.items())
    }
    order = [urn for urn in TopologicalSorter(graph).static_order() if urn in resources]
    index = {urn: number for number, urn in enumerate(order)}
    lines = []
    for resource in map(resources.get, order):
        outputs = {**resource["outputs"], "id": resource["id"]}
        for generated in resource["inputs"].pop("__defaults", ()):  # The provider chooses these again.
            del resource["inputs"][generated]
        inputs = json.dumps(resource["inputs"])
        if "userData" in resource["inputs"]:
            resource["inputs"]["userData"] = b64decode(resource["inputs"]["userData"]).decode()
        entry = {
            "name": resource["urn"].rpartition("::")[2],
            **{key: resource[key] for key in ("type", "custom", "protect", "inputs")},
            "parent": index.get(resource["parent"]),
            "dependencies": sorted(index[urn] for urn in resource["dependencies"]),
            "generated": {
                key: outputs[key] for key in ("id", "arn", "dnsName") if outputs.get(key, "") not in inputs
            },
        }
        lines.append(json.dumps(entry))
    head = json.dumps({"config": config, "outputs": state["outputs"]})
    return head[:-1] + ', "resources": [\n' + ",\n".join(lines) + "\n]}"


if __name__ == "__main__":
    overrides = dict(f"quorate:{pair}".split("=", 1) for pair in sys.argv[2:])
    print(record(json.loads(Path(sys.argv[1]).read_text()), overrides))
