/**
 * Measures the start of a run on the five pods of the order service, and a query from one pod to the database with and
 * without relays. It needs what scripts/cluster needs.
 *
 * Try it: npm run bench:kubernetes
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { start } from 'seamproof';
import { createNamespace, deleteNamespace, installShop, root, sh, useCluster } from '../tests/kubernetes/cluster.ts';

const namespace = 'bench';
const queries = `
import os, psycopg2, statistics, timeit
db = psycopg2.connect(os.environ["DATABASE_URL"])
db.autocommit = True
print(1000 * statistics.median(timeit.repeat(lambda: db.cursor().execute("select 1"), number=1, repeat=2000)))`;
const medianMs = (): number => Number(sh(`kubectl -n ${namespace} exec deploy/api -c api -- python3 -c '${queries}'`));

const endCluster = useCluster();
const runsDirectory = mkdtempSync(path.join(tmpdir(), 'seamproof-kubernetes-'));
try {
  createNamespace(namespace);
  installShop(namespace);
  const direct = medianMs();
  const began = performance.now();
  const system = await start(`${root}/tests/kubernetes/journey.ts`, {
    driver: 'kubernetes',
    attach: namespace,
    runsDirectory,
  });
  const startS = (performance.now() - began) / 1000;
  const relayed = medianMs();
  await system.stop();
  const rows = { 'start, s': startS, 'query, ms': direct, 'relayed query, ms': relayed, ratio: relayed / direct };
  for (const [what, value] of Object.entries(rows)) console.log(`${what}: ${value.toPrecision(3)}`);
} finally {
  deleteNamespace(namespace);
  endCluster();
  rmSync(runsDirectory, { recursive: true });
}
