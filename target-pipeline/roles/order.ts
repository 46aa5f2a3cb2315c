/** An order node. It serves the API for customers, and runs the sagas of all orders while it is the leader. */
import type { Components } from '../components.ts';
import type { NodeConfig } from '../config.ts';
import { leaseTiming } from '../coordination/index.ts';
import { createDefaultRetryingClient } from '../resilience/index.ts';
import type { Runtime } from '../runtime/index.ts';
import { createEffects } from '../saga/index.ts';
import { createRouter, json } from '../services/http.ts';
import { createAdmission } from '../services/order/admission.ts';
import { Leadership } from '../services/order/leadership.ts';
import { ledgerRoutes } from '../services/order/ledger.ts';
import { orderRoutes } from '../services/order/orders.ts';
import { registerRoutes } from '../services/order/registers-api.ts';
import { createEventualStockReader, createQuorumStockReader } from '../services/order/stock-reading.ts';
import type { Registers } from '../store/index.ts';
import { idle, maxBodyBytes, type Role } from './role.ts';
import { createClock, createRegisters, quorumReadable } from './shared-parts.ts';

export function createOrder(runtime: Runtime, config: NodeConfig, components: Components): Role {
  const registers = createRegisters(runtime, config, components);
  const clock = createClock(runtime, config, components);
  const effects = createEffects({
    client: createDefaultRetryingClient(runtime, components.keyOfAttempt, components.retryLayer),
    classify: components.classifyCall,
    paymentUrls: [...config.PAYMENT_URLS.values()],
    // Sorted by name, as the inventory nodes sort them. So both agree on the node that writes a SKU.
    inventoryUrls: [...config.INVENTORY_URLS].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, url]) => url),
    stockAffinity: config.INVENTORY_CONSISTENCY === 'eventual' ? 'order' : 'sku',
    stepTimeoutMs: config.STEP_TIMEOUT_MS,
  });
  const leadership = new Leadership(runtime, {
    node: config.NODE_NAME,
    registers,
    clock,
    effects,
    rules: components.sagaRules,
    timing: leaseTiming(config.LEASE_MS),
    electionRules: components.electionRules,
    sweepMs: config.SWEEP_MS,
  });
  const stock = components.stockReader(createStockReader(runtime, config, registers), runtime.timers);
  const router = createRouter([
    ...orderRoutes(runtime, {
      node: config.NODE_NAME,
      registers,
      clock,
      leadership,
      readOrder: components.readOrder,
      customerRules: components.customerRules,
      catalogue: config.CATALOGUE,
      orderUrls: config.ORDER_URLS,
      requestTimeoutMs: config.REQUEST_TIMEOUT_MS,
      admit: createAdmission(runtime, registers, {
        unfinishedMax: config.UNFINISHED_ORDERS_MAX,
        leaseMs: config.LEASE_MS,
      }),
    }),
    ...registerRoutes(registers, config.REQUEST_TIMEOUT_MS),
    ...ledgerRoutes({ registers, stock, catalogue: config.CATALOGUE, timeoutMs: config.REQUEST_TIMEOUT_MS }),
    {
      method: 'GET',
      path: '/leader',
      handle: async () =>
        json(200, { known: leadership.knownLeader() ?? null, leading: leadership.leading()?.term.fence.token ?? null }),
    },
  ]);
  const readable = quorumReadable(registers);
  return {
    handler: router,
    notReady: async () =>
      (await readable()) ??
      (leadership.leading() === undefined && leadership.knownLeader() === undefined
        ? 'no leader is known yet'
        : undefined),
    start: () => leadership.start(),
    stop: () => leadership.stop(),
    close: idle,
    maxBodyBytes,
  };
}

function createStockReader(runtime: Runtime, config: NodeConfig, registers: Registers) {
  const options = { catalogue: config.CATALOGUE, timeoutMs: config.REQUEST_TIMEOUT_MS };
  return config.INVENTORY_CONSISTENCY === 'eventual'
    ? createEventualStockReader(runtime, [...config.INVENTORY_URLS.values()], options)
    : createQuorumStockReader(registers, options);
}
