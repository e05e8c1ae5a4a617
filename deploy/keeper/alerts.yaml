# Alert rules for Prometheus. Scrape all processes of one keeper as one job whose name contains "keeper".
# The rules suit a keeper with a directory and one on several machines. Each kind lacks the metrics of the other.
groups:
  - name: lattice-keeper
    rules:
      - alert: KeeperProcessDown
        expr: up{job=~".*keeper.*"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer. Check that it runs."

      - alert: KeeperDiskFull
        expr: lattice_keeper_free_bytes < 64 * 1024 * 1024
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} is full or gone. Make room."

      # Each process reports the damaged teams of all.
      - alert: KeeperTeamDamaged
        expr: max by (job) (lattice_keeper_damaged_teams) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} teams lack data. The log names them. Restore it, or ask their members to come online."

      - alert: KeeperTeamsFailToOpen
        expr: sum by (job) (increase(lattice_keeper_failed_openings_total[15m])) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: Teams keep failing to open. The log says why.

      - alert: KeeperPushesFail
        # A single device can make its own pushes fail, so this fires only if none succeeds.
        expr: >-
          sum by (job) (increase(lattice_keeper_pushes_total{outcome="refused"}[1h]))
          + sum by (job) (increase(lattice_keeper_push_retries_total[1h])) > 10
          and sum by (job) (increase(lattice_keeper_pushes_total{outcome="sent"}[1h])) == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: No push service has taken a notice for an hour. The log says why. Check --push-contact, and that outgoing HTTPS is allowed.

      - alert: KeeperOverloaded
        expr: lattice_keeper_overloaded == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is overloaded. Its /health says what is short."

  - name: lattice-keeper-directory
    rules:
      # The metric is 0 from a start until the first backup.
      - alert: KeeperBackupOld
        expr: time() - max_over_time(lattice_keeper_backup_timestamp_seconds[2h]) > 2 * 3600
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no recent backup. Start it with --backup, or read its log."

      - alert: KeeperBackupStalled
        expr: lattice_keeper_backup_stalled == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The backup's disk of {{ $labels.instance }} hangs or is gone. Check that disk and its mount."

  - name: lattice-keeper-fleet
    rules:
      - alert: KeeperOutage
        expr: sum by (job) (lattice_keeper_outage) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} processes cannot reach the database, the bucket, another process or their own files. Their /health says which."

      - alert: KeeperEngineErrors
        expr: >
          sum by (job, engine) (rate(lattice_keeper_engine_errors_total[10m]))
          / sum by (job, engine) (rate(lattice_keeper_engine_requests_total[10m])) > 0.01
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to the {{ $labels.engine }} fail. The log says why."

      # A file that cannot be stored is tried only once an hour in the end, which is too rare for the rule above. A request
      # to the bucket counts as failed only after its retries.
      - alert: KeeperBucketKeepsFailing
        expr: sum by (job) (increase(lattice_keeper_engine_errors_total{engine="bucket"}[75m])) > 0
        for: 3h
        labels: { severity: warning }
        annotations:
          summary: Some requests to the bucket have failed in each of the last hours, so files may be stuck. The log says why.

      # A snapshot takes seconds, so a sound fleet has none due at some time in each hour. One that has failed is tried
      # again within two hours.
      - alert: KeeperSnapshotBacklog
        expr: max by (job) (min_over_time(lattice_keeper_due_snapshots[1h])) > 0
        for: 2h
        labels: { severity: warning }
        annotations:
          summary: Snapshots are overdue, so the database grows and keeps erased data. The log says why they fail. If none fails, add a process.

      - alert: KeeperDatabaseWentBack
        expr: time() - max by (job) (lattice_keeper_restored_timestamp_seconds > 0) < 3600
        labels: { severity: warning }
        annotations:
          summary: The database has lost writes, and members send those that they have. Unless you have restored it, give it a synchronous standby.
