# Prometheus alert rules that match the CloudWatch alarms. Scrape every manager at least every 30 seconds.
groups:
  - name: quorate
    interval: 15s
    rules:
      - alert: QuorateNoLeader
        expr: max by (cluster) (quorate_leader_present) < 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The swarm has no working leader. First run `quorate cluster status`.
          runbook: quorate docs troubleshooting quorum-is-lost
      # With several clusters, repeat this rule with {cluster="NAME"} for each.
      - alert: QuorateNoMetrics
        expr: absent(quorate_leader_present)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No manager publishes metrics. First run `quorate cluster status`.
          runbook: quorate docs troubleshooting quorum-is-lost
      - alert: QuorateNoAwsAccess
        expr: max by (cluster) (quorate_aws_access) < 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The leader cannot use the AWS APIs. First run `quorate cluster status`.
          runbook: quorate docs troubleshooting the-leader-has-no-aws-access
      # Remove this rule if you run fewer than three managers.
      - alert: QuorateQuorumAtRisk
        expr: max by (cluster) (quorate_quorum_margin) < 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: One more manager failure would lose the quorum. First run `quorate cluster status`.
          runbook: quorate docs troubleshooting managers-are-missing
      - alert: QuorateSurvivalGoal
        expr: max by (cluster) (quorate_survival_goal_met) < 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The reachable managers do not meet the survival goal. First run `quorate cluster status`.
          runbook: quorate docs troubleshooting managers-are-missing
      - alert: QuorateUnresponsiveWorkers
        expr: min by (cluster) (quorate_unresponsive_workers) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Workers are unresponsive and have not been replaced. First run `quorate cluster status`.
          runbook: quorate docs troubleshooting an-unresponsive-node-is-not-replaced
      - alert: QuorateServicesBelowCount
        expr: min by (cluster) (quorate_services_below_count) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Services run fewer tasks than desired. First run `quorate cluster status`.
          runbook: quorate docs troubleshooting a-service-is-below-its-count
      - alert: QuorateCrashLoop
        expr: max by (cluster) (max_over_time(quorate_crash_looping_services[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: A service's tasks keep exiting and restarting. First run `quorate cluster status`.
          runbook: quorate docs troubleshooting a-service-is-crash-looping
      - alert: QuorateJobFailed
        expr: max by (cluster) (max_over_time(quorate_failed_jobs[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: A scheduled job has failed, has missed a run or cannot start. First run `quorate cluster status`.
          runbook: quorate docs troubleshooting a-scheduled-job-has-failed
      - alert: QuorateFailedLaunches
        expr: min by (cluster) (quorate_failed_launches) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A slot or pool cannot launch instances. First run `quorate cluster status`.
          runbook: quorate docs troubleshooting a-zone-has-no-capacity
      - alert: QuorateBackupFailing
        expr: min by (cluster) (quorate_backup_failing) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Backups keep failing. First run `quorate cluster backup`.
          runbook: quorate docs backup failures
      # Replace 3600 with your backup interval in seconds.
      - alert: QuorateBackupOverdue
        expr: min by (cluster) (quorate_backup_age_seconds) > 2 * 3600 + 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Two scheduled backups are missing. First run `quorate cluster backup`.
          runbook: quorate docs backup failures
      - alert: QuorateManagerDisk
        expr: min by (cluster) (quorate_manager_disk_percent) > 85
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A manager's disk is nearly full. First run `quorate cluster status`.
          runbook: quorate docs troubleshooting a-manager-disk-is-nearly-full
      - alert: QuorateWorkerDisk
        expr: min by (cluster) (quorate_worker_disk_percent) > 85
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A worker's disk is nearly full. First run `quorate cluster status`.
          runbook: quorate docs troubleshooting a-worker-disk-is-nearly-full
      - alert: QuorateManagerMemory
        expr: min by (cluster) (quorate_manager_memory_percent) > 90
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A manager is running out of memory. First run `quorate cluster status`.
          runbook: quorate docs troubleshooting a-manager-is-low-on-memory
      - alert: QuorateVolumeWaiting
        expr: min by (cluster) (quorate_tasks_waiting_for_volume) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: A task is waiting for its durable volume. First run `quorate cluster status`.
          runbook: quorate docs troubleshooting a-task-is-waiting-for-its-volume
      - alert: QuorateSnapshotOverdue
        expr: min by (cluster) (quorate_overdue_snapshots) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A durable volume's scheduled snapshot is overdue or cannot start. First run `quorate cluster status`.
          runbook: quorate docs troubleshooting a-snapshot-is-overdue
      - alert: QuorateVolumeDisk
        expr: min by (cluster) (quorate_volume_disk_percent) > 85
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A durable volume is nearly full. First run `quorate cluster status`.
          runbook: quorate docs troubleshooting a-volume-is-nearly-full
      - alert: QuorateVolumeDamaged
        expr: min by (cluster) (quorate_damaged_volumes) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: A durable volume's file system is damaged or read-only. First run `quorate cluster status`.
          runbook: quorate docs troubleshooting a-file-system-is-damaged
      - alert: QuorateOldImage
        expr: min by (cluster) (quorate_image_age_days) > 45
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A node lacks recent security updates. First run `quorate cluster status`.
          runbook: quorate docs upgrades patch-the-nodes
