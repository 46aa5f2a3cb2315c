/** An API and a worker in simulated time. The audit, the experiments and the judge are the real ones. */
import { effects } from '../../../../checkers/effects/index.ts';
import { noEvidence } from '../../../../core/evidence/run.ts';
import { changesBetween, Masks, Noise, readRulings, withNames } from '../../../baseline/index.ts';
import { createRandom } from '../../../load/index.ts';
import { checkLimits } from '../../../run/index.ts';
import { Settler } from '../../../run/stage/settle.ts';
import type { Row, Snapshot } from '../../../targets/index.ts';
import { Audit } from '../../customers/audit.ts';
import type { LoadCustomer } from '../../effects/index.ts';
import { Admission } from '../../plan/aim/admission.ts';
import { unplaced } from '../../verdict/index.ts';
import { Experiments } from '../index.ts';

export interface Blueprint {
  readonly seed: number;
  readonly faults: number;
  /** How many customers each fault touches. With one, it is aimed. */
  readonly breadth: number;
  /** For each of the three steps of an order. */
  readonly stepMs: number;
  /** `false`: a parcel refers to no order, so only their sum is known. */
  readonly hasOwners: boolean;
  /** What the second fault does. */
  readonly bug?: 'loss' | 'double' | 'stuck worker' | 'refusals' | 'some refusals';
  /** So many repeats of that fault do nothing, as if they had missed a race. */
  readonly misses?: number;
  /** How long the worker needs after a restart, although it counts as ready. */
  readonly bootMs?: number;
  /** After the rehearsal, one customer in so many gets this many parcels. */
  readonly variation?: { readonly oneIn: number; readonly parcels: number };
  /** After the rehearsal, every third customer is refused, with or without faults. */
  readonly isOverloaded?: boolean;
  /** The parcels, or all orders, run out after so many customers. A restart refills what is in memory. */
  readonly quota?: { readonly after: number; readonly of: 'parcels' | 'orders'; readonly isInMemory?: boolean };
}

const idPrefix = 'qpipe000';
const horizonMs = 2000;
const step = { name: 'POST /orders', outcome: 'ok', status: 201, attempts: 1 } as const;

