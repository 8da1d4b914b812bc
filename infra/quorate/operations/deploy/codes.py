"""The code and level of every finding. Users script against the codes, so never rename one.

docs/reference/deploy.md describes each of them.
"""

NOTES = frozenset(
    {
        "check-skipped",
        "database-password-short",
        "former-migration",
        "ignored-key",
        "image-has-dotenv",
        "image-not-built",
        "image-unchecked",
        "job-recreated",
        "job-reservations",
        "network-nearly-full",
        "not-routed",
        "other",
        "stops-first",
        "outbound-blocked",
        "variables-local",
        "variables-unused",
        "volume-deleted",
        "volume-keeps-settings",
        "volume-keeps-snapshots",
    }
)
"""These change nothing."""

LATEST_RULES = 2
"""The value of `x-quorate.rules` that `init` writes. An application without the key has rules 1."""

RULES_2_HAZARDS = frozenset(
    {
        "data-in-container",
        "file-ignored",
        "files-on-efs",
        "image-lacks-files",
        "image-overrides-variables",
        "misspelled-key",
        "similar-environment",
        "hostname-shared",
        "release-changed",
        "stack-inherited",
        "status-change",
        "variable-not-stored",
        "variable-shadowed",
        "variables-shared",
        "volume-hides-files",
    }
)
"""Version 0.4.0 did not have these, so they are only warnings unless the application sets `rules: 2`."""

WARNINGS = frozenset(
    {
        "laptop-address",
        "no-backup",
        "sample-secret",
        "stale-upstream",
    }
)
"""These hazards are never refused, because earlier versions released them under the same rules."""

HAZARDS = frozenset(
    {
        *RULES_2_HAZARDS,
        *WARNINGS,
        "alias-in-use",
        "anonymous-volume",
        "data-downgrade",
        "database-change",
        "database-exposed",
        "database-password",
        "env-file",
        "ignored-setting",
        "image-digest-kept",
        "image-missing",
        "invalid-label",
        "job-duplicated",
        "job-evicts",
        "leader-outdated",
        "local-bind",
        "local-data",
        "network-immutable",
        "not-pinned",
        "only-task-stopped",
        "pin-start-first",
        "port-address-ignored",
        "readiness-unchecked",
        "restart-ignored",
        "revision-not-converged",
        "role-overridden",
        "schedule-step",
        "schedule-zone",
        "secret-label",
        "stack-adopted",
        "storage-undecided",
        "subpath-ignored",
        "variable-misread",
        "variable-unread",
        "variable-unset",
        "volume-in-use",
        "volume-replaced",
        "volume-shadowed",
        "volume-split",
        "volumes-unchecked",
    }
)
"""These can run, but probably not as the user meant."""

FORCEABLE_PROBLEMS = frozenset(
    {
        "capacity",
        "constraint",
        "managers-not-schedulable",
        "missing-label",
        "missing-resource",
        "network-full",
        "node-size",
        "nodes-unavailable",
        "pin-ambiguous",
        "pin-conflict",
        "pin-instance-gone",
        "pin-node-unavailable",
        "pin-split",
        "platform",
        "pool-limit",
        "role-nodes-outdated",
        "start-first",
        "subnet-in-use",
        "unusable-mount",
        "volume-plugin",
        "volume-zone-empty",
    }
)
"""These cannot run on the present nodes and networks. `--force` overrides them."""

PROBLEMS = FORCEABLE_PROBLEMS | {
    "content-changed",
    "database-in-use",
    "database-missing",
    "database-switch",
    "database-unsupported",
    "ecr-disabled",
    "host-in-use",
    "host-not-covered",
    "ingress-conflict",
    "invalid-file",
    "invalid-name",
    "invalid-network",
    "invalid-route",
    "invalid-schedule",
    "invalid-service",
    "invalid-size",
    "invalid-sysctl",
    "job-running",
    "migration-restarts",
    "migration-scheduled",
    "missing-config",
    "missing-network",
    "missing-secret",
    "mode-changed",
    "name-in-use",
    "no-image",
    "no-listener",
    "not-a-migration",
    "port-in-use",
    "reserved-port",
    "role-host-network",
    "role-unknown",
    "role-variables",
    "schedule-unsupported",
    "secret-without-source",
    "stack-owned",
    "storage-changed",
    "unsupported-key",
    "variable-missing",
    "volume-autoscaled",
    "volume-busy",
    "volume-bypassed",
    "volume-driver-missing",
    "volume-global",
    "volume-local",
    "volume-name",
    "volume-options",
    "volume-repeated",
    "volume-replicas",
    "volume-retired",
    "volume-shared",
    "volume-shrink",
    "volume-start-first",
    "volume-zone",
    "volumes-disabled",
}
"""These cannot run, or would delete data."""
