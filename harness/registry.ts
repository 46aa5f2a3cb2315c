/**
 * Everything that has a name, one line each, in the order that lists and reports show. Only this file and
 * `api/exports/` know all domains.
 */

import { everyChecker } from '../checkers/every-checker.ts';
import { withControlFigures } from '../checkers/retries/control.ts';
import { fencingFields } from '../core/contracts/fencing.ts';
import { ordersFields } from '../core/contracts/orders.ts';
import { ineffectiveRetries, retriesFields, retriesOf } from '../core/contracts/retries.ts';
import { fencingPart } from '../core/evidence/fencing.ts';
import { ordersPart } from '../core/evidence/orders.ts';
import { docker } from '../drivers/docker/index.ts';
import { kubernetes } from '../drivers/kubernetes/index.ts';
import { local } from '../drivers/local.ts';
import { ssh } from '../drivers/ssh/index.ts';
import { requests } from '../examples/reference/requests.ts';
import { stepOf } from '../examples/reference/step.ts';
import { reference } from '../examples/reference/target.ts';
import { clockSkew } from '../nemesis/faults/clock-skew.ts';
import { crashPoint } from '../nemesis/faults/crash-point.ts';
import { deploy } from '../nemesis/faults/deploy.ts';
import { diskFull } from '../nemesis/faults/disk-full.ts';
import { diskSlow } from '../nemesis/faults/disk-slow.ts';
import { duplicate } from '../nemesis/faults/duplicate.ts';
import { errorBurst } from '../nemesis/faults/error-burst.ts';
import { kill } from '../nemesis/faults/kill.ts';
import { latency as latencyFault } from '../nemesis/faults/latency.ts';
import { loseUnsyncedWrites } from '../nemesis/faults/lose-unsynced-writes.ts';
import { lostConnection } from '../nemesis/faults/lost-connection.ts';
import { lostRequest } from '../nemesis/faults/lost-request.ts';
import { lostResponse } from '../nemesis/faults/lost-response.ts';
import { membership } from '../nemesis/faults/membership.ts';
import { none } from '../nemesis/faults/none.ts';
import { packetLoss } from '../nemesis/faults/packet-loss.ts';
import { partition } from '../nemesis/faults/partition.ts';
import { pause } from '../nemesis/faults/pause.ts';
import { type Candidate, randomPair } from '../nemesis/faults/random-pair.ts';
import { redelivery } from '../nemesis/faults/redelivery.ts';
import { restart } from '../nemesis/faults/restart.ts';
import { slow } from '../nemesis/faults/slow.ts';
import { upgrade } from '../nemesis/faults/upgrade.ts';
import { pauseLeader } from '../nemesis/fencing/pause-leader.ts';
import { retryStorm } from '../nemesis/retries/retry-storm.ts';
import { bytes } from '../proxy/bytes/protocol.ts';
import { amqp } from '../proxy/protocols/amqp/index.ts';
import { http1 } from '../proxy/protocols/http1/index.ts';
import { http2 } from '../proxy/protocols/http2/index.ts';
import { kafka } from '../proxy/protocols/kafka/index.ts';
import { mongodb } from '../proxy/protocols/mongodb/index.ts';
import { mysql } from '../proxy/protocols/mysql/index.ts';
import { nats } from '../proxy/protocols/nats/index.ts';
import { postgres } from '../proxy/protocols/postgres/index.ts';
import { redis } from '../proxy/protocols/redis/index.ts';
import { smtp } from '../proxy/protocols/smtp/index.ts';
import { tcp } from '../proxy/protocols/tcp/index.ts';
import type { Proof } from '../reports/html/proofs/proof.ts';
import type { ReporterEntry, Rules } from '../reports/index.ts';
import { failPick, pickableFailures } from './commands/test/inject/picks/fail.ts';
import { nemesesOfFailures } from './commands/test/plan/nemeses.ts';
import { packageModules } from './package-modules.ts';
import type { Registry } from './runs/registry.ts';
import { completeTarget, type TargetConventions } from './system/index.ts';
import { createClient } from './workloads/client/http1/index.ts';
import { usualRequests } from './workloads/client/http1/usual-requests.ts';
import { append, wr } from './workloads/kinds/append.ts';
import { bank as bankWorkload } from './workloads/kinds/bank.ts';
import { counter as counterWorkload } from './workloads/kinds/counter.ts';
import { lock as lockWorkload } from './workloads/kinds/lock.ts';
import { log as logWorkload } from './workloads/kinds/log.ts';
import { orders } from './workloads/kinds/orders/orders.ts';
import { stock } from './workloads/kinds/orders/stock.ts';
import { queue as queueWorkload } from './workloads/kinds/queue.ts';
import { registers, uniqueRegisters } from './workloads/kinds/registers.ts';
import { set as setWorkload } from './workloads/kinds/set.ts';
import { uniqueIds as uniqueIdsWorkload } from './workloads/kinds/unique-ids.ts';

