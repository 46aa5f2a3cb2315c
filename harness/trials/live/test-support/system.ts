/** A simulated shop as a `RunningSystem`. Its faults, its quiet and its horizon are those of a real run. */

import { idLengths } from '../../../../core/evidence/journeys.ts';
import type { ToldStep } from '../../../../core/evidence/steps.ts';
import { AimedFault } from '../../../../nemesis/aimed/index.ts';
import { clients, type NemesisContext } from '../../../../nemesis/index.ts';
import type { Time } from '../../../../nemesis/test-support/virtual-time.ts';
import type { Customer, Visit } from '../../../customers/source.ts';
import { brokerReader } from '../../../learn/effects/brokers.ts';
import type { RunningSystem } from '../../../learn/instance/running-system.ts';
import { createRemarks } from '../../../runs/remarks.ts';
import { startAllNodes } from '../../../runs/settle/start-all-nodes.ts';
import { type Clock, Settler } from '../../../runs/stage/settle.ts';
import { together } from '../../../system/stores/state.ts';
import type { Actor } from '../../../workloads/journeys/host/race.ts';
import { Activity } from '../../../workloads/journeys/quiet/index.ts';
import { carrying, createBackends } from './backends.ts';
import { type Blueprint, horizonMs } from './blueprints.ts';
import { amountOf } from './habits.ts';
import { createNetwork, type Network } from './network.ts';
import { type Nodes, type Process, startNodes } from './nodes.ts';
import { cleanUpEvery, pingEvery } from './periodic.ts';
import { type Program, racing, racingProgram } from './racing.ts';
import type { Racing } from './racing-service.ts';
import { lockEnds, Service } from './shop.ts';

const roleOf = (node: string): string => node.replace(/-\d$/, '');
const customerMs = { deadline: 5000, retries: 15_000, pause: 400 };

/** With `send`, a test adds a request that the shop doesn't make. */
export type SimulatedSystem = RunningSystem & Pick<Network, 'send'>;

export async function simulateSystem(shop: Blueprint, time: Time, clock: Clock): Promise<SimulatedSystem> {
  const startedAt = clock.now();
  const network = createNetwork(time, shop.latencyMs);
  const { plane } = network;
  const services = new Map<Process, Program>();
  let serial = 0;
  const { hasReplica, hasTwoWorkers, mayDecline }: Partial<Racing> = shop.race ? racing[shop.race.name] : {};
  const replicas = hasReplica ? ['replica'] : [];
  const workers = hasTwoWorkers || shop.cleanUp?.hasTwoWorkers ? ['worker', 'worker'] : ['worker'];
  const nodes = startNodes(time, ['api', ...workers, 'db', 'broker', ...replicas], {
    startMs: shop.startMs,
    hasRestartPolicy: shop.mistake !== 'no restart policy' && !shop.cleanUp?.lacksRestartPolicy,
    onStart(process) {
      const db = backends.clientsOf(process);
      const service = shop.race
        ? racingProgram(racing[shop.race.name], {
            db,
            process,
            isRepaired: shop.race.isRepaired,
            fresh: () => `k${++serial}`,
            webhook: (...given) => void deliver(...given),
          })
        : new Service(shop, process, db, time, () => ++serial);
      services.set(process, service);
      if (process.node === 'api-1') service.startApi();
      if (roleOf(process.node) === 'worker') service.startWorker();
      if (roleOf(process.node) === shop.cleanUp?.role) void cleanUpEvery(shop.cleanUp, process, db, service);
      if (process.node === 'api-1' && shop.pingsEveryMs) void pingEvery(shop.pingsEveryMs, process, db);
    },
    onEnd: (node) => queues.nodeEnded(node),
  });
  const serviceOf = (process: Process): Program => services.get(process) as Program;
  const backends = createBackends(time, network, nodes, shop.tamper);
  const queues = brokerReader(plane, roleOf, () => false, clock.now);
  backends.consume('worker-1', (process, order, ack) => serviceOf(process).consume(order, ack));
  await nodes.untilReady();

  const send = (
    from: string,
    order: string,
    name: string,
    handle: (service: Program) => Promise<number>,
  ): Promise<number | undefined> => {
    const mayWrite = !name.startsWith('GET');
    const serve = async () => {
      const status = await nodes.runOn('api-1', (process) => handle(serviceOf(process)).catch(() => 503));
      return { status, effect: !mayWrite ? 'none' : status < 300 ? 'applied' : 'unknown' } as const;
    };
    const bodyParts = name === 'POST /orders' ? [Buffer.from(`amount=${amountOf(order)}`)] : [];
    const ids = name.endsWith('/:id') ? [order] : [];
    const request = { name, ids, bodyParts, from, to: 'api-1', protocol: 'http1', mayWrite, ...carrying(order), serve };
    return time.within(customerMs.deadline, network.send(request)).then((response) => response?.status);
  };
  let webhooks = 0;
  const deliver = async (order: string, event: string, delayMs: number): Promise<void> => {
    webhooks += 1;
    do await time.sleep(delayMs);
    while (
      nodes.isStarted &&
      (await send('pay.example', order, 'POST /webhook', (api) => api.order(order, event))) !== 200
    );
    webhooks -= 1;
  };
  const pendingWork = (): string | undefined => (webhooks === 0 ? undefined : 'a webhook');
  const activity = new Activity({
    ...clock,
    plane,
    roleOf,
    horizonMs: shop.horizonMs ?? horizonMs,
    declared: [],
    pendingWork: async () => pendingWork(),
  });
  await activity.watchIdle();
  const settler = new Settler({
    clock,
    activity,
    horizonMs: shop.horizonMs ?? horizonMs,
    stalls: { totalNs: () => 0 },
    async startNodes(after) {
      const remarks = createRemarks(() => undefined);
      const options = { after, remarks, driver: nodes.driver, healthy: nodes.untilReady };
      return {
        isWhole: await startAllNodes({ ...options, nodes: nodes.all.map(({ name }) => name) }),
        remarks: remarks.all,
      };
    },
  });
  const come = (customer: Customer): Promise<Visit> => {
    const order = `q${String(++serial).padStart(idLengths.key - 1, '0')}`.padEnd(idLengths.id, '0');
    return visit(shop, order, customer, time, (name, handle) => send(clients, order, name, handle));
  };
  return {
    clock,
    settler,
    startedAt,
    idPrefix: 'q'.padEnd(idLengths.prefix, '0'),
    plane: { ...plane, cut: backends.cut },
    signal: new AbortController().signal,
    nodes: nodes.all,
    ends: nodes.ends,
    standIns: { ...backends.standIns, pendingWork, ...(mayDecline && { declineNext: backends.declineNext }) },
    state: {
      ...together([backends, queues]),
      ...(shop.leaseMs && {
        async expiring() {
          const leftMs = (lockEnds.get(time) ?? 0) - time.nowMs();
          return leftMs > 0 ? [{ table: 'db/lock', key: 'lock', value: '', endsMs: Date.now() + leftMs }] : [];
        },
      }),
      stores: ['db', 'broker', ...replicas],
      primariesOf: (store) => (store === 'replica' ? ['db-1'] : []),
      survives: new Map([['db', 'a kill']]),
      foreign: new Map(),
      delayedTopics: queues.delayedTopics,
    },
    isAttached: false,
    restartsSlowly: false,
    isSparing: () => false,
    send: network.send,
    arm: armOn(network, nodes, clock),
    visit: (_journey, customer) => come(customer),
    async arrive() {
      const { steps, ids, subject } = await come({ retries: true, afterSpared: async () => undefined });
      return { key: subject.journey ?? '', steps, ids, failure: undefined };
    },
    kill: (node) => nodes.driver.kill(node),
    stop: (node) => nodes.driver.stop(node),
    whilePaused: (_node, wait) => wait(),
    silentNodes: () => [],
    calledOutside: async () => [],
    storyOf: async () => ({ rows: [] }),
    async close() {
      nodes.stop();
      return backends.standIns.mistakes.map((text) => ({ text, preventsValid: true }));
    },
  };
}

