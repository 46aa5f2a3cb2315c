/**
 * An inventory node. It keeps the stock. The elected leader of these nodes also runs the consumer that records sales.
 */
import type { Components } from '../components.ts';
import type { NodeConfig } from '../config.ts';
import { Elector, leaseTiming, type Term } from '../coordination/index.ts';
import { Consumer } from '../events/consumer.ts';
import type { Runtime } from '../runtime/index.ts';
import { createRouter } from '../services/http.ts';
import { commitSales, type InventoryOptions, inventoryRoutes } from '../services/inventory/service.ts';
import { keepEventually, keepInRegisters } from '../services/inventory/stock-keeping.ts';
import { maxBodyBytes, type Role } from './role.ts';
import { createClock, createRegisters, quorumReadable } from './shared-parts.ts';

const consumerScope = 'consumer';

export async function createInventory(runtime: Runtime, config: NodeConfig, components: Components): Promise<Role> {
  const registers = createRegisters(runtime, config, components);
  const stockKeeping =
    config.INVENTORY_CONSISTENCY === 'eventual'
      ? await keepEventually(runtime, {
          node: config.NODE_NAME,
          directory: config.DATA_DIR ?? '',
          catalogue: config.CATALOGUE,
          compactBytesMin: config.COMPACT_BYTES,
          inventoryUrls: config.INVENTORY_URLS,
          orderUrls: config.ORDER_URLS,
          timeoutMs: config.REPLICA_TIMEOUT_MS,
        })
      : keepInRegisters(runtime, {
          node: config.NODE_NAME,
          catalogue: config.CATALOGUE,
          inventoryUrls: config.INVENTORY_URLS,
          timeoutMs: config.REPLICA_TIMEOUT_MS,
          registers,
          reserveStock: components.reserveStock,
          releaseStock: components.releaseStock,
          sell: components.sell,
        });
  const options: InventoryOptions = {
    book: stockKeeping.book,
    clock: createClock(runtime, config, components),
    catalogue: config.CATALOGUE,
    retentionMs: config.RETENTION_MS,
  };
  const elector = new Elector(runtime, {
    scope: consumerScope,
    node: config.NODE_NAME,
    registers,
    timing: leaseTiming(config.LEASE_MS),
    rules: components.electionRules,
    onElected: (term: Term) => {
      const consumer = new Consumer(runtime, {
        name: 'inventory',
        registers,
        term,
        pollMs: 150,
        takeBatch: components.takeBatch,
        process: commitSales(options, term),
      });
      void consumer.run();
      stockKeeping.lead(term);
    },
  });
  return {
    handler: createRouter([...inventoryRoutes(runtime, options), ...stockKeeping.routes]),
    notReady: quorumReadable(registers),
    start() {
      stockKeeping.start();
      elector.start();
    },
    async stop() {
      stockKeeping.stop();
      await elector.stop();
    },
    close: () => stockKeeping.close(),
    maxBodyBytes,
  };
}
