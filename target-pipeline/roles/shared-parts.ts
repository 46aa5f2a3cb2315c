/** Parts that several roles use. */
import type { Components } from '../components.ts';
import type { NodeConfig } from '../config.ts';
import type { HybridLogicalClock } from '../events/hybrid-logical-clock.ts';
import type { Runtime } from '../runtime/index.ts';
import { createReplicaPeer, Registers } from '../store/index.ts';
import type { Role } from './role.ts';

/** Minimum time between two warnings about clocks that disagree. */
const clockWarningMs = 10_000;

export function createRegisters(runtime: Runtime, config: NodeConfig, components: Components): Registers {
  return new Registers(runtime, {
    node: config.NODE_NAME,
    peers: [...config.REPLICA_URLS].map(([name, url]) => createReplicaPeer(runtime, name, url)),
    quorum: components.chooseQuorum({ read: config.READ_QUORUM, write: config.WRITE_QUORUM }, config.REPLICA_URLS.size),
    rules: components.proposerRules,
    replicaTimeoutMs: config.REPLICA_TIMEOUT_MS,
  });
}

/**
 * Creates the node's clock for stamps. It logs a warning when a received stamp is far ahead of the node's wall clock.
 */
export function createClock(runtime: Runtime, config: NodeConfig, components: Components): HybridLogicalClock {
  const { clock, log, metrics } = runtime;
  const farAhead = metrics.counter(
    'clock_far_ahead_total',
    "Stamps whose cause was too far ahead of this node's clock.",
  );
  farAhead.inc({}, 0);
  let nextWarningAtMs = 0;
  return components.createClock({
    node: config.NODE_NAME,
    wallMs: () => clock.wallMs(),
    monotonicMs: () => clock.monotonicMs(),
    onFarAhead(offsetMs) {
      farAhead.inc();
      if (clock.monotonicMs() < nextWarningAtMs) return;
      nextWarningAtMs = clock.monotonicMs() + clockWarningMs;
      log.warn('clock.far-ahead', { offsetMs });
    },
  });
}

export function quorumReadable(registers: Registers): Role['notReady'] {
  return async () => {
    const outcome = await registers.read('lease/orders', { deadlineMs: 1000 });
    return outcome.kind === 'done' ? undefined : 'no quorum of replicas responds';
  };
}
