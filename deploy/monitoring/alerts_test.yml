# For promtool test rules: no alert during ten good minutes, and each alert in the bad ones after them.
rule_files: [alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="pawl"}', values: 1x10 0x30}
      - {series: 'pawl_longest_wait_seconds{job="pawl"}', values: 1x10 60+60x30}
      - {series: 'pawl_last_loss_timestamp_seconds{job="pawl"}', values: 0x10 660x30}
      - {series: 'pawl_engine_faults{job="pawl"}', values: 0x10 1x30}
      - {series: 'pawl_parked{job="pawl"}', values: 0x10 1x30}
      - {series: 'pawl_retrying_tries{job="pawl"}', values: 2x10 5+5x30}
      - {series: 'pawl_retrying_in_trouble{job="pawl"}', values: 0x10 3x30}
      - {series: 'pawl_dying{job="pawl"}', values: 0x10 1x30}
      - {series: 'pawl_unhosted_calls{job="pawl"}', values: 0x10 3x30}
      - {series: 'pawl_step_errors_total{job="pawl"}', values: 0+1x10 20+10x30}
      - {series: 'pawl_step_whole_seconds_count{job="pawl"}', values: 0+100x41}
      - {series: 'pawl_journal_bytes{job="pawl"}', values: 1000000000x10 9000000000x30}
      - {series: 'pawl_hosts_down{job="pawl"}', values: 0x10 1x30}
      - {series: 'pawl_shards_away{job="pawl"}', values: 0x10 2x30}
      - {series: 'pawl_replication_lag_records{job="pawl"}', values: 20x10 200000x30}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="PawlDown"}', value: 1}
          - {labels: '{alertname="PawlLostWork"}', value: 1}
          - {labels: '{alertname="PawlEngineFault"}', value: 1}
          - {labels: '{alertname="PawlCallsWaitLong"}', value: 1}
          - {labels: '{alertname="PawlNeedsAPerson"}', value: 1}
          - {labels: '{alertname="PawlKeepsFailing"}', value: 1}
          - {labels: '{alertname="PawlActionInTrouble"}', value: 1}
          - {labels: '{alertname="PawlKeepsDying"}', value: 1}
          - {labels: '{alertname="PawlNobodyHosts"}', value: 1}
          - {labels: '{alertname="PawlManyErrors"}', value: 1}
          - {labels: '{alertname="PawlJournalLarge"}', value: 1}
          - {labels: '{alertname="PawlHostDown"}', value: 1}
          - {labels: '{alertname="PawlShardAway"}', value: 1}
          - {labels: '{alertname="PawlReplicaBehind"}', value: 1}
  # With service discovery, up has no series once all pods are gone.
  - interval: 1m
    input_series:
      - {series: 'up{job="pawl"}', values: 1x10 stale}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="PawlDown"}', value: 1}