/** Loaded only when asked for, since drawing charts costs a second of start-up that most commands need not pay. */
const reporters: readonly ReporterEntry[] = [
  {
    name: 'list',
    description: 'the verdict for people, on standard output',
    load: async () => (await import('../reports/list.ts')).createListReporter(await loadRules()),
  },
  {
    name: 'json',
    description: 'one JSON object on standard output',
    load: async () => (await import('../reports/json.ts')).createJsonReporter(await loadRules()),
  },
  {
    name: 'junit',
    description: 'junit.xml in the run directory, for CI',
    load: async () => (await import('../reports/junit.ts')).junitReporter,
  },
  {
    name: 'markdown',
    description: 'report.md in the run directory, for a comment or a wiki',
    load: async () => (await import('../reports/markdown.ts')).createMarkdownReporter(await loadRules()),
  },
  {
    name: 'github',
    description: 'annotations and the summary of the step, for GitHub Actions',
    load: async () => (await import('../reports/github.ts')).createGithubReporter(await loadRules(), process.env),
  },
  {
    name: 'html',
    description: 'report.html in the run directory, one file with charts',
    load: async () =>
      (await import('../reports/html/index.ts')).createHtmlReporter(await loadProofs(), await loadRules()),
  },
  {
    name: 'trend',
    description: 'a line in trend.jsonl beside the runs, to see a trend over many',
    load: async () => (await import('../reports/runs/reporters.ts')).createTrendReporter(await loadRules()),
  },
];

/** What reports say about violated rules. */
export async function loadRules(): Promise<Rules> {
  const [{ generalRules }, { fencingRules }, { orderRules }, { retryRules }] = await Promise.all([
    import('../reports/story/general.ts'),
    import('../reports/story/fencing.ts'),
    import('../reports/story/orders.ts'),
    import('../reports/story/retries.ts'),
  ]);
  return { ...generalRules, ...fencingRules, ...orderRules, ...retryRules };
}

/** What the HTML report shows of single faults. */
export async function loadProofs(): Promise<readonly Proof[]> {
  const [{ pausedLeaderProof }, { takeoverProof }, { lostResponseProof }, { retryStormProof }] = await Promise.all([
    import('../reports/html/proofs/fencing/paused-leader.ts'),
    import('../reports/html/proofs/takeover/takeover.ts'),
    import('../reports/html/proofs/orders/lost-response.ts'),
    import('../reports/html/proofs/retries/retry-storm.ts'),
  ]);
  return [pausedLeaderProof, takeoverProof, lostResponseProof, retryStormProof];
}

const conventions: TargetConventions = { requests, requestsByWorkload: usualRequests, stepOf };

const faultsOfLeaders: readonly Candidate[] = [
  { nemesis: pauseLeader, options: {} },
  { nemesis: kill, options: { targets: 'leaders' } },
  { nemesis: partition, options: { kind: 'node', targets: 'leaders' } },
];

const nemeses: Registry['nemeses'] = [
  pauseLeader,
  pause,
  kill,
  restart,
  deploy,
  upgrade,
  membership,
  lostResponse,
  lostRequest,
  redelivery,
  crashPoint,
  duplicate,
  errorBurst,
  { ...retryStorm, control: { bugOf: (target) => retriesOf(target)?.brokenBy, compare: withControlFigures } },
  latencyFault,
  slow,
  partition,
  lostConnection,
  packetLoss,
  clockSkew,
  diskFull,
  diskSlow,
  loseUnsyncedWrites,
  randomPair(faultsOfLeaders, failPick),
];

export const registry: Registry = {
  packageModules,
  targets: [completeTarget({ ...reference, requests }, conventions)],
  targetFields: { ...fencingFields, ...ordersFields, ...retriesFields },
  findIneffective: [ineffectiveRetries],
  conventions,
  pickableFailures: pickableFailures.map(({ name }) => name),
  protocol: tcp,
  createClient,
  // Connections are recognised in this order. Kafka's first bytes are the least distinct, so it is the last reader.
  protocols: [http1, http2, mysql, postgres, redis, amqp, nats, smtp, mongodb, kafka, tcp, bytes],
  workloads: [
    orders,
    registers,
    uniqueRegisters,
    stock,
    bankWorkload,
    setWorkload,
    counterWorkload,
    queueWorkload,
    logWorkload,
    lockWorkload,
    uniqueIdsWorkload,
    append,
    wr,
  ],
  nemeses: [...nemeses, ...nemesesOfFailures(nemeses), none],
  checkers: everyChecker,
  drivers: [local, docker, ssh, kubernetes],
  reporters,
  loadRules,
  evidence: [ordersPart, fencingPart],
};