function armOn({ plane }: Network, { driver }: Nodes, clock: Clock): RunningSystem['arm'] {
  // An aimed fault uses nothing else of its context.
  const context = { ...clock, plane, driver, note: () => undefined } as unknown as NemesisContext;
  let count = 0;
  return (failure, occurrences) => {
    const { isConnected } = plane;
    const fault = new AimedFault({
      failure,
      occurrences,
      isConnected,
      isSuspended: () => false,
      replicasOf: (node) => [node],
    });
    const [id, healing] = [`${failure.name}-${++count}`, new AbortController()];
    const healed = fault.inject({ id, nemesis: failure.name, atMs: 0, options: {} }, context, healing.signal);
    const heal = (): typeof healed => {
      healing.abort(id);
      return healed;
    };
    return { id, fault, heal };
  };
}

/** The customer stops at the first step that fails. */
async function visit(
  { noise, habits, hasRetry, race: ofRace }: Blueprint,
  order: string,
  { retries, beforeStep, onNoAnswer, race }: Customer,
  time: Time,
  send: (name: string, handle: (service: Program) => Promise<number>) => Promise<number | undefined>,
): Promise<Visit> {
  const steps: ToldStep[] = [];
  const step = async (
    name: string,
    handle: (service: Program) => Promise<number>,
    actor?: string,
  ): Promise<boolean> => {
    await beforeStep?.(name);
    const until = time.nowMs() + (retries && hasRetry ? customerMs.retries : 0);
    for (let attempts = 1; ; attempts += 1) {
      const status = await send(name, handle);
      const isOk = status !== undefined && status < 300;
      if (!isOk) onNoAnswer?.();
      const outcome = isOk ? 'ok' : status !== undefined && status < 500 ? 'refused' : 'no answer';
      if (outcome !== 'no answer' || time.nowMs() >= until) {
        steps.push({ name, attempts, outcome, ...(status && { status }), ...(actor && { actor }) });
        return isOk;
      }
      await time.sleep(customerMs.pause);
    }
  };
  const hasCart = !noise.includes('cart') || (await step('POST /carts', (api) => api.addToCart(order)));
  const { actors, steps: names, thinksMs = 0 }: Partial<Racing> = ofRace ? racing[ofRace.name] : {};
  const actorOf = (name: string): Actor => ({
    name,
    act: () =>
      step('POST /orders', (api) => api.order(order, name), name).then(() =>
        steps.filter(({ actor }) => actor === name),
      ),
  });
  if (actors) await race?.([actorOf(actors[0]), actorOf(actors[1])]);
  else if (names)
    for (const name of names) {
      if (!(await step(name, (api) => api.order(order, name)))) break;
      await time.sleep(thinksMs);
    }
  else if (hasCart) await step('POST /orders', (api) => api.order(order));
  if (habits?.includes('clean-up')) await step('DELETE /notes', (api) => api.order(order, 'clean-up'));
  return {
    steps,
    ...(actors && { actors }),
    mayRetry: hasRetry && steps.at(-1)?.outcome === 'no answer',
    repeatable: hasRetry ? steps.map(({ name }) => name) : [],
    subject: { title: 'order', journey: order.slice(0, idLengths.key), words: [] },
    ids: new Map([['id', order]]),
  };
}
