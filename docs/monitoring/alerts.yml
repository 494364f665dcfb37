# Prometheus' rules for Mainstay. Scrape /metrics of every node, as one job for each cluster whose name
# begins with "mainstay": ../monitor.md has the configuration. alerts-test.yml tests these rules.
groups:
  - name: mainstay
    rules:
      - alert: MainstayNodeDown
        expr: up{job=~"mainstay.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "The others go on as long as they are a majority. Its journal says why it ended."
      - alert: MainstayAllNodesDown
        expr: max by (job) (up{job=~"mainstay.*"}) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No node of {{ $labels.job }} answers"
          description: "Start the nodes. If they run, Prometheus cannot scrape them: its page of targets says why."
      - alert: MainstayNotMonitored
        expr: absent(up{job=~"mainstay.*"}) or (max by (job) (up{job=~"mainstay.*"}) == 1 unless on (job) mainstay_has_leader)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus has no metrics of Mainstay, so no other alert can fire"
          description: "No job whose name begins with mainstay has targets, or its targets are no Mainstay nodes."
      - alert: MainstayNoLeader
        expr: max by (job) (mainstay_has_leader) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has no leader: nothing can be written"
          description: "Start the nodes that are down. If their data are lost for good: mainstay recover."
      - alert: MainstayDiskNearlyFull
        expr: mainstay_disk_nearly_full == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses writes that need space"
          description: "Less than disk.reserve is free on the disk of its data directory."
      - alert: MainstayArchiveFailing
        expr: max by (job) (mainstay_archive_failing) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The archive of {{ $labels.job }} is failing"
          description: "Writes go on, but recent commits may not be restorable. The column detail of ha.health says why."
      - alert: MainstaySubscriptionFailing
        expr: max by (job) (mainstay_subscriptions_failing) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A subscription of {{ $labels.job }} is failing"
          description: "Its publisher keeps all changes meanwhile, and may fill its disk. The column error of ha.subscriptions says why."
      - alert: MainstayJobFailing
        expr: mainstay_jobs_failing > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A background job on {{ $labels.instance }} is failing"
          description: "The other jobs go on. The column error of ha.jobs says why."
      - alert: MainstayBehind
        expr: mainstay_staleness_seconds > 30
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} serves data that may be {{ $value | humanizeDuration }} old"
      - alert: MainstayMemberSilent
        expr: mainstay_member_silent_seconds > 60 and on (instance) mainstay_leader == 1
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} has not answered its leader for {{ $value | humanizeDuration }}"
      - alert: MainstayMemberUnreliable
        expr: max by (job, member) (mainstay_member_unreliable) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} answers, but a majority cannot rely on it"
          description: "It is far slower than the others, or new connections fail. The column detail of ha.health says more."
      - alert: MainstayMemberProblem
        expr: max by (job) (mainstay_member_problems) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A member of {{ $labels.job }} needs attention"
          description: "The column detail of ha.health names the member and its problem."
      - alert: MainstayCopyBehind
        expr: max by (job, copy) (mainstay_copy_lag_seconds) > 30
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The standby or replica at {{ $labels.copy }} is silent or behind, by at least {{ $value | humanizeDuration }}"
          description: "It may lack the commits of that time. Start it, or make the cluster forget it. The column detail of ha.health says more."
      - alert: MainstayElections
        expr: sum by (job) (increase(mainstay_elections_won_total[15m])) > 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} changes its leader again and again"
          description: "Slow disks, an overloaded machine, or a network that loses packets; see ha.election_timeout."
      - alert: MainstayClockSkew
        expr: abs(mainstay_clock_skew_seconds) > 0.5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} is off by {{ $value | humanizeDuration }}"
          description: "Commit times follow the majority, but now() is wrong on this node. Check NTP."
      - alert: MainstayCommitTimeAhead
        expr: max by (job) (mainstay_commit_time_ahead_seconds) > 0.5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The commit times of {{ $labels.job }} are {{ $value | humanizeDuration }} ahead of its clock"
          description: "Until the clock has caught up, AS OF and restores may need an LSN or a restore point for new commits."
      - alert: MainstaySlowDisk
        expr: mainstay_log_sync_seconds{stat="p99"} > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} needs {{ $value | humanizeDuration }} to make its log durable"
          description: "Each write waits for a majority's disks."
      - alert: MainstayStoreFailed
        expr: increase(mainstay_background_errors_total[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} could not write its state"
          description: "Or its disk has no room to merge the files of the state: until it has, what is deleted gives no space back."
      - alert: MainstayFileHandles
        expr: process_open_fds{job=~"mainstay.*"} / process_max_fds{job=~"mainstay.*"} > 0.8 or increase(mainstay_refused_connections_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} runs out of file handles"
          description: "Raise LimitNOFILE, or let clients share connections."
      - alert: MainstaySessionsNearLimit
        expr: sum without (state) (mainstay_sql_sessions) / mainstay_sql_sessions_limit > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} will soon refuse SQL connections"
          description: "Raise max_connections, or find the client that leaks connections in ha.activity."
      - alert: MainstaySessionsBlocked
        expr: mainstay_sql_blocked_sessions > 0 and on (job) max by (job) (mainstay_sql_oldest_transaction_seconds) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Sessions on {{ $labels.instance }} keep waiting for locks"
          description: "The console's page Activity shows who blocks whom."
      - alert: MainstayLongTransaction
        expr: mainstay_sql_oldest_transaction_seconds > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A transaction on {{ $labels.instance }} has been open for {{ $value | humanizeDuration }}"
          description: "It keeps its locks. See idle_in_transaction_session_timeout."
      - alert: MainstayServerErrors
        expr: increase(mainstay_sql_errors_total{class=~"53|58|XX"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Statements on {{ $labels.instance }} fail with SQLSTATE class {{ $labels.class }}"
          description: "Class 53 is a lack of memory or disk space, 58 an I/O error, and XX an internal error."
      - alert: MainstaySlowCommits
        expr: histogram_quantile(0.99, rate(mainstay_sql_commit_duration_seconds_bucket[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Commits on {{ $labels.instance }} take up to {{ $value | humanizeDuration }}"
          description: "ha.commit_latency on the leader shows which step is slow."
      - alert: MainstayCertificateExpires
        expr: mainstay_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Replace the file. A certificate of the cluster's own authority is renewed by a restart."
      - alert: MainstayBackupOld
        expr: max by (job) (time() - mainstay_archive_last_backup_timestamp_seconds and mainstay_archive_enabled == 1) > 3 * 86400
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has no base backup of the last three days"
          description: "A restore must replay all of the log since the last one. See ha.archive_backup_interval."
      - alert: MainstayArchiveNotVerified
        expr: max by (job) (time() - mainstay_archive_last_verified_timestamp_seconds and mainstay_archive_enabled == 1) > 3 * 86400
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "The archive of {{ $labels.job }} has passed no verification in the last three days"
          description: "It may hold damaged files. See ha.archive_verification and ha.archive_verify_interval."
      - alert: MainstaySlotBehind
        expr: max by (job, slot) (mainstay_slot_lag_bytes) > 1e9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The slot {{ $labels.slot }} is {{ $value | humanize }}B behind"
          description: "Every node keeps these changes. Start the consumer, or drop the slot."
      - alert: MainstaySlotFailing
        expr: max by (job, slot) (mainstay_slot_failing) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The slot {{ $labels.slot }} is failing"
          description: "Its consumer gets no further changes. The column detail of ha.health says why."
      - alert: MainstaySlotLost
        expr: max by (job, slot) (mainstay_slot_lost) == 1
        labels: {severity: critical}
        annotations:
          summary: "The slot {{ $labels.slot }} is lost"
          description: "Its consumer needs a new slot and a new copy of the data."