export async function verdictOf(blueprint: Blueprint, remarks = new Set<{ readonly text: string }>()) {
  const { seed, faults, breadth, stepMs, hasOwners, bug, variation, quota, bootMs = 0 } = blueprint;
  const random = createRandom(seed, 'pipeline');
  const tables = { orders: new Map<string, Row>(), parcels: new Map<string, Row>() };
  const jobs: { id: string; stage: number; parcels: number }[] = [];
  const customers: LoadCustomer[] = [];
  const requests = { changedAt: 0, lastSeenAt: new Map() };
  let [nowMs, workedMs, visits, bootedMs] = [0, 0, 0, 0];
  let [refilledAt, misses] = [0, blueprint.misses ?? 0];
  let outage: Blueprint['bug'];

  /** The worker takes the orders in turn, and its requests look like idle polls. */
  async function sleep(ms: number) {
    nowMs += Math.max(0, ms);
    for (; workedMs + stepMs <= nowMs; workedMs += stepMs) {
      const job = outage === 'stuck worker' || workedMs < bootedMs ? undefined : jobs.shift();
      if (job === undefined) continue;
      tables.orders.set(job.id, { id: job.id, state: ['paid', 'packed', 'sent'][job.stage] });
      if (job.stage < 2) jobs.push({ ...job, stage: job.stage + 1 });
      else
        for (let at = 0; at < job.parcels; at += 1)
          tables.parcels.set(`${tables.parcels.size}`, hasOwners ? { order: job.id } : { size: 'S' });
    }
  }
  const clock = { now: () => nowMs * 1e6, sleep };
  const snapshot = (): Snapshot => ({
    unread: [],
    tables: Object.entries(tables).map(([name, rows]) => ({ name, kind: 'rows', rows: new Map(rows) })),
  });

  async function arrive(times = 1) {
    const key = idPrefix + (++visits).toString(36).padStart(5, '0');
    const [id, from] = [`${key}000`, clock.now() + 1];
    const lacking = quota && visits > refilledAt + quota.after ? quota.of : undefined;
    const varies = variation && visits > 9 && random.float() < 1 / variation.oneIn;
    const isShed = blueprint.isOverloaded && visits > 9 && visits % 3 === 0;
    const isRefused =
      isShed || outage === 'refusals' || (outage === 'some refusals' && visits % 2 === 0) || lacking === 'orders';
    if (!isRefused) {
      tables.orders.set(id, { id, state: 'new' });
      jobs.push({ id, stage: 0, parcels: lacking ? 0 : times * (varies ? variation.parcels : 1) });
    }
    await sleep(10);
    requests.changedAt = clock.now();
    const customer: LoadCustomer = {
      ...{ key, journey: 'buy', from, to: clock.now(), ids: new Map([['id', id]]), sent: new Map() },
      outcome: isRefused ? 'failed' : 'served',
      answers: [[isRefused ? { ...step, outcome: 'refused', status: 400 } : step]],
      ...(isRefused && { complaint: { text: '400', told: 'an answer' } }),
    };
    customers.push(customer);
    return customer;
  }

  const runs = [];
  while (runs.length < 3) {
    const before = snapshot();
    const { ids } = await arrive();
    await sleep(4 * stepMs);
    runs.push({ ids, earlier: [], path: [], changes: withNames(changesBetween(before, snapshot()), ids) });
  }
  customers.length = 0;
  const rulings = readRulings('none.accepted.yaml');
  const masks = new Masks(rulings.isIgnored);
  masks.learn(runs.map(({ changes }) => changes));
  const done = masks.effectsOf(runs[0]?.changes ?? []);
  const path = done.map((last) => {
    const earlier = last.table === 'orders' ? ['new', 'paid', 'packed'] : [];
    return { forms: [...earlier.map((state) => ({ ...last, cells: new Map(last.cells).set('state', state) })), last] };
  });
  const journeys = [{ name: 'buy', runs, seams: [], steps: [step], states: [[], done], path }];

  const { signal } = new AbortController();
  const stalls = { totalNs: () => 0 };
  const activity = { untilQuiet: () => sleep(1500), markChanged() {}, changedAt: 0, background: { polls: [] } };
  const settler = new Settler({
    clock,
    stalls,
    horizonMs,
    activity: activity as never,
    startNodes: async () => ({ isWhole: true, remarks: [] }),
  });
  const kill = async () => {
    outage = undefined;
    if (quota?.isInMemory) refilledAt = visits;
    bootedMs = nowMs + bootMs;
  };
  const system = {
    clock,
    signal,
    settler,
    kill,
    ends: [],
    nodes: [{ name: 'app', role: 'app' }],
    standIns: { calls: [] },
    state: { stores: [], age: async () => 0 },
  };
  const instance = { system, startEndedNodes: async () => false };
  const changeLog = {
    noise: new Noise(),
    latest: snapshot(),
    take: async (): Promise<unknown> => Object.assign(changeLog, { latest: snapshot() }),
  };
  const run = {
    idPrefix,
    clock,
    signal,
    stalls,
    remarks,
    seen: {},
    config: { rate: 3, recoverWithinMs: 5000 },
    links: { hasCalled: () => true },
    observer: { note() {}, phase() {} },
  };
  const crowd = { requests, customers, arrive: () => arrive(), idle: async () => undefined };
  const baselines = { journeys, references: journeys, questions: [], doubts: [] };
  const audit = new Audit(
    run as never,
    { masks, rulings, instance, changeLog } as never,
    baselines as never,
    crowd as never,
  );
  const experiments = new Experiments({
    run,
    instance,
    baselines,
    audit,
    crowd,
    aim: { admission: new Admission() },
  } as never);
  const { records, recorded } = experiments.faults;

  async function load(count: number) {
    for (let at = 0; at < count; at += 1) await arrive().then(() => sleep(300));
  }
  async function inject(name: string, isRepeat?: true) {
    const does = name === 'buy: 1' && !(isRepeat && misses-- > 0) ? bug : undefined;
    const startedAt = clock.now();
    const { key } = await arrive(does === 'loss' ? 0 : does === 'double' ? 2 : 1);
    outage ??= does;
    await load(breadth - 1);
    const fault = { id: `fault-${records.length}`, nemesis: breadth === 1 ? 'lost-response' : 'partition' };
    records.push({
      ...fault,
      targets: [],
      proofs: [],
      startedAt,
      healedAt: clock.now(),
      facts: breadth === 1 ? { inWords: name, customers: [key] } : {},
    });
    recorded.push({
      ...fault,
      name,
      journey: 'buy',
      failure: unplaced(fault.nemesis, name),
      command: '',
      ...(isRepeat && { isRepeat }),
    });
    await sleep(300);
    return records.at(-1);
  }

  await load(6);
  await audit.rest();
  await load(10);
  for (let at = 0; at < faults; at += 1) await inject(`buy: ${at}`).then(() => load(2));
  await load(6);
  await experiments.finish((id) => inject(recorded.find((one) => one.id === id)?.name ?? '', true));
  const evidence = { ...noEvidence, workload: 'buy', faults: records, effects: await audit.rest() };
  return (await effects.check(evidence, checkLimits)).verdict;
}
