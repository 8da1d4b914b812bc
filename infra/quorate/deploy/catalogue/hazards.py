"""Findings about a deployment that can run, but probably not as the user meant."""

from quorate.deploy.catalogue.entry import Entry, Severity

ENTRIES = (
    Entry(
        "alias-in-use",
        Severity.HAZARD,
        meaning=(
            "A service of another stack has the same name on a shared network, so clients reach either one."
        ),
        remedy="Rename the service or its alias, or take it off that network.",
    ),
    Entry(
        "ambiguous-name",
        Severity.HAZARD,
        meaning=(
            "After an import or a copy, generated columns, materialized views or indexes may have other "
            "values than in the source. They change with the "
            "[search path](../apps/data.md#the-search-path), cannot be computed again, or use a function "
            "or a quoted query with a name that several schemas have."
        ),
        remedy=(
            "[Check those values in the copy](../apps/data.md#inspect-or-repair-a-load). Or give the "
            "source's function a `SET search_path`, and dump it again."
        ),
    ),
    Entry(
        "anonymous-volume",
        Severity.HAZARD,
        meaning=(
            "A service stores [data](deploy.md#data) in an anonymous volume, which every update or restart "
            "deletes."
        ),
        remedy=(
            "If it is not data, [mark the path](../clusters/storage.md#mark-mounts) as disposable. "
            "Otherwise, copy the data out, mount a named volume at exactly that path, and pass "
            "`--delete-volumes`. `cluster deploy` also needs that volume to be durable, or marked as pinned."
        ),
    ),
    Entry(
        "build-variable-changed",
        Severity.ADVICE,
        meaning="`--no-build` keeps images that were built before a variable was changed.",
        remedy="Deploy without `--no-build`.",
    ),
    Entry(
        "data-downgrade",
        Severity.HAZARD,
        meaning="A rollback would start an earlier image on data that a later one may have converted.",
        remedy="Deploy a fix, or check that the earlier image can read the data.",
    ),
    Entry(
        "data-in-container",
        Severity.HAZARD,
        meaning=(
            "A dropped mount has a directory of data, such as `media`, without a volume. Each release "
            "deletes its files."
        ),
        remedy=(
            "Mount a named volume there in `compose.quorate.yaml`. If it has no data, remove the mount with "
            "`volumes: !override [...]`."
        ),
    ),
    Entry(
        "database-change",
        Severity.HAZARD,
        meaning=(
            "The application would get [another database](../apps/databases.md#changes-that-need-consent)."
        ),
        remedy=(
            "To keep the present one, restore `x-quorate.database` and `POSTGRES_DB`. To switch, [move the "
            "data](../apps/data.md)."
        ),
    ),
    Entry(
        "database-exposed",
        Severity.HAZARD,
        meaning=(
            "A database on RDS has a password under 16 characters, and the tasks of other stacks can reach "
            "it."
        ),
        remedy="Set a longer `POSTGRES_PASSWORD`, for the database and its clients together.",
    ),
    Entry(
        "database-password",
        Severity.HAZARD,
        meaning=(
            "A service would keep the [old password](../apps/databases.md#passwords-and-permissions) of a "
            "database, or a rollback would restore an earlier one."
        ),
        remedy=(
            "Change the password in that service too, and deploy both together. If the earlier password has "
            "leaked, deploy the earlier commit with `--allow older-checkout` instead of rolling back."
        ),
    ),
    Entry(
        "database-password-short",
        Severity.HAZARD,
        meaning=(
            "A database on RDS has a password under 16 characters, and every task in the cluster can reach "
            "it. After the first release, this is a warning."
        ),
        remedy="Set a longer `POSTGRES_PASSWORD`, for the database and its clients together.",
    ),
    Entry(
        "debug-mode",
        Severity.HAZARD,
        meaning="`.env` turns on a public service's debug mode. After the first release, this is a warning.",
        remedy="Store the printed value. To keep the mode, write it as a literal under `environment`.",
    ),
    Entry(
        "diverged-checkout",
        Severity.ADVICE,
        meaning="The checkout [lacks the running commit](../apps/releases.md#older-checkouts).",
        remedy="Pull or merge that commit, and deploy again.",
    ),
    Entry(
        "empty-source",
        Severity.HAZARD,
        meaning="The source of an import or a copy has no tables, and the live database has rows.",
        remedy="Check the name of the database in the URL or the `pg_dump` command.",
    ),
    Entry(
        "env-file",
        Severity.HAZARD,
        meaning=(
            "The Docker CLI reads an [env file](../clusters/stacks.md#variables) differently from Docker "
            "Compose. In an `env_file`, it keeps quotes, comments, blanks and `$` as text."
        ),
        remedy=(
            "Rewrite the reported line. Or pass an `env_file` with `--env-file`, and list the name under "
            "`environment`."
        ),
    ),
    Entry(
        "equal-password",
        Severity.ADVICE,
        meaning=(
            "A variable has the value of a database's [old "
            "password](../apps/databases.md#passwords-and-permissions), but nothing else connects it with "
            "that database."
        ),
        remedy="If it is a login to that database, change it in the same release.",
    ),
    Entry(
        "failed-objects",
        Severity.HAZARD,
        meaning=(
            "An import or a copy has loaded all rows, but an index, a view or a similar object has failed."
        ),
        remedy=(
            "Read PostgreSQL's error, and [repair the copy](../apps/data.md#inspect-or-repair-a-load) if "
            "the application needs the object."
        ),
    ),
    Entry(
        "file-ignored",
        Severity.HAZARD,
        meaning=(
            "A file that `COMPOSE_FILE` names, or that is nearly named like an environment's file, is not "
            "read. Or a line of an env file ends in a carriage return alone, so the next line is not read."
        ),
        remedy="Correct the file's name, or list it under `x-quorate.files`. Save env files with line feeds.",
    ),
    Entry(
        "files-on-efs",
        Severity.HAZARD,
        meaning=(
            "A volume would start without its [files on EFS](../apps/databases.md#move-a-volume-off-efs)."
        ),
        remedy=(
            "Keep the volume's name, set `x-quorate: {storage: efs}` on it, and remove it from any "
            "`quorate.volumes` label. To keep another file system than the cluster's, name it in "
            "`driver_opts`."
        ),
    ),
    Entry(
        "host-network",
        Severity.HAZARD,
        meaning=(
            "The constraints of a service on the host network allow a manager, even one that is drained or "
            "not schedulable now. A task there can use the manager's IAM role, which reads the swarm's "
            "backups, and so every secret."
        ),
        remedy="Use an overlay network, or add the constraint `node.role == worker`.",
    ),
    Entry(
        "host-removed",
        Severity.ADVICE,
        meaning="A release or rollback stops serving a host, whose visitors then get 404.",
        remedy="To keep it, list it in `quorate.host` or `quorate.redirect`.",
    ),
    Entry(
        "hostname-shared",
        Severity.HAZARD,
        meaning=(
            "A routed service has a `hostname` that [other stacks can resolve](../apps/domains.md#limits), "
            "so their requests can reach it."
        ),
        remedy=(
            "Unless its data depends on that name, replace `hostname` with a network alias. If the service "
            "belongs to another stack, deploy that stack first."
        ),
    ),
    Entry(
        "ignored-setting",
        Severity.HAZARD,
        meaning=(
            "A setting that changes how a service is built or run has no effect. For example, Swarm ignores "
            "`privileged`, and a scheduled job ignores `restart_policy`. A database on RDS ignores [settings "
            "of its container](../apps/databases.md#settings-of-the-container)."
        ),
        remedy="Remove the setting, or use the replacement that the message names.",
    ),
    Entry(
        "image-digest-kept",
        Severity.HAZARD,
        meaning=(
            "An image's tag cannot be looked up, or compared with the image of the running tasks. A service "
            "with the same tag would keep its present version. A rollback reports this if its revision has "
            "[no digest](deploy.md#revisions)."
        ),
        remedy=(
            "Deploy again when the lookup works, or name a digest. With `cluster deploy`, a private registry "
            "other than the cluster's ECR needs `--with-registry-auth`."
        ),
    ),
    Entry(
        "image-has-dotenv",
        Severity.HAZARD,
        meaning="A [build](../apps/releases.md#builds) copies `.env` into the image.",
        remedy="Add it to `.dockerignore`, and pass its variables with `env_file` or `environment`. "
        "To publish it, add the line `!.env` there.",
    ),
    Entry(
        "image-lacks-files",
        Severity.HAZARD,
        meaning="The [built image](../apps/releases.md#image-checks) lacks files of a dropped mount.",
        remedy=(
            "Check `COPY` and `.dockerignore`. If the files are not needed, remove the mount with `volumes: "
            "!override [...]`."
        ),
    ),
    Entry(
        "image-missing",
        Severity.HAZARD,
        meaning=(
            "The registry reports that an image does not exist. A service with the same tag keeps its digest "
            "and tasks."
        ),
        remedy="Push the image, or correct its name.",
    ),
    Entry(
        "image-overrides-variables",
        Severity.HAZARD,
        meaning=(
            "Variables are stored, but the built image contains the local `.env`. The application may read "
            "those values instead."
        ),
        remedy="Add `.env` to `.dockerignore`.",
    ),
    Entry(
        "inherited-access",
        Severity.HAZARD,
        meaning=(
            "An environment [inherits](../apps/variables.md#roles-and-secrets-of-an-environment) an outside "
            "server, an IAM role, a secret's AWS source or an external secret from the main environment."
        ),
        remedy=(
            "Give the environment its own value. To share one, repeat the setting in the environment's own "
            "file, or list the variable there under `x-quorate.shares`."
        ),
    ),
    Entry(
        "invalid-label",
        Severity.HAZARD,
        meaning="A `quorate.*` label is invalid or misplaced.",
        remedy="Correct the label, and put it under `deploy.labels`.",
    ),
    Entry(
        "job-duplicated",
        Severity.WARNING,
        meaning=(
            "A Swarm bug would run jobs more than once, because the leader's engine was elected a second "
            "time without a restart."
        ),
        remedy="First run `quorate cluster replace` for the leader.",
    ),
    Entry(
        "job-evicts",
        Severity.WARNING,
        meaning=(
            "Because of a Swarm bug, earlier runs of a [job](deploy.md#jobs-and-one-shot-services) hold "
            "reservations that can evict running tasks. The job is not recreated, because its image cannot "
            "be looked up."
        ),
        remedy="Run `quorate cluster deploy` with `--with-registry-auth`.",
    ),
    Entry(
        "laptop-address",
        Severity.HAZARD,
        meaning=(
            "A variable or build argument gives [localhost as the address of the site or another "
            "service](../apps/variables.md#values-from-your-laptop). Only a first release with a value "
            "from `.env` is refused."
        ),
        remedy=(
            "Store the printed address with `quorate variables set`. Replace a literal in "
            "`compose.quorate.yaml`, and in each environment's own file."
        ),
    ),
    Entry(
        "local-bind",
        Severity.WARNING,
        meaning=(
            "A bind source such as `./conf` names a path on your machine, but tasks look for it on their "
            "nodes."
        ),
        remedy="Use a named volume for data. Put other files in the image or in a config.",
    ),
    Entry(
        "local-data",
        Severity.HAZARD,
        meaning=(
            "A service stores data on one disk, which is lost if the instance fails, and its file does not "
            "say so. Or the mount is marked as pinned, but the service can start on another node. "
            "`quorate deploy` reports `storage-undecided` or `no-backup` instead."
        ),
        remedy=(
            "Use a [durable volume](../clusters/storage.md#durable-volumes), or [mark the "
            "mount](../clusters/storage.md#mark-mounts) as pinned, replicated or disposable."
        ),
    ),
    Entry(
        "login-partial",
        Severity.HAZARD,
        meaning="A path is public, although it is below an address that requires a login.",
        remedy="Give its service the same `quorate.auth`, or `quorate.auth: none` to leave it public.",
    ),
    Entry(
        "login-removed",
        Severity.HAZARD,
        meaning=(
            "A release would make a site public that [required a "
            "login](../apps/domains.md#require-a-login), even before `remove`. A rollback keeps the present "
            "login and password, unless it has this consent."
        ),
        remedy="Restore `quorate.auth`. To open the site, give consent once.",
    ),
    Entry(
        "login-unenforced",
        Severity.HAZARD,
        meaning="A stack file has `quorate.auth`, but only `quorate deploy` sets up that login.",
        remedy="Deploy with `quorate deploy`. Or remove the label, and require a login in your own proxy.",
    ),
    Entry(
        "login-value",
        Severity.ADVICE,
        meaning="The variable of `quorate.auth` looks like a hash, has outer spaces or names a second user.",
        remedy="Store one `user:password` in plain text. Visitors must type exactly that text.",
    ),
    Entry(
        "migration-withheld",
        Severity.ADVICE,
        meaning="`--no-build` does not run the migration of a release that failed or was rolled back.",
        remedy="To run it, deploy without `--no-build`.",
    ),
    Entry(
        "misspelled-key",
        Severity.HAZARD,
        meaning="`x-quorate` or a label's prefix is misspelled or misplaced, and has no effect.",
        remedy="Correct or move the key as the message suggests.",
    ),
    Entry(
        "mode-deferred",
        Severity.ADVICE,
        meaning=(
            "A running service lacks the quoted mode or the tmpfs mode of its file. Nothing else has "
            "changed, so its tasks are not restarted."
        ),
        remedy="To apply it now, change a setting that replaces the tasks, such as an environment variable.",
    ),
    Entry(
        "network-immutable",
        Severity.HAZARD,
        meaning="A network's settings have changed, but an existing network keeps its own.",
        remedy="Rename the network to change them.",
    ),
    Entry(
        "no-backup",
        Severity.ADVICE,
        meaning=(
            "A pinned volume has no backup, and is lost with its node. Or a volume is on EFS without "
            "`efsBackups`."
        ),
        remedy=(
            "Give a pinned volume other [storage](../apps/compose.md#storage), or mark it as disposable. For "
            "EFS, set the cluster's `efsBackups: true`, and run `quorate up`."
        ),
    ),
    Entry(
        "not-pinned",
        Severity.WARNING,
        meaning="A service can start on another node, without its local data.",
        remedy=(
            "Remove the reported reason why it cannot be "
            "[pinned](../clusters/storage.md#pin-services-to-their-data), or use other storage."
        ),
    ),
    Entry(
        "older-checkout",
        Severity.HAZARD,
        meaning="The checkout is an [ancestor of the running commit](../apps/releases.md#older-checkouts).",
        remedy="Deploy that commit or a later one. To go back, run `quorate rollback`.",
    ),
    Entry(
        "only-task-stopped",
        Severity.WARNING,
        meaning="An update or restart stops all tasks of a service before the new ones start.",
        remedy=(
            "Set `update_config.order` to `start-first`, or to `stop-first` to accept the interruption. A "
            "volume or host port that allows only one task needs `stop-first`. With several tasks, lower "
            "`update_config.parallelism`. A restart gives the warning even if the file sets `stop-first`."
        ),
    ),
    Entry(
        "pin-start-first",
        Severity.HAZARD,
        meaning="A service with local data updates start-first, so two tasks would write to it at once.",
        remedy="Unless that is safe, set `update_config.order: stop-first`.",
    ),
    Entry(
        "port-address-ignored",
        Severity.HAZARD,
        meaning=(
            "Swarm ignores a port's address, such as `127.0.0.1`, and publishes the port on all addresses."
        ),
        remedy="Remove the port. Other services need none, and you can use `quorate cluster forward`.",
    ),
    Entry(
        "privileges-deferred",
        Severity.WARNING,
        meaning=(
            "A running service lacks the `no-new-privileges` of its file. Nothing else has changed, so its "
            "tasks are not restarted."
        ),
        remedy="To apply it now, change a setting that replaces the tasks, such as an environment variable.",
    ),
    Entry(
        "public-copy",
        Severity.HAZARD,
        meaning=(
            "A [copy or an import](../apps/data.md#copy-production-to-staging) would put data that may be "
            "production's into an environment that has a route without a login, or a published port."
        ),
        remedy="Deploy the environment with a login and without published ports first.",
    ),
    Entry(
        "release-changed",
        Severity.HAZARD,
        meaning="Another release was made, or stored variables were changed, after the command had started.",
        remedy="Check that your source includes that change, and deploy again.",
    ),
    Entry(
        "restart-ignored",
        Severity.HAZARD,
        meaning='Swarm ignores `restart: "no"`, and runs the service again after it exits.',
        remedy="Set `deploy.restart_policy.condition: none`.",
    ),
    Entry(
        "revision-not-converged",
        Severity.WARNING,
        meaning="The rollback's target was not seen to converge, and may be a mix of two releases.",
        remedy=(
            "Choose a revision that `quorate history` lists as good, or that `cluster deploy --revisions` "
            "lists as converged."
        ),
    ),
    Entry(
        "role-overridden",
        Severity.HAZARD,
        meaning="A service sets a variable that AWS SDKs prefer to its [role](../clusters/service-roles.md).",
        remedy="Remove the variable.",
    ),
    Entry(
        "row-security",
        Severity.HAZARD,
        meaning=(
            "A loaded table has lost its row security, or has a new owner, who is exempt from its policies."
        ),
        remedy=(
            "Create the source's owner and import again, or [repair the "
            "copy](../apps/data.md#inspect-or-repair-a-load) with `ALTER TABLE`."
        ),
    ),
    Entry(
        "sample-secret",
        Severity.HAZARD,
        meaning=(
            "A secret is [a placeholder, or is in the "
            "repository](../apps/variables.md#values-from-your-laptop). Only a first release is refused."
        ),
        remedy=(
            "Replace it before the first release. Plan a later replacement: a new key can make stored data "
            "unreadable, and a database container ignores a new password."
        ),
    ),
    Entry(
        "schedule-step",
        Severity.HAZARD,
        meaning="A cron step exceeds its field, as `*/90` does for minutes.",
        remedy="List the times, or use a step in the next larger field.",
    ),
    Entry(
        "schedule-zone",
        Severity.HAZARD,
        meaning="A time zone such as `localtime` may differ between your machine and the leader.",
        remedy="Use a name such as `Europe/Berlin` or `UTC`.",
    ),
    Entry(
        "secret-in-web-root",
        Severity.HAZARD,
        meaning=(
            "An `env_file` or a secret's file would be in a web server's document root, through a mounted "
            "directory or the built image. Visitors could download it."
        ),
        remedy="Move the file out of the mounted directory. For an image, add it to `.dockerignore`.",
    ),
    Entry(
        "secret-label",
        Severity.HAZARD,
        meaning=(
            "A secret or config has an unknown label, such as a mistyped `quorate.source`. It has no effect "
            "on the content."
        ),
        remedy="To fill a secret from AWS, write `labels: {quorate.source: SOURCE}`.",
    ),
    Entry(
        "setting-reverted",
        Severity.ADVICE,
        meaning=(
            "The release replaces a setting that was [changed outside a "
            "release](../apps/releases.md#manual-changes)."
        ),
        remedy="To keep the setting, put it in the Compose files.",
    ),
    Entry(
        "similar-environment",
        Severity.HAZARD,
        meaning="`--env` would create an environment whose name is close to an existing one.",
        remedy="Check its spelling.",
    ),
    Entry(
        "similar-volume",
        Severity.ADVICE,
        meaning="A service gets a new volume, and its image has used one that is no longer mounted.",
        remedy="If the service needs the old data, give the new volume the old one's `name`.",
    ),
    Entry(
        "stack-adopted",
        Severity.HAZARD,
        meaning="`quorate deploy` would replace the services of a stack that another command has deployed.",
        remedy="To keep that stack, choose another `x-quorate.stack`.",
    ),
    Entry(
        "stack-inherited",
        Severity.HAZARD,
        meaning="Another project has removed a stack of this name, and its volumes may still exist.",
        remedy="Choose another `x-quorate.stack`, or delete those volumes.",
    ),
    Entry(
        "stale-upstream",
        Severity.ADVICE,
        meaning=(
            "nginx resolves a service's name only once, and that name has no virtual IP. Requests fail when "
            "the service's tasks are replaced."
        ),
        remedy="Let nginx [resolve the name again](../apps/domains.md#behind-nginx).",
    ),
    Entry(
        "status-change",
        Severity.HAZARD,
        meaning=(
            "A URL answered with a status below 400 before the release, and now answers with 4xx or a "
            "[broken redirect](../apps/domains.md#redirects). This is checked after the new tasks have "
            "started."
        ),
        remedy="Unless the new response is intended, look for its cause in `quorate logs SERVICE`.",
    ),
    Entry(
        "storage-undecided",
        Severity.HAZARD,
        meaning=(
            "A volume would be on one node's disk, and `compose.quorate.yaml` does not say so. A node that "
            "lacks an external volume creates it empty."
        ),
        remedy=(
            "Choose its [storage](../apps/compose.md#storage). To accept one disk, set `x-quorate: {storage: "
            "pinned}` on the volume."
        ),
    ),
    Entry(
        "subnet-overlaps-bridge",
        Severity.HAZARD,
        meaning=(
            "The subnet of a new [network](../clusters/networking.md#overlay-networks) overlaps "
            "`172.17.0.0/16` or `172.18.0.0/16`, which each node uses for Docker's bridges. Its tasks can "
            "lose their outbound connections and published ports."
        ),
        remedy="Remove the subnet, or choose one inside the cluster's `overlayCidr`.",
    ),
    Entry(
        "subpath-ignored",
        Severity.HAZARD,
        meaning="An older Docker CLI or engine drops `subpath`, so the service gets the whole volume.",
        remedy="Upgrade the one that the message names. Nodes need Docker Engine 26 or later.",
    ),
    Entry(
        "value-retyped",
        Severity.HAZARD,
        meaning=(
            "YAML reads an [unquoted variable, label or mode](../clusters/stacks.md#unquoted-values) as "
            "another value than its text shows, such as 24.1 for `24.10`. A value that already runs only "
            "gets a warning, as does a build argument of a running service."
        ),
        remedy=(
            "Quote a new value, and start a mode with a zero. For a running value, quote the one that Docker "
            "has made of it, because a database may have stored that as its password."
        ),
    ),
    Entry(
        "variable-hidden",
        Severity.HAZARD,
        meaning="A literal in `environment` or `build.args` differs from the stored variable of that name. "
        "Only a hidden secret is refused.",
        remedy="Write `${NAME}` to use the variable. To keep the literal, write `${OWN_NAME:-VALUE}`.",
    ),
    Entry(
        "variable-misread",
        Severity.HAZARD,
        meaning=(
            "The Docker CLI cannot interpolate a [variable](../clusters/stacks.md#variables), or gives it "
            "another value than Docker Compose would."
        ),
        remedy="Rewrite the setting as the message suggests, such as `${NAME}` for `$NAME`.",
    ),
    Entry(
        "variable-not-stored",
        Severity.HAZARD,
        meaning=(
            "The files use a name that `.env` has and the store lacks. Or `COMPOSE_PROFILES` is no longer "
            "set, so its services would be removed."
        ),
        remedy=(
            "Run `quorate variables set NAME`, or `quorate variables unset NAME` to release without it. List "
            "profiles under `x-quorate.profiles`."
        ),
    ),
    Entry(
        "variable-shadowed",
        Severity.HAZARD,
        meaning=(
            "Another env file gives a stored name a different value, or the `.env` of an included file "
            "supplies a name."
        ),
        remedy=(
            "List the name in the service's `environment`, which takes precedence. Store the names of an "
            "included file with `quorate variables import FILE`."
        ),
    ),
    Entry(
        "variable-unread",
        Severity.HAZARD,
        meaning=(
            "Docker Compose would see a [variable](../clusters/stacks.md#variables) that `cluster deploy` "
            "does not, such as one in `.env`."
        ),
        remedy=(
            "Pass `--env-file`, or export it. Rename a variable that selects an engine, such as "
            "`DOCKER_HOST`."
        ),
    ),
    Entry(
        "variable-unset",
        Severity.HAZARD,
        meaning=(
            "The files use a [variable](../clusters/stacks.md#variables) that is not set, or a literal `$` "
            "is read as the start of one. A name without a value under `environment` counts only if the "
            "running service has a value for it."
        ),
        remedy="Set it. Write `${NAME:-}` if it may be empty, and `$$` for a dollar sign in YAML.",
    ),
    Entry(
        "variables-shared",
        Severity.HAZARD,
        meaning=(
            "The main environment has stored variables, and this one would use `.env`, which may have the "
            "same values."
        ),
        remedy="Run `quorate variables import FILE --env NAME`.",
    ),
    Entry(
        "volume-hides-files",
        Severity.HAZARD,
        meaning="The release changes files of its image that a volume hides.",
        remedy=(
            "Copy the files into each image that needs them, and list the path in `x-quorate.drop_mounts`. "
            "If they are local data, add them to `.dockerignore`."
        ),
    ),
    Entry(
        "volume-in-use",
        Severity.HAZARD,
        meaning="The stack would start writing to another stack's volume.",
        remedy="Give the volume another `name`, or a remote volume another `driver_opts.device`.",
    ),
    Entry(
        "volume-replaced",
        Severity.HAZARD,
        meaning=(
            "A service would stop mounting its data, or mount [another volume in its "
            "place](../apps/data.md#the-data-record). The data stays where it is."
        ),
        remedy="Restore the mount and its storage, or give the new volume the old `name`.",
    ),
    Entry(
        "volume-shadowed",
        Severity.WARNING,
        meaning="A node has a local volume with a durable volume's name, and so rejects the service's tasks.",
        remedy="Remove it with `docker volume rm` on that node, unless it has data that you need.",
    ),
    Entry(
        "volume-split",
        Severity.HAZARD,
        meaning=(
            "Several services mount one local volume, but can run on different nodes. Each node has its own "
            "copy."
        ),
        remedy="Constrain them to one node, or use shared storage. With `pinVolumes`, jobs follow the data.",
    ),
    Entry(
        "volumes-unchecked",
        Severity.HAZARD,
        meaning=(
            "A node does not respond, so it is unknown whether stopping its task would [delete "
            "data](deploy.md#data)."
        ),
        remedy="Deploy again when the node responds.",
    ),
)
