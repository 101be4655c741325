# Alerting rules for a Weir node or cluster. Scrape /metrics of every member in one job named weir, with a token from
# `weir token new NAME --metrics`, and list this file under rule_files. With several clusters, add the label that tells
# them apart to each `by`.
#
# The node decides what is wrong, and publishes it as weir_conditions. The first two rules cover what a node cannot say
# about itself, and the last two every condition that has no rule of its own. A muted condition fires no rule.
groups:
  - name: weir-cluster
    rules:
      - alert: WeirMemberNotScraped
        expr: up{job="weir"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot scrape {{ $labels.instance }}.
      - alert: WeirNoLeader
        expr: max by (job) (weir_cluster_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No member leads the cluster.
      - alert: WeirNoMajority
        expr: max by (job, instance) (weir_conditions{code="no-majority"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} hears no majority and accepts no writes.'
      - alert: WeirMemberSilent
        expr: max by (job) (weir_conditions{code="member-silent"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A member does not respond. Run `weir cluster health`.
      - alert: WeirMemberFailed
        expr: max by (job) (weir_conditions{code="member-failed"}) > 0
        labels: {severity: critical}
        annotations:
          summary: A member has been down for longer than --failure-grace. Start it or remove it.
      - alert: WeirMemberLagging
        expr: max by (job) (weir_conditions{code="member-lagging"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A member is more than 1,000 revisions behind. Run `weir status`.
      - alert: WeirMemberDiverged
        expr: max by (job) (weir_conditions{code="records-diverged", severity="serious"}) > 0
        labels: {severity: critical}
        annotations:
          summary: The records of a member differ from those of the others. Run `weir doctor`.
      - alert: WeirDataDegraded
        expr: max by (job) (weir_conditions{code="replicas-missing"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Some data has too few copies on the members. Run `weir cluster status --state degraded`.
      - alert: WeirDataLost
        expr: max by (job) (weir_conditions{code=~"data-lost|replicas-lost"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Data is lost. Run `weir status`.
      - alert: WeirSeriousCondition
        expr: >-
          max by (job, instance, code) (weir_conditions{severity="serious",
          code!~"no-majority|member-failed|records-diverged|data-lost|replicas-lost"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} has the condition {{ $labels.code }}. Run `weir status` there.'
      - alert: WeirWarningCondition
        expr: >-
          max by (job, instance, code) (weir_conditions{severity="warning",
          code!~"member-silent|member-lagging|replicas-missing"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has the condition {{ $labels.code }}. Run `weir status` there.'
