# promtool test rules alerts-test.yml
rule_files: [alerts.yml]
tests:
  - name: one node of three is down
    interval: 1m
    input_series:
      - {series: 'up{job="mainstay", instance="a"}', values: 0+0x10}
      - {series: 'up{job="mainstay", instance="b"}', values: 1x10}
      - {series: 'up{job="mainstay", instance="c"}', values: 1x10}
      - {series: 'mainstay_has_leader{job="mainstay", instance="b"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="MainstayNodeDown"}', value: 1}]
  - name: a clock is behind, and the commit times are ahead
    interval: 1m
    input_series:
      - {series: 'up{job="mainstay", instance="a"}', values: 1x10}
      - {series: 'mainstay_has_leader{job="mainstay", instance="a"}', values: 1x10}
      - {series: 'mainstay_clock_skew_seconds{job="mainstay", instance="a"}', values: -30+0x10}
      - {series: 'mainstay_commit_time_ahead_seconds{job="mainstay", instance="a"}', values: 7200-60x10}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="MainstayClockSkew"}', value: 1}
          - {labels: '{alertname="MainstayCommitTimeAhead"}', value: 1}
  - name: the majority is lost
    interval: 1m
    input_series:
      - {series: 'up{job="mainstay", instance="a"}', values: 0+0x10}
      - {series: 'up{job="mainstay", instance="b"}', values: 1x10}
      - {series: 'mainstay_has_leader{job="mainstay", instance="b"}', values: 0+0x10}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="MainstayNoLeader"}', value: 1}]
  - name: all nodes of one of two clusters are dead
    interval: 1m
    input_series:
      - {series: 'up{job="mainstay", instance="a"}', values: 1 0+0x10}
      - {series: 'mainstay_has_leader{job="mainstay", instance="a"}', values: 1 stale}
      - {series: 'up{job="mainstay-2", instance="b"}', values: 1x10}
      - {series: 'mainstay_has_leader{job="mainstay-2", instance="b"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 3m
        exp_samples: [{labels: '{alertname="MainstayAllNodesDown", job="mainstay"}', value: 1}]
  - name: there is no series at all
    interval: 1m
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 3m
        exp_samples: [{labels: '{alertname="MainstayNotMonitored"}', value: 1}]
  - name: the archive fails for good in one cluster, and for a moment in another
    interval: 1m
    input_series:
      - {series: 'mainstay_archive_failing{job="mainstay", instance="a"}', values: 0 1x10}
      - {series: 'mainstay_archive_failing{job="mainstay", instance="b"}', values: 0 1x10}
      - {series: 'mainstay_archive_failing{job="mainstay-2", instance="c"}', values: 0+0x5 1 1 1 0}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertstate="firing", alertname="MainstayArchiveFailing"})
        eval_time: 8m
        exp_samples: [{labels: '{job="mainstay"}', value: 1}]
  - name: one archive is verified all the time, one was verified long ago, and one is off
    interval: 4m
    input_series:
      - {series: 'mainstay_archive_enabled{job="new", instance="a"}', values: 1x100}
      - {series: 'mainstay_archive_enabled{job="old", instance="b"}', values: 1x100}
      - {series: 'mainstay_archive_enabled{job="off", instance="c"}', values: 0x100}
      - {series: 'mainstay_archive_last_verified_timestamp_seconds{job="new", instance="a"}', values: 0+240x100}
      - {series: 'mainstay_archive_last_verified_timestamp_seconds{job="old", instance="b"}', values: -300000x100}
      - {series: 'mainstay_archive_last_verified_timestamp_seconds{job="off", instance="c"}', values: -300000x100}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertstate="firing", alertname="MainstayArchiveNotVerified"})
        eval_time: 6h20m
        exp_samples: [{labels: '{job="old"}', value: 1}]
  - name: one standby node stays silent across an election, and another keeps up
    interval: 1m
    input_series:
      - {series: 'mainstay_copy_lag_seconds{job="mainstay", instance="a", copy="db4:7401"}', values: 0+60x3 stale}
      - {series: 'mainstay_copy_lag_seconds{job="mainstay", instance="b", copy="db4:7401"}', values: _x4 240+60x3}
      - {series: 'mainstay_copy_lag_seconds{job="mainstay", instance="a", copy="db5:7401"}', values: 5x7}
    alert_rule_test:
      - alertname: MainstayCopyBehind
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: mainstay, copy: "db4:7401"}
            exp_annotations:
              summary: "The standby or replica at db4:7401 is silent or behind, by at least 5m 0s"
              description: "It may lack the commits of that time. Start it, or make the cluster forget it. The column detail of ha.health says more."
  - name: SQL, a member, a certificate and slots need attention
    interval: 1m
    input_series:
      - {series: 'up{job="mainstay", instance="a"}', values: 1x30}
      - {series: 'mainstay_has_leader{job="mainstay", instance="a"}', values: 1x30}
      - {series: 'mainstay_sql_sessions{job="mainstay", instance="a", state="idle"}', values: 300x30}
      - {series: 'mainstay_sql_sessions{job="mainstay", instance="a", state="active"}', values: 190x30}
      - {series: 'mainstay_sql_sessions_limit{job="mainstay", instance="a"}', values: 500x30}
      - {series: 'mainstay_sql_blocked_sessions{job="mainstay", instance="a"}', values: 3x30}
      - {series: 'mainstay_sql_oldest_transaction_seconds{job="mainstay", instance="a"}', values: 3600+60x30}
      - {series: 'mainstay_sql_errors_total{job="mainstay", instance="a", class="53"}', values: 0+1x30}
      - {series: 'mainstay_sql_errors_total{job="mainstay", instance="a", class="23"}', values: 0+9x30}
      - {series: 'mainstay_certificate_expiry_timestamp_seconds{job="mainstay", instance="a"}', values: 86400x30}
      - {series: 'mainstay_slot_lag_bytes{job="mainstay", instance="a", slot="slow"}', values: 2000000000x30}
      - {series: 'mainstay_member_unreliable{job="mainstay", instance="a", member="n1"}', values: 1x30}
      - {series: 'mainstay_member_problems{job="mainstay", instance="a"}', values: 1x30}
      - {series: 'mainstay_slot_lost{job="mainstay", instance="a", slot="gone"}', values: 1x30}
      - {series: 'mainstay_slot_failing{job="mainstay", instance="a", slot="stuck"}', values: 1x30}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="MainstaySessionsNearLimit"}', value: 1}
          - {labels: '{alertname="MainstaySessionsBlocked"}', value: 1}
          - {labels: '{alertname="MainstayLongTransaction"}', value: 1}
          - {labels: '{alertname="MainstayServerErrors"}', value: 1}
          - {labels: '{alertname="MainstayCertificateExpires"}', value: 1}
          - {labels: '{alertname="MainstaySlotBehind"}', value: 1}
          - {labels: '{alertname="MainstaySlotFailing"}', value: 1}
          - {labels: '{alertname="MainstayMemberUnreliable"}', value: 1}
          - {labels: '{alertname="MainstayMemberProblem"}', value: 1}
          - {labels: '{alertname="MainstaySlotLost"}', value: 1}
