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
      - alert: MainstayElections
        expr: sum by (job) (increase(mainstay_elections_won_total[15m])) > 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} changes its leader again and again"
          description: "Slow disks, an overloaded machine, or a network that loses packets; see ha.election_timeout."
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
