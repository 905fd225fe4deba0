# Alert rules for Prometheus; docs/reference/health.md says what to do about each. Each JVM of a node exports
# only its own metrics, so scrape all of them. Name the job of standalone nodes fencewire.
# The rules aggregate by node, so different nodes need different names.
#
# A gauge is missing from a scrape if its part replies late. last_over_time keeps that from
# restarting a long "for".
#
# The sum of two series is empty if one is missing, so the metrics of several roles are compared
# one by one. AlertsTest checks the rules.
groups:
  - name: fencewire
    rules:
      - alert: FencewireNoMetrics
        expr: |
          up{job="fencewire"} == 0
          or (
            absent(up{job="fencewire"})
            unless on () last_over_time({__name__=~"fencewire_(server_held|gossip_connections|heartbeat_generations)"}[1d])
          )
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "no metrics come from {{ or $labels.instance \"any target: there is no job fencewire\" }}"
      # An application stays up when its embedded node closes. A target that raises FencewireNoMetrics is left out.
      - alert: FencewireNodeGone
        expr: |
          count by (node) (
            last_over_time({__name__=~"fencewire_(server_held|gossip_connections|heartbeat_generations)"}[1d])
            unless on (job, instance) up{job="fencewire"} == 0
          )
          unless on (node) {__name__=~"fencewire_(server_held|gossip_connections|heartbeat_generations)"}
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} has reported no metrics for 5 minutes"
      # Where no JVM that has a server is seen, the others still know how many connections there are.
      - alert: FencewireNoPeers
        expr: |
          (
            sum by (node) (fencewire_server_held)
            or sum by (node) (fencewire_gossip_connections)
            or sum by (node) (fencewire_heartbeat_generations)
          ) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} has had no connection for 5 minutes"
      - alert: FencewireDegraded
        expr: max by (node, cause) (last_over_time(fencewire_health_degraded{cause!="redundancy"}[3m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is degraded ({{ $labels.cause }}); /health/ready says why"
      # A restart of the other machine is over within these minutes.
      - alert: FencewireRedundancyLost
        expr: max by (node) (last_over_time(fencewire_health_degraded{cause="redundancy"}[3m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} misses a hub or a gateway, or a hub lacks data, so another failure may lose data; /health/ready says which"
      - alert: FencewireSilentCloses
        expr: sum by (node) (increase(fencewire_server_closes_total{reason=~"silent|stalled"}[10m])) > 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} has closed {{ $value }} connections as silent or stalled within 10 minutes"
      - alert: FencewireSendsWithoutAnswer
        expr: |
          sum by (node) (increase(fencewire_heartbeat_unknown_total[5m])) > 0
          or sum by (node) (increase(fencewire_gossip_unknown_total[5m])) > 0
          or sum by (node) (increase(fencewire_refresh_unknown_total[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "a server of {{ $labels.node }} does not reply to its roles"
      - alert: FencewireGossipShed
        expr: sum by (node) (rate(fencewire_server_shed_total[5m])) > 0 or sum by (node) (rate(fencewire_gossip_shed_total[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} drops gossip, because it does not keep up"
      - alert: FencewireQueuesFull
        expr: sum by (node) (rate(fencewire_server_sends_total{outcome="full"}[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} refuses sends, because queues are full"
      - alert: FencewireSlowRoundTrips
        expr: histogram_quantile(0.99, sum by (le, node) (rate(fencewire_heartbeat_rtt_seconds_bucket[10m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the p99 round-trip time of {{ $labels.node }} exceeds one second"
      - alert: FencewireDiskFailing
        expr: max by (node) (fencewire_gossip_disk_failing) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} can't persist messages, and keeps them in memory only"
      # Each JVM of a clustered node may know a reader, hence max. A small lag counts if it never falls.
      - alert: FencewireReaderLag
        expr: |
          max by (node, topic, reader) (last_over_time(fencewire_history_reader_lag[3m])) > 1000
          or max by (node, topic, reader) (
            last_over_time(fencewire_history_reader_lag[3m]) > 0 and resets(fencewire_history_reader_lag[10m]) == 0
          )
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "reader {{ $labels.reader }} of {{ $labels.topic }} on {{ $labels.node }} is {{ $value }} messages behind"
      - alert: FencewireGroupWithoutMember
        expr: |
          max by (node, group) (last_over_time(fencewire_group_lag[3m])) > 0
          and max by (node, group) (last_over_time(fencewire_group_members[3m])) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "group {{ $labels.group }} on {{ $labels.node }} has no member, and {{ $value }} messages wait"
      - alert: FencewireDeadLetters
        expr: max by (node, topic, reader) (fencewire_history_reader_dead_letters) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "reader {{ $labels.reader }} of {{ $labels.topic }} on {{ $labels.node }} has {{ $value }} dead letters"
      # A reader often meets its gap right after a start, so also count those before the first scrape.
      - alert: FencewireReaderGap
        expr: |
          sum by (node) (increase(fencewire_history_skipped_total[10m])) > 0
          or sum by (node) (
            fencewire_history_skipped_total
            unless last_over_time(fencewire_history_skipped_total[1h] offset 10m)
          ) > 0
        labels: {severity: critical}
        annotations:
          summary: "a reader of {{ $labels.node }} has missed messages"
      # Nodes without storage.directory are left out: a network may have no replica at all.
      - alert: FencewireMessagesWithoutCopy
        expr: |
          max by (node) (last_over_time(fencewire_gossip_unreplicated_age_seconds[3m])) > 900
          and sum by (node) (last_over_time(fencewire_gossip_disk_bytes[3m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} has had messages without a copy for 15 minutes"
      - alert: FencewireBacklogFilling
        expr: max by (node, rule) (last_over_time(fencewire_gossip_backlog_percent[3m])) >= 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "rule {{ $labels.rule }} of {{ $labels.node }} is {{ $value }} % full, and will refuse messages"
      - alert: FencewireEvictedWithoutCopy
        expr: |
          sum by (node) (increase(fencewire_gossip_unreplicated_evicted_total[10m])) > 0
          and sum by (node) (fencewire_gossip_disk_bytes) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} has evicted messages that had no copy"
      # A node that is alone raises FencewireNoPeers.
      - alert: FencewireOutOfSync
        expr: max by (node) (last_over_time(fencewire_history_sync_state{state="syncing"}[3m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} has not been in sync with the replicas for 15 minutes"
      # A node counts replicas only while it has a folder or reads history.
      - alert: FencewireNoReplica
        expr: |
          max by (node) (last_over_time(fencewire_history_sync_replicas[3m])) == 0
          and max by (node) (max_over_time(fencewire_history_sync_replicas[1d])) > 0
          and (
            sum by (node) (last_over_time(fencewire_gossip_disk_bytes[3m])) > 0
            or sum by (node) (last_over_time(fencewire_gossip_cursors[3m])) > 0
          )
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} has lost its last replica"
      - alert: FencewireBookNotWritten
        expr: sum by (node) (increase(fencewire_refresh_book_write_failures_total[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} can't write its address book"
      # One violation is enough, so also count those before a server's first scrape.
      - alert: FencewireWrongfulClose
        expr: |
          sum by (node) (increase(fencewire_server_flight_wrongful_total[10m])) > 0
          or sum by (node) (
            fencewire_server_flight_wrongful_total
            unless last_over_time(fencewire_server_flight_wrongful_total[1h] offset 10m)
          ) > 0
        labels: {severity: critical}
        annotations:
          summary: "a connection of {{ $labels.node }} closed in violation of an invariant"
      - alert: FencewireDevicesSilent
        expr: max by (node) (fencewire_devices_listed{state="silent"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} lists {{ $value }} silent devices"
      - alert: FencewireOutboxesFilling
        expr: max by (node) (fencewire_devices_outbox_filling) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} lists {{ $value }} devices with a filling outbox"
      - alert: FencewireNameConflict
        expr: max by (node) (fencewire_devices_name_conflict) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} lists {{ $value }} devices that share their name"
      - alert: FencewireOutdated
        expr: sum by (node) (fencewire_server_peers_version{version="newer"}) >= 3
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} peers of {{ $labels.node }} announce a newer message version"
