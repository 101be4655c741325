# Sample alerting rules for a Weir cluster. Scrape /metrics of every member in one job named weir, and list this file
# under rule_files. With several clusters, add the label that tells them apart to each `by`.
groups:
  - name: weir-cluster
    rules:
      - alert: WeirMemberNotScraped
        expr: up{job="weir"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot scrape {{ $labels.instance }}.
      - alert: WeirNoMajority
        expr: weir_cluster_majority == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} hears no majority and accepts no writes.'
      - alert: WeirNoLeader
        expr: max by (job) (weir_cluster_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No member leads the cluster.
      - alert: WeirMemberSilent
        expr: max by (job) (weir_cluster_members{state="silent"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A member does not respond. Run `weir cluster health`.
      - alert: WeirMemberFailed
        expr: max by (job) (weir_cluster_members{state="failed"}) > 0
        labels: {severity: critical}
        annotations:
          summary: A member has been down for longer than --failure-grace. Start it or remove it.
      - alert: WeirMemberLagging
        expr: max by (job, member) (weir_cluster_lag_revisions) > 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Member {{ $labels.member }} is {{ $value }} revisions behind.
      - alert: WeirMemberDiverged
        expr: max by (job) (weir_cluster_diverged) > 0
        labels: {severity: critical}
        annotations:
          summary: The records of a member differ from those of the others. Run `weir doctor`.
      - alert: WeirDataDegraded
        expr: max by (job) (weir_cluster_objects{state="degraded"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} objects have too few copies. Run `weir cluster status --state degraded`.'
      - alert: WeirDataLost
        expr: max by (job) (weir_cluster_lost_objects) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} objects have no copy on any member. Run `weir cluster status --state failed`.'
