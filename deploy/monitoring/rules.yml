# Prometheus rules for a scrape job named "openstore"; see docs/guides/operations.md.
groups:
  - name: openstore
    rules:
      - alert: OpenStoreDown
        expr: up{job="openstore"} == 0
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} does not answer, and so raises no alarms of its own." }
      - alert: OpenStoreNotReady
        expr: openstore_node_ready == 0 or openstore_node_degraded == 1
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} runs, but a part of it is down. See /ops." }
      - alert: OpenStoreViewStale
        expr: openstore_fleet_view_age_seconds > 60
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} no longer watches its nodes. See fleet/watch at /ops." }
      - alert: OpenStoreAlarm
        # The limits and silences of /alarms have been applied already.
        expr: max by (kind) (openstore_alarms) > 0
        labels: { severity: warning }
        annotations: { summary: "Nodes with the alarm {{ $labels.kind }}: {{ $value }}. See /alarms." }
      - alert: OpenStoreManyStoresOffline
        expr: >
          openstore_stores{contact="offline"} > 2
          and openstore_stores{contact="offline"} > ignoring (contact) openstore_stores{contact="online"} / 4
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "{{ $value }} stores are offline at once: look at the head office's network first." }
      - alert: OpenStoreActorRestarts
        expr: increase(openstore_actor_restarts_total[15m]) > 3
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.actor }} at {{ $labels.instance }} keeps restarting. See /events." }
      - alert: OpenStorePanic
        expr: increase(openstore_actor_panics_total[15m]) > 0
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.actor }} at {{ $labels.instance }} has panicked. See its log." }
      - alert: OpenStoreMailboxStalled
        expr: openstore_actor_mailbox_oldest_age_seconds > 30
        for: 2m
        labels: { severity: warning }
        annotations: { summary: "Messages wait over 30 s for {{ $labels.actor }} at {{ $labels.instance }}." }
