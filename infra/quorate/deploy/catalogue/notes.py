"""Findings that change nothing."""

from quorate.deploy.catalogue.entry import Entry, Severity

ENTRIES = (
    Entry(
        "check-skipped",
        Severity.NOTE,
        meaning="A check could not read its input, or cannot decide. The message names what was not checked.",
        remedy="Check it yourself, or fix the reported cause and deploy again.",
    ),
    Entry(
        "cronjob-labels",
        Severity.NOTE,
        meaning="A service has the labels of swarm-cronjob. Nothing runs it unless you deploy that tool.",
        remedy="Make it a [scheduled job](../clusters/stacks.md#schedules), with the line in the message.",
    ),
    Entry(
        "former-migration",
        Severity.NOTE,
        meaning="Nothing waits for a migration any more. It remains a migration, and still runs once.",
        remedy="To run it as a server, set `deploy.restart_policy.condition: any`.",
    ),
    Entry(
        "ignored-key",
        Severity.NOTE,
        meaning=(
            "A harmless setting has no effect: Swarm ignores a key such as `build`, a port is not published, "
            "or mounted files become read-only copies."
        ),
        remedy="Most need no action. To publish a port, list it under `ports` in `compose.quorate.yaml`.",
    ),
    Entry(
        "image-not-built",
        Severity.NOTE,
        meaning="`--check` does not build, so it assumes a new image.",
        remedy="No action is needed. If the source is unchanged, a release keeps the image.",
    ),
    Entry(
        "image-unchecked",
        Severity.NOTE,
        meaning=(
            "An image has no digest, because the lookup failed. Each node resolves the tag when it pulls."
        ),
        remedy="To run the same version on all nodes, fix the reported error and deploy again.",
    ),
    Entry(
        "job-recreated",
        Severity.NOTE,
        meaning=(
            "A [job](deploy.md#jobs-and-one-shot-services) is recreated, because the reservations of its "
            "earlier runs can evict running tasks. This deletes the logs of those runs."
        ),
        remedy="Save any logs that you need before you deploy.",
    ),
    Entry(
        "job-reservations",
        Severity.NOTE,
        meaning=(
            "An unscheduled [job](deploy.md#jobs-and-one-shot-services) is deployed without its "
            "reservations. The engine would count them after the job has finished, and evict running tasks."
        ),
        remedy="No action is needed. The job's limits still apply.",
    ),
    Entry(
        "managers-skipped",
        Severity.NOTE,
        meaning="A global service has no task on the managers, because they run no tasks by default.",
        remedy="Set `quorate:managersSchedulable: true`, or add the constraint `node.role == worker`.",
    ),
    Entry(
        "network-nearly-full",
        Severity.NOTE,
        meaning="A network will have few or no free addresses.",
        remedy=(
            "Plan a larger [network](../clusters/networking.md#overlay-networks) before you add tasks or "
            "nodes."
        ),
    ),
    Entry(
        "not-routed",
        Severity.NOTE,
        meaning="A service gets no URL. It has only `quorate.port`, and the cluster has no HTTPS listener.",
        remedy="Add a listener with `domains` to `quorate:ingress`, and run `quorate up`.",
    ),
    Entry(
        "other",
        Severity.NOTE,
        meaning=(
            "A note without a code of its own. For example, Docker printed a warning, a routing label has no "
            "effect, a name in `environment` has no value, or a port serves the site without encryption."
        ),
        remedy="Read the message, which gives the next step if there is one.",
    ),
    Entry(
        "outbound-blocked",
        Severity.NOTE,
        meaning=(
            "A variable names an outside host on a port that the nodes [cannot "
            "reach](../apps/variables.md#mail-and-hosted-databases)."
        ),
        remedy="Add the port to `quorate:egressRules`, and run `quorate up`.",
    ),
    Entry(
        "port-unreachable",
        Severity.NOTE,
        meaning="A service publishes a port, but no [listener](../clusters/networking.md) forwards to it.",
        remedy=(
            "Add the listener in the message to `quorate:ingress`, and run `quorate up`. Without "
            "`from: vpc`, it accepts clients from the internet."
        ),
    ),
    Entry(
        "stops-first",
        Severity.NOTE,
        meaning=(
            "A release stops a running service before its successor is ready. The message gives the reason."
        ),
        remedy="Release when an interruption is acceptable, or remove that reason.",
    ),
    Entry(
        "variables-local",
        Severity.NOTE,
        meaning=(
            "`quorate deploy` uses variables of this machine, or ignores them because others are stored. Or "
            "the new release no longer has a variable."
        ),
        remedy="To deploy the same values from every machine, run `quorate variables import FILE`.",
    ),
    Entry(
        "variables-unused",
        Severity.NOTE,
        meaning="No service uses a stored variable, or `x-quorate.profiles` overrides `COMPOSE_PROFILES`.",
        remedy="To pass a variable to a service, add its name to the service's `environment`.",
    ),
    Entry(
        "volume-deleted",
        Severity.NOTE,
        meaning="An anonymous volume will be deleted, as `--delete-volumes` requests.",
        remedy="Copy out any data that you need before you deploy.",
    ),
    Entry(
        "volume-keeps-settings",
        Severity.NOTE,
        meaning=(
            "A durable volume keeps its zone, because `zone` applies only to a new volume. Or it keeps its "
            "size in a rollback, because EBS cannot shrink it."
        ),
        remedy="To change the zone, run `quorate cluster volume move NAME --zone ZONE`.",
    ),
    Entry(
        "volume-keeps-snapshots",
        Severity.NOTE,
        meaning=(
            "A durable volume's `snapshots` option has changed. Its earlier snapshots stop expiring, and "
            "remain billed."
        ),
        remedy=(
            "List them with `quorate cluster volume snapshots NAME`, and delete them with `aws ec2 "
            "delete-snapshot`."
        ),
    ),
)
