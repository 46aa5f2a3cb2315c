# Alert rules for the seam signals. They expect a scrape interval of one or two seconds. docs/examples/runbook.md has a section about each alert.
groups:
  - name: seamproof
    interval: 1s
    rules:
      - alert: DuplicateEffects
        # The ledger has more than one record for one step of an order, so money has moved twice. Even one such case is an error.
        expr: sum by (node) (duplicate_effects_total) > 0
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.node }} recorded {{ $value }} effects twice."
          runbook: docs/examples/runbook.md#duplicateeffects
      - alert: NodeSilent
        expr: up == 0
        for: 1s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} does not respond: it is stopped, cut off, or too busy."
          runbook: docs/examples/runbook.md#nodesilent
      - alert: LeaderChurn
        # One change is normal, for example during a deployment. Two within a minute mean that leaders can't keep their lease.
        expr: max(max_over_time(leader_token[1m])) - min(min_over_time(leader_token[1m])) >= 2
        labels: { severity: warning }
        annotations:
          summary: "The leader changed {{ $value }} times within a minute."
          runbook: docs/examples/runbook.md#leaderchurn
      - alert: TwoLeaders
        expr: count by (scope) (leading_token > 0) > 1
        for: 5s
        labels: { severity: page }
        annotations:
          summary: "{{ $value }} nodes believe that they lead {{ $labels.scope }}."
          runbook: docs/examples/runbook.md#twoleaders
      - alert: StaleWritesRefused
        # No harm was done: the fencing token kept out a leader that was paused for longer than its lease and then went on writing. The
        # second expression is for a counter that first appears with a value above zero, which `increase` does not count.
        expr: >-
          sum by (node) (increase(fence_rejected_total[15s])) > 0 or
          sum by (node) ((fence_rejected_total unless fence_rejected_total offset 5s) and on (node) (up offset 5s == 1)) > 0
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.node }} refused {{ $value }} writes of an earlier leader."
          runbook: docs/examples/runbook.md#stalewritesrefused
      - alert: QuorumWriteSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(quorum_write_seconds_bucket[15s]))) > 0.5
        for: 5s
        labels: { severity: warning }
        annotations:
          summary: "One quorum write in a hundred takes {{ $value }} s."
          runbook: docs/examples/runbook.md#quorumwriteslow
      - alert: QuorumReadSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(quorum_read_seconds_bucket[15s]))) > 0.5
        for: 5s
        labels: { severity: warning }
        annotations:
          summary: "One quorum read in a hundred takes {{ $value }} s."
          runbook: docs/examples/runbook.md#quorumreadslow
      - alert: ConsumerBehind
        expr: max(consumer_lag_seconds) > 5
        for: 5s
        labels: { severity: warning }
        annotations:
          summary: "The oldest unprocessed event is {{ $value }} s old."
          runbook: docs/examples/runbook.md#consumerbehind
      - alert: SagaStuck
        expr: max(saga_age_seconds) > 30
        for: 5s
        labels: { severity: page }
        annotations:
          summary: "An order has been in progress for {{ $value }} s."
          runbook: docs/examples/runbook.md#sagastuck
      - alert: RetryBudgetSpent
        expr: min by (node) (retry_budget_available) < 1
        for: 2s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} has no retries left: its requests to other services fail."
          runbook: docs/examples/runbook.md#retrybudgetspent
      - alert: BreakerOpen
        expr: max by (node, service) (breaker_state) == 2
        for: 5s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} sends no more requests to {{ $labels.service }}."
          runbook: docs/examples/runbook.md#breakeropen
      - alert: RequestsShed
        expr: sum by (node) (rate(requests_shed_total[15s])) > 1
        for: 2s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} rejects {{ $value }} requests a second."
          runbook: docs/examples/runbook.md#requestsshed
      - alert: StockOversold
        # This happens only with eventually consistent stock. The pipeline corrects it by cancelling orders.
        expr: max(stock_oversold_units) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} more units are promised than are in stock."
          runbook: docs/examples/runbook.md#stockoversold
      - alert: StockExchangeSilent
        expr: max by (node, peer) (stock_exchange_lag_seconds) > 5
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} has received no stock data from {{ $labels.peer }} for {{ $value }} s."
          runbook: docs/examples/runbook.md#stockexchangesilent
