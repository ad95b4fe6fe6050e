# Alert rules for Prometheus. Use one job for each application, with "pawl" in its name. All processes
# of an application report the same engine, so the rules take their maximum.
groups:
  - name: pawl
    rules:
      - alert: PawlDown
        expr: max by (job) (up{job=~".*pawl.*"}) < 1 or absent(up{job=~".*pawl.*"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No process of {{ $labels.job }} answers with metrics."
          description: "The application or its metrics endpoint is down. Run pawl doctor to find the cause."
      - alert: PawlLostWork
        expr: max by (job) (pawl_last_loss_timestamp_seconds) > scalar(clamp_min(vector(time() - 86400), 0))
        labels: {severity: critical}
        annotations:
          summary: "At {{ $value | humanizeTimestamp }} the engine lost work that it had acknowledged, and continued without it."
          description: "pawl doctor names the cause. Compare the work before that time with your outside records."
      - alert: PawlEngineFault
        expr: max by (job) (pawl_engine_faults) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The engine or its storage has {{ $value }} faults. Calls may still be served, but a restart may fail."
          description: "pawl problems names each fault and its remedy. Do not deploy or restart until the faults are fixed."
      - alert: PawlCallsWaitLong
        expr: max by (job) (pawl_longest_wait_seconds) > 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A call has waited for {{ $value | humanizeDuration }}."
          description: "Run pawl waits, which names the actor that holds up the call."
      - alert: PawlNeedsAPerson
        expr: max by (job) (pawl_parked) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} invocations are parked: paused until a fix or an operator's command."
          description: "Run pawl problems, which lists the causes and the commands that help."
      - alert: PawlKeepsFailing
        expr: max by (job) (pawl_retrying_tries) > 2
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "An action or a method has failed {{ $value }} times in a row, and Pawl is still retrying it."
          description: "pawl problems lists the errors, and the calls that they hold up."
      - alert: PawlActionInTrouble
        expr: max by (job) (pawl_retrying_in_trouble) > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} invocations wait for an action that has failed ten times in a row."
          description: "Run pawl problems, and remove the cause. The invocations then continue by themselves. If an action's idempotency key gets too old first, you must settle that action by hand."
      - alert: PawlKeepsDying
        expr: max by (job) (pawl_dying) > 0
        labels: {severity: critical}
        annotations:
          summary: "Processes of {{ $labels.job }} die repeatedly."
          description: "pawl problems names the requests that were running when the processes died. One of them may cause the crashes."
      - alert: PawlNobodyHosts
        expr: max by (job) (pawl_unhosted_calls) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} calls wait for a type or method that no worker has."
          description: "Run pawl waits, which names the type or method. Start a worker that has it."
      - alert: PawlManyErrors
        expr: max by (job, type, method) (rate(pawl_step_errors_total[5m]) / rate(pawl_step_whole_seconds_count[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of {{ $labels.type }}.{{ $labels.method }} end with an error."
          description: "pawl invocations ls --status failed,parked shows them."
      - alert: PawlJournalLarge
        expr: max by (job) (pawl_journal_bytes) > 8e9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The journal has {{ $value | humanize }}B."
          description: "Look for failed checkpoints in the log, and check the retention and the free space."
      - alert: PawlHostDown
        expr: max by (job) (pawl_hosts_down) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The leader cannot reach {{ $value }} of its hosts."
          description: "Run pawl ps to see which hosts are down, and start them. Another failure may stop the application."
      - alert: PawlShardAway
        expr: max by (job) (pawl_shards_away) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} shards do not answer, and their tenants wait."
          description: "pawl ps names them, and pawl doctor checks their servers. The other metrics leave these shards out."
      - alert: PawlReplicaBehind
        expr: max by (job) (pawl_replication_lag_records) > 100000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A standby is {{ $value }} records behind the leader."
          description: "Run pawl ps to see which standby it is. Check its disk and its network."
