# What each alert of deploy/prometheus-alerts.yml says to which series: promtool test rules alerts.yml.
# A series that a case does not name is missing, as where its JVM has no such role, or is gone.
rule_files: [../../../../../../deploy/prometheus-alerts.yml]
evaluation_interval: 1m
tests:
  - name: a node of two JVMs, one of which stops, and which has a peer all the time
    interval: 1m
    input_series:
      - {series: 'up{job="fencewire", instance="one"}', values: 1x60}
      - {series: 'up{job="fencewire", instance="two"}', values: 1x9 0x50}
      - {series: 'fencewire_server_held{node="alpha", server="1", instance="one"}', values: 1x60}
      - {series: 'fencewire_server_held{node="alpha", server="2", instance="two"}', values: 0x9 stale}
      - {series: 'fencewire_server_flight_wrongful_total{node="alpha", server="1", instance="one"}', values: 0x60}
      - {series: 'fencewire_heartbeat_unknown_total{node="alpha", member="1", instance="one"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 9m, alertname: FencewireNoMetrics}
      - eval_time: 20m
        alertname: FencewireNoMetrics
        exp_alerts:
          - exp_labels: {severity: critical, job: fencewire, instance: two}
            exp_annotations: {summary: no metrics come from two}
      - {eval_time: 20m, alertname: FencewireNoPeers}
      - {eval_time: 20m, alertname: FencewireSendsWithoutAnswer}
      - {eval_time: 20m, alertname: FencewireWrongfulClose}

  - name: nothing is scraped
    interval: 1m
    alert_rule_test:
      - eval_time: 5m
        alertname: FencewireNoMetrics
        exp_alerts:
          - exp_labels: {severity: critical, job: fencewire}
            exp_annotations: {summary: "no metrics come from any target: there is no job fencewire"}

  - name: the only JVM with a server is gone, and with it the peers
    interval: 1m
    input_series:
      - {series: 'fencewire_server_held{node="alpha", server="1"}', values: 3x5 stale}
      - {series: 'fencewire_gossip_connections{node="alpha", member="1"}', values: 3x5 0x30}
      - {series: 'fencewire_server_held{node="beta", server="2"}', values: 3x30}
    alert_rule_test:
      - eval_time: 20m
        alertname: FencewireNoPeers
        exp_alerts:
          - exp_labels: {severity: critical, node: alpha}
            exp_annotations: {summary: alpha has had no connection for 5 minutes}

  - name: the JVM with the server has no admin port
    interval: 1m
    input_series:
      - {series: 'fencewire_heartbeat_generations{node="alpha", member="1"}', values: 3x30}
    alert_rule_test:
      - {eval_time: 20m, alertname: FencewireNoPeers}

  - name: a server gives no answer, and one role alone is there
    interval: 1m
    input_series:
      - {series: 'fencewire_heartbeat_unknown_total{node="alpha"}', values: 0x5 1x30}
      - {series: 'fencewire_gossip_unknown_total{node="beta"}', values: 0x5 1x30}
      - {series: 'fencewire_refresh_unknown_total{node="gamma"}', values: 0x5 1x30}
    alert_rule_test:
      - eval_time: 7m
        alertname: FencewireSendsWithoutAnswer
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha}
            exp_annotations: {summary: a server of alpha does not reply to its roles}
          - exp_labels: {severity: warning, node: beta}
            exp_annotations: {summary: a server of beta does not reply to its roles}
          - exp_labels: {severity: warning, node: gamma}
            exp_annotations: {summary: a server of gamma does not reply to its roles}
      - {eval_time: 20m, alertname: FencewireSendsWithoutAnswer}

  - name: a wrongful close, before the first look at a server or after it, and one of long ago
    interval: 1m
    input_series:
      - {series: 'fencewire_server_flight_wrongful_total{node="alpha", server="1"}', values: _x30 1x60}
      - {series: 'fencewire_server_flight_wrongful_total{node="beta", server="2"}', values: 0x31 1x60}
      - {series: 'fencewire_server_flight_wrongful_total{node="gamma", server="3"}', values: 1x24 stale _x3 1x60}
    alert_rule_test:
      - eval_time: 35m
        alertname: FencewireWrongfulClose
        exp_alerts:
          - exp_labels: {severity: critical, node: alpha}
            exp_annotations: {summary: a connection of alpha closed in violation of an invariant}
          - exp_labels: {severity: critical, node: beta}
            exp_annotations: {summary: a connection of beta closed in violation of an invariant}
      - {eval_time: 50m, alertname: FencewireWrongfulClose}

  - name: everything else that there is an alert for
    interval: 1m
    input_series:
      - {series: 'fencewire_server_closes_total{node="alpha", server="1", reason="silent"}', values: 0+1x40}
      - {series: 'fencewire_server_shed_total{node="alpha", server="1"}', values: 0+1x40}
      - {series: 'fencewire_server_sends_total{node="alpha", server="1", outcome="full"}', values: 0+1x40}
      - {series: 'fencewire_refresh_book_write_failures_total{node="alpha"}', values: 0+1x40}
      - {series: 'fencewire_gossip_disk_failing{node="alpha"}', values: 1x40}
      - {series: 'fencewire_heartbeat_rtt_seconds_bucket{node="alpha", le="1.0"}', values: 0x40}
      - {series: 'fencewire_heartbeat_rtt_seconds_bucket{node="alpha", le="5.0"}', values: 0+9x40}
      - {series: 'fencewire_heartbeat_rtt_seconds_bucket{node="alpha", le="+Inf"}', values: 0+9x40}
    alert_rule_test:
      - eval_time: 30m
        alertname: FencewireSilentCloses
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha}
            exp_annotations:
              {summary: alpha has closed 10 connections as silent or stalled within 10 minutes}
      - eval_time: 30m
        alertname: FencewireGossipShed
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha}
            exp_annotations: {summary: "alpha drops gossip, because it does not keep up"}
      - eval_time: 30m
        alertname: FencewireQueuesFull
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha}
            exp_annotations: {summary: "alpha refuses sends, because queues are full"}
      - eval_time: 30m
        alertname: FencewireDiskFailing
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha}
            exp_annotations:
              {summary: "alpha can't persist messages, and keeps them in memory only"}
      - eval_time: 30m
        alertname: FencewireBookNotWritten
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha}
            exp_annotations: {summary: alpha can't write its address book}
      - eval_time: 30m
        alertname: FencewireSlowRoundTrips
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha}
            exp_annotations: {summary: the p99 round-trip time of alpha exceeds one second}

  - name: alpha lists silent devices, a filling outbox and a name conflict, and beta only a device that has left
    interval: 1m
    input_series:
      - {series: 'fencewire_devices_listed{node="alpha", state="silent"}', values: 2x30}
      - {series: 'fencewire_devices_outbox_filling{node="alpha"}', values: 1x30}
      - {series: 'fencewire_devices_listed{node="beta", state="silent"}', values: 0x30}
      - {series: 'fencewire_devices_listed{node="beta", state="left"}', values: 1x30}
      - {series: 'fencewire_devices_outbox_filling{node="beta"}', values: 0x30}
      - {series: 'fencewire_devices_name_conflict{node="alpha"}', values: 2x30}
      - {series: 'fencewire_devices_name_conflict{node="beta"}', values: 0x30}
    alert_rule_test:
      - eval_time: 20m
        alertname: FencewireDevicesSilent
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha}
            exp_annotations: {summary: alpha lists 2 silent devices}
      - eval_time: 20m
        alertname: FencewireOutboxesFilling
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha}
            exp_annotations: {summary: alpha lists 1 devices with a filling outbox}
      - eval_time: 20m
        alertname: FencewireNameConflict
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha}
            exp_annotations: {summary: alpha lists 2 devices that share their name}

  - name: three peers of alpha have a newer version, and two of beta
    interval: 1m
    input_series:
      - {series: 'fencewire_server_peers_version{node="alpha", server="1", version="newer"}', values: 2x30}
      - {series: 'fencewire_server_peers_version{node="alpha", server="2", version="newer"}', values: 1x30}
      - {series: 'fencewire_server_peers_version{node="beta", server="3", version="newer"}', values: 2x30}
    alert_rule_test:
      - eval_time: 20m
        alertname: FencewireOutdated
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha}
            exp_annotations: {summary: 3 peers of alpha announce a newer message version}

  - name: a reader far behind, a stuck one that two JVMs know, a busy one and an idle one
    interval: 1m
    input_series:
      - {series: 'fencewire_history_reader_lag{node="alpha", topic="orders", reader="far"}', values: 5000-10x30}
      - {series: 'fencewire_history_reader_lag{node="alpha", topic="orders", reader="stuck", member="1"}', values: 3x30}
      - {series: 'fencewire_history_reader_lag{node="alpha", topic="orders", reader="stuck", member="2"}', values: 3x30}
      - {series: 'fencewire_history_reader_lag{node="alpha", topic="orders", reader="busy"}', values: 9-1x7 9-1x7 9-1x7 9-1x7}
      - {series: 'fencewire_history_reader_lag{node="alpha", topic="orders", reader="idle"}', values: 0x30}
      - {series: 'fencewire_history_reader_dead_letters{node="alpha", topic="orders", reader="stuck"}', values: 0x5 2x10 0x20}
      - {series: 'fencewire_history_reader_dead_letters{node="alpha", topic="orders", reader="idle"}', values: 0x30}
    alert_rule_test:
      - {eval_time: 10m, alertname: FencewireReaderLag}
      - eval_time: 20m
        alertname: FencewireReaderLag
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha, topic: orders, reader: far}
            exp_annotations: {summary: reader far of orders on alpha is 4800 messages behind}
          - exp_labels: {severity: warning, node: alpha, topic: orders, reader: stuck}
            exp_annotations: {summary: reader stuck of orders on alpha is 3 messages behind}
      - eval_time: 10m
        alertname: FencewireDeadLetters
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha, topic: orders, reader: stuck}
            exp_annotations: {summary: reader stuck of orders on alpha has 2 dead letters}
      - {eval_time: 20m, alertname: FencewireDeadLetters}

  - name: a group that loses its members, a served one and an idle one
    interval: 1m
    input_series:
      - {series: 'fencewire_group_lag{node="alpha", group="left"}', values: 7x20}
      - {series: 'fencewire_group_members{node="alpha", group="left"}', values: 2x4 0x15}
      - {series: 'fencewire_group_lag{node="alpha", group="served"}', values: 7x20}
      - {series: 'fencewire_group_members{node="alpha", group="served"}', values: 1x20}
      - {series: 'fencewire_group_lag{node="alpha", group="idle"}', values: 0x20}
      - {series: 'fencewire_group_members{node="alpha", group="idle"}', values: 0x20}
    alert_rule_test:
      - {eval_time: 8m, alertname: FencewireGroupWithoutMember}
      - eval_time: 12m
        alertname: FencewireGroupWithoutMember
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha, group: left}
            exp_annotations: {summary: "group left on alpha has no member, and 7 messages wait"}

  - name: one topic of a busy alpha gets no copies, beta gets them a moment late, and gamma has no folder
    interval: 1m
    input_series:
      - {series: 'fencewire_gossip_unreplicated{node="alpha"}', values: 5000x30}
      - {series: 'fencewire_gossip_unreplicated_age_seconds{node="alpha"}', values: 0+60x30}
      - {series: 'fencewire_gossip_published_total{node="alpha"}', values: 5000+600x30}
      - {series: 'fencewire_gossip_disk_bytes{node="alpha"}', values: 9x30}
      - {series: 'fencewire_gossip_unreplicated_evicted_total{node="alpha"}', values: 0x24 5x6}
      - {series: 'fencewire_gossip_unreplicated{node="beta"}', values: 20x30}
      - {series: 'fencewire_gossip_unreplicated_age_seconds{node="beta"}', values: 2x30}
      - {series: 'fencewire_gossip_published_total{node="beta"}', values: 0+60x30}
      - {series: 'fencewire_gossip_disk_bytes{node="beta"}', values: 9x30}
      - {series: 'fencewire_gossip_unreplicated_evicted_total{node="beta"}', values: 0x30}
      - {series: 'fencewire_gossip_unreplicated{node="gamma"}', values: 0+60x30}
      - {series: 'fencewire_gossip_unreplicated_age_seconds{node="gamma"}', values: 0+60x30}
      - {series: 'fencewire_gossip_published_total{node="gamma"}', values: 0+60x30}
      - {series: 'fencewire_gossip_disk_bytes{node="gamma"}', values: 0x30}
      - {series: 'fencewire_gossip_unreplicated_evicted_total{node="gamma"}', values: 0+1x30}
    alert_rule_test:
      - {eval_time: 12m, alertname: FencewireMessagesWithoutCopy}
      - eval_time: 20m
        alertname: FencewireMessagesWithoutCopy
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha}
            exp_annotations: {summary: alpha has had messages without a copy for 15 minutes}
      - {eval_time: 20m, alertname: FencewireEvictedWithoutCopy}
      - eval_time: 27m
        alertname: FencewireEvictedWithoutCopy
        exp_alerts:
          - exp_labels: {severity: critical, node: alpha}
            exp_annotations: {summary: alpha has evicted messages that had no copy}

  - name: one refusing rule of alpha fills up, and another does not
    interval: 1m
    input_series:
      - {series: 'fencewire_gossip_backlog_percent{node="alpha",rule="orders"}', values: 0+3x30}
      - {series: 'fencewire_gossip_backlog_percent{node="alpha",rule="jobs"}', values: 40x30}
    alert_rule_test:
      - {eval_time: 15m, alertname: FencewireBacklogFilling}
      - eval_time: 25m
        alertname: FencewireBacklogFilling
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha, rule: orders}
            exp_annotations: {summary: "rule orders of alpha is 75 % full, and will refuse messages"}

  - name: a reader of alpha meets a gap, and one of beta before the first scrape
    interval: 1m
    input_series:
      - {series: 'fencewire_history_skipped_total{node="alpha"}', values: 0x24 56x5}
      - {series: 'fencewire_history_skipped_total{node="beta"}', values: _x24 56x5}
      - {series: 'fencewire_history_skipped_total{node="gamma"}', values: 0x30}
    alert_rule_test:
      - {eval_time: 20m, alertname: FencewireReaderGap}
      - eval_time: 27m
        alertname: FencewireReaderGap
        exp_alerts:
          - exp_labels: {severity: critical, node: alpha}
            exp_annotations: {summary: a reader of alpha has missed messages}
          - exp_labels: {severity: critical, node: beta}
            exp_annotations: {summary: a reader of beta has missed messages}

  - name: alpha keeps syncing, and beta is in sync now and then
    interval: 1m
    input_series:
      - {series: 'fencewire_history_sync_state{node="alpha", state="syncing"}', values: 1x30}
      - {series: 'fencewire_history_sync_state{node="beta", state="syncing"}', values: 1x9 0 1x20}
      - {series: 'fencewire_history_sync_state{node="beta", state="in_sync"}', values: 0x9 1 0x20}
    alert_rule_test:
      - {eval_time: 10m, alertname: FencewireOutOfSync}
      - eval_time: 20m
        alertname: FencewireOutOfSync
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha}
            exp_annotations: {summary: alpha has not been in sync with the replicas for 15 minutes}

  - name: the embedded alpha is closed, beta restarts, and the JVM of gamma is down
    interval: 1m
    input_series:
      - {series: 'up{job="fencewire", instance="one"}', values: 1x60}
      - {series: 'up{job="fencewire", instance="two"}', values: 1x10 0x50}
      - {series: 'fencewire_server_held{node="alpha", job="fencewire", instance="one"}', values: 3x10 stale}
      - {series: 'fencewire_gossip_connections{node="alpha", job="fencewire", instance="one"}', values: 3x10 stale}
      - {series: 'fencewire_server_held{node="beta", server="1", job="fencewire", instance="one"}', values: 3x10 stale}
      - {series: 'fencewire_server_held{node="beta", server="2", job="fencewire", instance="one"}', values: _x13 3x50}
      - {series: 'fencewire_server_held{node="gamma", job="fencewire", instance="two"}', values: 3x10 stale}
    alert_rule_test:
      - {eval_time: 12m, alertname: FencewireNodeGone}
      - eval_time: 50m
        alertname: FencewireNodeGone
        exp_alerts:
          - exp_labels: {severity: critical, node: alpha}
            exp_annotations: {summary: alpha has reported no metrics for 5 minutes}

  - name: an application is scraped under its own job name, and then stops
    interval: 1m
    input_series:
      - {series: 'up{job="shop"}', values: 1x30 0x30}
      - {series: 'fencewire_server_held{node="alpha", job="shop"}', values: 3x30 stale}
    alert_rule_test:
      - {eval_time: 20m, alertname: FencewireNoMetrics}
      - {eval_time: 20m, alertname: FencewireNodeGone}
      - {eval_time: 50m, alertname: FencewireNoMetrics}
      - eval_time: 50m
        alertname: FencewireNodeGone
        exp_alerts:
          - exp_labels: {severity: critical, node: alpha}
            exp_annotations: {summary: alpha has reported no metrics for 5 minutes}

  - name: alpha and beta lose their replica, gamma never had one, delta stops reading, and that of epsilon restarts
    interval: 1m
    input_series:
      - {series: 'fencewire_history_sync_replicas{node="alpha"}', values: 1x10 0x7 stale 0x30}
      - {series: 'fencewire_gossip_disk_bytes{node="alpha"}', values: 9x18 stale 9x30}
      - {series: 'fencewire_history_sync_replicas{node="beta"}', values: 1x10 0x40}
      - {series: 'fencewire_gossip_cursors{node="beta"}', values: 1x50}
      - {series: 'fencewire_history_sync_replicas{node="gamma"}', values: 0x50}
      - {series: 'fencewire_gossip_disk_bytes{node="gamma"}', values: 9x50}
      - {series: 'fencewire_history_sync_replicas{node="delta"}', values: 1x10 0x40}
      - {series: 'fencewire_gossip_cursors{node="delta"}', values: 1x10 0x40}
      - {series: 'fencewire_history_sync_replicas{node="epsilon"}', values: 1x18 0x3 1x30}
      - {series: 'fencewire_gossip_disk_bytes{node="epsilon"}', values: 9x50}
    alert_rule_test:
      - {eval_time: 15m, alertname: FencewireNoReplica}
      - eval_time: 22m
        alertname: FencewireNoReplica
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha}
            exp_annotations: {summary: alpha has lost its last replica}
          - exp_labels: {severity: warning, node: beta}
            exp_annotations: {summary: beta has lost its last replica}

  - name: the gauges are missing in one scrape every 12 minutes
    interval: 1m
    input_series:
      - {series: 'fencewire_history_reader_lag{node="alpha", topic="orders", reader="far"}', values: 5000-1x10 stale 5000-1x10 stale 5000-1x10}
      - {series: 'fencewire_history_reader_lag{node="alpha", topic="orders", reader="stuck"}', values: 3x10 stale 3x10 stale 3x10}
      - {series: 'fencewire_history_sync_state{node="alpha", state="syncing"}', values: 1x10 stale 1x10 stale 1x10}
    alert_rule_test:
      - eval_time: 30m
        alertname: FencewireReaderLag
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha, topic: orders, reader: far}
            exp_annotations: {summary: reader far of orders on alpha is 4994 messages behind}
          - exp_labels: {severity: warning, node: alpha, topic: orders, reader: stuck}
            exp_annotations: {summary: reader stuck of orders on alpha is 3 messages behind}
      - eval_time: 30m
        alertname: FencewireOutOfSync
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha}
            exp_annotations: {summary: alpha has not been in sync with the replicas for 15 minutes}

  - name: one cause of degradation lasts, and another passes
    interval: 1m
    input_series:
      - {series: 'fencewire_health_degraded{node="alpha", cause="disk"}', values: 1x3 stale 1x5}
      - {series: 'fencewire_health_degraded{node="alpha", cause="reader"}', values: 1x2 0x7}
      - {series: 'fencewire_health_degraded{node="beta", cause="redundancy"}', values: 1x9}
      - {series: 'fencewire_health_degraded{node="gamma", cause="redundancy"}', values: 1x2 0x7}
    alert_rule_test:
      - eval_time: 7m
        alertname: FencewireRedundancyLost
        exp_alerts:
          - exp_labels: {severity: warning, node: beta}
            exp_annotations: {summary: "beta misses a hub or a gateway, or a hub lacks data, so another failure may lose data; /health/ready says which"}
      - eval_time: 7m
        alertname: FencewireDegraded
        exp_alerts:
          - exp_labels: {severity: warning, node: alpha, cause: disk}
            exp_annotations: {summary: alpha is degraded (disk); /health/ready says why}
