"""Findings about a deployment that cannot run, or would delete data."""

from quorate.deploy.catalogue.entry import Entry, Severity

ENTRIES = (
    Entry(
        "capacity",
        Severity.FORCEABLE_PROBLEM,
        meaning="The nodes that suit a service have no capacity for all of its tasks.",
        remedy=(
            "Reduce its requirements, or add nodes with `quorate cluster scale POOL=N`. If it is pinned or "
            "runs on managers, free capacity on those nodes."
        ),
    ),
    Entry(
        "constraint",
        Severity.FORCEABLE_PROBLEM,
        meaning="No node satisfies a service's placement constraints.",
        remedy="Change the constraints, or add a matching node.",
    ),
    Entry(
        "content-changed",
        Severity.PROBLEM,
        meaning="The content of an existing secret or config has changed, but both are immutable.",
        remedy="Pass `--content-names` to `cluster deploy`, or give it a new `name`.",
    ),
    Entry(
        "database-in-use",
        Severity.PROBLEM,
        meaning="Another service already uses the [database](../apps/databases.md) that a service names.",
        remedy="Give each its own database. You can [copy the data](../apps/data.md).",
    ),
    Entry(
        "database-missing",
        Severity.PROBLEM,
        meaning=(
            "The cluster lacks the [database](../apps/databases.md) that a service names, or the instance "
            "that a revision used."
        ),
        remedy=(
            "Add it to `quorate:databases`, and run `quorate up`. For a rollback, deploy the earlier commit "
            "with `--allow older-checkout` instead."
        ),
    ),
    Entry(
        "database-switch",
        Severity.PROBLEM,
        meaning=(
            "`cluster deploy` would switch to or from an RDS instance. Only `quorate deploy`, `rollback` and "
            "`data restore` can."
        ),
        remedy="Set the service's `x-quorate.database`, and run `quorate deploy --allow database-change`.",
    ),
    Entry(
        "database-unsupported",
        Severity.PROBLEM,
        meaning="A service names a [database](../apps/databases.md), but cannot run on RDS.",
        remedy="Change the reported setting, or remove `x-quorate.database`.",
    ),
    Entry(
        "ecr-disabled",
        Severity.PROBLEM,
        meaning="A service is built, but the cluster does not set `ecr`, so it cannot pull the image.",
        remedy="In the cluster's project, run `pulumi config set quorate:ecr true`, then `quorate up`.",
    ),
    Entry(
        "host-in-use",
        Severity.PROBLEM,
        meaning=(
            "A [host name](../apps/domains.md) belongs to another stack, or two services have the same host "
            "and path."
        ),
        remedy="Set another `quorate.host`, or first remove it from the other service.",
    ),
    Entry(
        "host-not-covered",
        Severity.PROBLEM,
        meaning=(
            "The listener's domains do not cover a [host name](../apps/domains.md), or give the service no "
            "default one."
        ),
        remedy=(
            "Set a covered name in `quorate.host`. Or add the name to the listener's `domains`, and run "
            "`quorate up`."
        ),
    ),
    Entry(
        "ingress-conflict",
        Severity.PROBLEM,
        meaning="Another service uses a node port or the stack name that Quorate's proxy needs.",
        remedy=(
            "To keep your own proxy, remove the labels `quorate.host` and `quorate.port`. To switch, remove "
            "its services, which interrupts its sites until they are deployed with those labels."
        ),
    ),
    Entry(
        "invalid-file",
        Severity.PROBLEM,
        meaning=(
            "The Compose files cannot be converted. For example, a value is invalid, or a secret's file is "
            "missing or empty."
        ),
        remedy="Correct the reported setting.",
    ),
    Entry(
        "invalid-name",
        Severity.PROBLEM,
        meaning="The name of a secret or config is invalid.",
        remedy="Use at most 64 letters, digits, `-`, `_` and `.`, including the stack's prefix.",
    ),
    Entry(
        "invalid-network",
        Severity.PROBLEM,
        meaning=(
            "A network has an invalid name or driver, is local to one node, or is reserved for the routing "
            "mesh."
        ),
        remedy="Use an overlay network, with a name of letters, digits, `-` and `_`.",
    ),
    Entry(
        "invalid-route",
        Severity.PROBLEM,
        meaning="A service's [routing labels](../apps/domains.md) are invalid or incomplete.",
        remedy="Correct the label that the message names.",
    ),
    Entry(
        "invalid-schedule",
        Severity.PROBLEM,
        meaning=(
            "A label of a [job](../clusters/jobs.md) is invalid or unknown, or its schedule is a container "
            "label."
        ),
        remedy="Correct the label, and put it under `deploy.labels`.",
    ),
    Entry(
        "invalid-service",
        Severity.PROBLEM,
        meaning="The engine rejects a service's spec. The message quotes its reason.",
        remedy="Correct the reported setting.",
    ),
    Entry(
        "invalid-size",
        Severity.PROBLEM,
        meaning="A secret or config is empty, or exceeds the engine's size limit.",
        remedy="Give it at least one byte, and less than the reported limit.",
    ),
    Entry(
        "invalid-sysctl",
        Severity.PROBLEM,
        meaning=(
            "A container cannot set this sysctl. Only IPC sysctls, `kernel.domainname` and, outside the host "
            "network, `net.*` are allowed."
        ),
        remedy="Use a pool's [`sysctls`](nodes.md#kernel-parameters).",
    ),
    Entry(
        "job-running",
        Severity.PROBLEM,
        meaning="The deployment would start a [job](../clusters/jobs.md) that is still running.",
        remedy="Wait for that run, or stop it with the command in the message.",
    ),
    Entry(
        "managers-not-schedulable",
        Severity.FORCEABLE_PROBLEM,
        meaning="Only managers match a service, and they run no tasks by default.",
        remedy="Remove the constraint, add workers, or set `managersSchedulable: true` and run `pulumi up`.",
    ),
    Entry(
        "migration-restarts",
        Severity.PROBLEM,
        meaning="Other services wait for a migration to complete, but its restart policy always restarts it.",
        remedy="Remove `restart`, or set `deploy.restart_policy.condition` to `none` or `on-failure`.",
    ),
    Entry(
        "migration-scheduled",
        Severity.PROBLEM,
        meaning="Other services wait for a scheduled job to complete, but a deployment does not run it.",
        remedy="Remove its label `quorate.job.schedule`, or the dependency.",
    ),
    Entry(
        "missing-config",
        Severity.PROBLEM,
        meaning="A service uses an external config that does not exist.",
        remedy="Create it with `quorate cluster docker -- config create NAME FILE`.",
    ),
    Entry(
        "missing-label",
        Severity.FORCEABLE_PROBLEM,
        meaning="A placement constraint needs a label that no node has.",
        remedy="Add it to a pool's `labels`, and run `pulumi up`. If the pool is empty, scale it out.",
    ),
    Entry(
        "missing-network",
        Severity.PROBLEM,
        meaning="A service uses an external network that does not exist.",
        remedy="Create it with `quorate cluster docker -- network create --driver overlay NAME`.",
    ),
    Entry(
        "missing-resource",
        Severity.FORCEABLE_PROBLEM,
        meaning="A service reserves more of a generic resource, such as a GPU, than any node offers.",
        remedy="Remove the reservation. Quorate's images do not support GPUs.",
    ),
    Entry(
        "missing-secret",
        Severity.PROBLEM,
        meaning="A service uses an external secret that does not exist.",
        remedy="Create it with `quorate cluster docker -- secret create NAME FILE`.",
    ),
    Entry(
        "mode-changed",
        Severity.PROBLEM,
        meaning="A service's `mode` has changed, which Swarm cannot update.",
        remedy="Restore the mode, or remove the service before you deploy.",
    ),
    Entry(
        "name-in-use",
        Severity.PROBLEM,
        meaning="A service or network already exists outside this stack, or two names differ only in case.",
        remedy="Rename it. To share an existing network, set `external: true`.",
    ),
    Entry(
        "network-full",
        Severity.FORCEABLE_PROBLEM,
        meaning=(
            "A network has too few addresses for its tasks, or for the extra task of a start-first update."
        ),
        remedy=(
            "Use a larger [network](../clusters/networking.md#overlay-networks). If only the extra task "
            "lacks an address, set `update_config.order: stop-first`."
        ),
    ),
    Entry(
        "no-image",
        Severity.PROBLEM,
        meaning=(
            "A service has no image, or its Dockerfile does not exist. `cluster deploy` does not build "
            "images."
        ),
        remedy="Push an image and set `image`, or correct `build.context` or `build.dockerfile`.",
    ),
    Entry(
        "no-listener",
        Severity.PROBLEM,
        meaning=(
            "A [host name](../apps/domains.md) cannot be routed. The cluster has no `tls` listener on port "
            "443, or that listener sends PROXY headers."
        ),
        remedy=(
            "Add a listener with `domains` to `quorate:ingress`, or remove its `clientAddress`. Then run "
            "`quorate up`."
        ),
    ),
    Entry(
        "node-size",
        Severity.FORCEABLE_PROBLEM,
        meaning="No eligible node is large enough for one task, even if it runs nothing else.",
        remedy="Reduce the service's reservations, or use a larger instance type.",
    ),
    Entry(
        "nodes-unavailable",
        Severity.FORCEABLE_PROBLEM,
        meaning="All nodes that match a service are drained or down.",
        remedy="See `quorate cluster status`. Return a drained node with `quorate cluster undrain`.",
    ),
    Entry(
        "not-a-migration",
        Severity.PROBLEM,
        meaning=(
            "`--rerun` names a service that is not a [migration](deploy.md#migrations-and-start-order) in "
            "these files."
        ),
        remedy="Name a migration, or remove the option.",
    ),
    Entry(
        "pin-ambiguous",
        Severity.FORCEABLE_PROBLEM,
        meaning=(
            "Several nodes have a copy of a service's data, so it cannot be "
            "[pinned](../clusters/storage.md#pin-services-to-their-data)."
        ),
        remedy="Delete the stale copies, or choose one with a constraint such as the one in the message.",
    ),
    Entry(
        "pin-conflict",
        Severity.FORCEABLE_PROBLEM,
        meaning=(
            "The constraints of a [pinned service](../clusters/storage.md#pin-services-to-their-data) "
            "exclude the node with its data. It keeps its pin."
        ),
        remedy=(
            "Change the constraints, or first copy the data and run `quorate cluster pin SERVICE NODE "
            "--force`."
        ),
    ),
    Entry(
        "pin-instance-gone",
        Severity.FORCEABLE_PROBLEM,
        meaning=(
            "The instance of a [pinned service](../clusters/storage.md#pin-services-to-their-data) is gone. "
            "The service keeps its pin, and cannot start."
        ),
        remedy="To start it empty, first run `quorate cluster unpin SERVICE`.",
    ),
    Entry(
        "pin-node-unavailable",
        Severity.FORCEABLE_PROBLEM,
        meaning=(
            "The node of a [pinned service](../clusters/storage.md#pin-services-to-their-data) is drained or "
            "down. The service keeps its pin."
        ),
        remedy="See `quorate cluster status`. Return a drained node with `quorate cluster undrain`.",
    ),
    Entry(
        "pin-split",
        Severity.FORCEABLE_PROBLEM,
        meaning="A job or migration needs local data from several nodes, but a task runs on one.",
        remedy="Copy the data to one node, and move its services there with `quorate cluster pin`.",
    ),
    Entry(
        "platform",
        Severity.FORCEABLE_PROBLEM,
        meaning="An image is not built for the platform of any matching node, or `platform` is not Linux.",
        remedy="Use an image that is built for the nodes' platform, and correct or remove `platform`.",
    ),
    Entry(
        "pool-limit",
        Severity.FORCEABLE_PROBLEM,
        meaning=(
            "A service's tasks do not fit, even on the nodes that its autoscaled pools can add. A pool does "
            "not grow during `scale --hold`."
        ),
        remedy=(
            "Reduce its requirements, or raise the pool's `max` and run `pulumi up`. For a job or global "
            "service, raise `min`."
        ),
    ),
    Entry(
        "port-in-use",
        Severity.PROBLEM,
        meaning=(
            "Another service publishes the same port, or services would wait for each other to release one."
        ),
        remedy="Publish another port, or release it in a separate deployment.",
    ),
    Entry(
        "reserved-port",
        Severity.PROBLEM,
        meaning=(
            "A service publishes a port that the nodes use: TCP 22, 2377, 7946, 9323, 9377 and, with "
            "`serviceRoles`, 9378, or UDP 4789 and 7946."
        ),
        remedy="Publish another port.",
    ),
    Entry(
        "role-host-network",
        Severity.PROBLEM,
        meaning=(
            "A service has a [role](../clusters/service-roles.md) on the host network, where other tasks "
            "could read its credentials."
        ),
        remedy="Use an overlay network, and publish its ports with `mode: host`.",
    ),
    Entry(
        "role-nodes-outdated",
        Severity.FORCEABLE_PROBLEM,
        meaning=(
            "A service has a [role](../clusters/service-roles.md), but the image or settings of its nodes "
            "predate `serviceRoles`."
        ),
        remedy="Build and publish current images, then run `pulumi up` and `quorate cluster upgrade`.",
    ),
    Entry(
        "role-unknown",
        Severity.PROBLEM,
        meaning="`quorate.aws-role` names no [role](../clusters/service-roles.md) of the cluster.",
        remedy="Correct the name, or add it to `serviceRoles` and run `pulumi up`.",
    ),
    Entry(
        "role-variables",
        Severity.PROBLEM,
        meaning=(
            "A service asks for a [role](../clusters/service-roles.md), but its environment does not select "
            "it."
        ),
        remedy="Request it with the label `quorate.aws-role`, or set the variables that the message lists.",
    ),
    Entry(
        "secret-without-source",
        Severity.PROBLEM,
        meaning="A secret does not say where its content comes from.",
        remedy="Set `file`, `external: true`, or `labels: {quorate.source: SOURCE}`.",
    ),
    Entry(
        "stack-owned",
        Severity.PROBLEM,
        meaning="Another project has deployed this stack.",
        remedy=(
            "Choose another `x-quorate.stack`, or correct `x-quorate.project` if both are the same "
            "application."
        ),
    ),
    Entry(
        "start-first",
        Severity.FORCEABLE_PROBLEM,
        meaning="The extra task of a start-first update fits on no node.",
        remedy="Set `update_config.order: stop-first`, or add capacity for one more task.",
    ),
    Entry(
        "storage-changed",
        Severity.PROBLEM,
        meaning=(
            "A volume exists with other [storage](../apps/compose.md#storage) than the file records, and "
            "would start empty."
        ),
        remedy="Record its present storage, or [move the data](../apps/data.md#change-storage).",
    ),
    Entry(
        "subnet-in-use",
        Severity.FORCEABLE_PROBLEM,
        meaning=(
            "The subnet of a [network](../clusters/networking.md#overlay-networks) overlaps the ingress "
            "network."
        ),
        remedy=(
            "Choose another subnet, or remove it. To keep it, create the cluster with another `overlayCidr`."
        ),
    ),
    Entry(
        "unsupported-key",
        Severity.PROBLEM,
        meaning="A Compose file has a key that Swarm does not support. It can hide some hazards.",
        remedy=(
            "Use the replacement that the message names, or remove the key. For `quorate deploy`, set it to "
            "`!reset null` in `compose.quorate.yaml`."
        ),
    ),
    Entry(
        "unusable-mount",
        Severity.FORCEABLE_PROBLEM,
        meaning=(
            "No node has a mount's volume driver, or accepts its options or target. Or `quorate deploy` "
            "cannot copy the local files of a bind mount."
        ),
        remedy=(
            "Correct the mount. Use a named volume for data, `:ro` for a few small files, and "
            "`x-quorate.drop_mounts` for files that the Dockerfile copies."
        ),
    ),
    Entry(
        "variable-missing",
        Severity.PROBLEM,
        meaning=(
            "A [variable](../apps/variables.md) that the files or the running release use is not stored. Or "
            "the running release uses one, none are stored, and this machine has no `.env`."
        ),
        remedy=(
            "Run `quorate variables set NAME`, or `quorate variables unset NAME` to release without it. If "
            "none are stored, provide `.env` instead."
        ),
    ),
    Entry(
        "volume-autoscaled",
        Severity.PROBLEM,
        meaning=(
            "An autoscaled service has a [durable volume](../clusters/storage.md#durable-volumes), which "
            "serves one task at a time."
        ),
        remedy="Remove its `quorate.scale.*` labels.",
    ),
    Entry(
        "volume-busy",
        Severity.PROBLEM,
        meaning="A restore, move, import or `quorate run` is using a volume.",
        remedy="Wait until that command has finished.",
    ),
    Entry(
        "volume-bypassed",
        Severity.PROBLEM,
        meaning=(
            "A task has written to an anonymous volume instead of its mount. Stopping the task would [delete "
            "that data](deploy.md#data)."
        ),
        remedy=(
            "Copy the data out with `quorate cluster exec`, mount the volume at exactly that path, and pass "
            "`--delete-volumes SERVICE:/PATH`. If it is not data, [mark the "
            "path](../clusters/storage.md#mark-mounts) as disposable."
        ),
    ),
    Entry(
        "volume-driver-missing",
        Severity.PROBLEM,
        meaning=(
            "A service mounts a [durable volume](../clusters/storage.md#durable-volumes) without its driver, "
            "and could start on an empty local volume. The driver is needed even with `external: true`."
        ),
        remedy="Define the volume with the `driver` and `driver_opts` that the message gives.",
    ),
    Entry(
        "volume-global",
        Severity.PROBLEM,
        meaning=(
            "A global service has a [durable volume](../clusters/storage.md#durable-volumes), which serves "
            "one task at a time."
        ),
        remedy="Set `mode: replicated`.",
    ),
    Entry(
        "volume-local",
        Severity.PROBLEM,
        meaning=(
            "A new [durable volume](../clusters/storage.md#durable-volumes) has the name of a local volume, "
            "and would start without its data."
        ),
        remedy="First run `quorate cluster volume import NAME`, or use another name.",
    ),
    Entry(
        "volume-name",
        Severity.PROBLEM,
        meaning="The name of a [durable volume](../clusters/storage.md#durable-volumes) is invalid.",
        remedy=(
            "Use 2 to 255 letters, digits, `-`, `_` and `.`, and no templates but `{{.Task.Slot}}` and "
            "`{{.Service.Name}}`."
        ),
    ),
    Entry(
        "volume-options",
        Severity.PROBLEM,
        meaning="An option of a [durable volume](../clusters/storage.md#durable-volumes) is invalid.",
        remedy="Correct its `driver_opts`.",
    ),
    Entry(
        "volume-plugin",
        Severity.FORCEABLE_PROBLEM,
        meaning="A service has a durable volume, but its nodes or their image predate `durableVolumes`.",
        remedy="Publish a current image if necessary, and run `quorate cluster upgrade`.",
    ),
    Entry(
        "volume-repeated",
        Severity.PROBLEM,
        meaning=(
            "A service mounts one [durable volume](../clusters/storage.md#durable-volumes) more than once, "
            "so its task could never start."
        ),
        remedy="Mount it once, or use a separate volume for each path.",
    ),
    Entry(
        "volume-replicas",
        Severity.PROBLEM,
        meaning=(
            "Several replicas, or concurrent tasks of a job, would share a [durable "
            "volume](../clusters/storage.md#durable-volumes)."
        ),
        remedy=(
            "Set `replicas: 1`. Except in a job, `{{.Task.Slot}}` in the volume's `name` gives each replica "
            "its own."
        ),
    ),
    Entry(
        "volume-retired",
        Severity.PROBLEM,
        meaning="A [durable volume](../clusters/storage.md#durable-volumes) has only retired copies.",
        remedy=(
            "Run `quorate cluster volume restore NAME`, or `quorate cluster volume delete NAME` to start "
            "empty."
        ),
    ),
    Entry(
        "volume-shared",
        Severity.PROBLEM,
        meaning=(
            "Two services mount one [durable volume](../clusters/storage.md#durable-volumes), which serves "
            "one task at a time."
        ),
        remedy=(
            "Give each its own volume, or share files through EFS. If one only runs `chown`, set "
            "`driver_opts.owner` instead."
        ),
    ),
    Entry(
        "volume-shrink",
        Severity.PROBLEM,
        meaning=(
            "The `size` of a [durable volume](../clusters/storage.md#durable-volumes) has decreased outside "
            "a rollback. EBS cannot shrink a volume."
        ),
        remedy="Restore its `size`.",
    ),
    Entry(
        "volume-start-first",
        Severity.PROBLEM,
        meaning=(
            "A service with a [durable volume](../clusters/storage.md#durable-volumes) updates start-first, "
            "so the new task would wait for the old one forever."
        ),
        remedy="Set `order: stop-first` in `update_config` and `rollback_config`.",
    ),
    Entry(
        "volume-zone",
        Severity.PROBLEM,
        meaning=(
            "A service's durable volumes are in several zones, in a zone that the cluster lacks, or in one "
            "that its constraints exclude."
        ),
        remedy="Correct the zone or the constraints, or run `quorate cluster volume move`.",
    ),
    Entry(
        "volume-zone-empty",
        Severity.FORCEABLE_PROBLEM,
        meaning="The zone of a durable volume has no active node for its service.",
        remedy=(
            "Undrain one, or add nodes with `quorate cluster scale POOL=N`. If the volume exists, the "
            "steward also launches one after a forced deployment."
        ),
    ),
    Entry(
        "volumes-disabled",
        Severity.PROBLEM,
        meaning=(
            "A [durable volume](../clusters/storage.md#durable-volumes) needs the cluster's "
            "`durableVolumes`, or a volume on EFS needs `efs`."
        ),
        remedy=(
            "Set that key to `true`, and run `pulumi up`. For `durableVolumes`, then run `quorate cluster "
            "upgrade`."
        ),
    ),
)
