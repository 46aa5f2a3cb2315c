/**
 * `retry-storm` for a target that doesn't describe its retries. Each callee in turn fails fast, and later stalls, while
 * customers keep coming. A loop without back-off shows only under fast errors, and a queue of abandoned requests only
 * under a stall. The checker `storms` judges what the links have carried.
 */

import type { EdgeName } from '../../core/contracts/links.ts';
import { type FaultRecord, factsOf } from '../../core/evidence/index.ts';
import { isInner, lengthOf, sumIn } from '../../core/evidence/link-load.ts';
import {
  hasFailed,
  oneLayerTriesMax,
  recoveredAt,
  type StormFacts,
  sampleLeast,
  storm,
  stormInWords,
} from '../../core/evidence/storm.ts';
import { startRecording } from '../fault-recorder.ts';
import type { NemesisContext, ObservedVariant, PlannedFault, TargetProbe } from '../nemesis.ts';
import { readOptions } from '../options.ts';
import { NoLeader } from '../targets.ts';
import { cutConnections, failCallee, failureOf } from './fail-callee.ts';
import { isStillGrowing, watchFirstCustomers } from './length.ts';
import { loopsOf } from './loops.ts';
import type { Failed } from './tries.ts';

export { failCallee, unavailable } from './fail-callee.ts';

export const stormOptions = {
  durationMs: { default: 8000, description: 'how long the callee fails or stalls, milliseconds' },
  how: {
    default: 'usual',
    values: ['usual', 'stall', 'fail'],
    description:
      'stall (requests hang) or fail (503, or a reset); usual is both in turn, or a stall for a target with `retries`',
  },
  to: { default: '', description: 'the role or stand-in that fails; each callee in turn if empty' },
  max: { default: 0, description: 'how many times its usual requests a link may get; 0: 5, or 12 from one layer' },
} as const;

/** It is below two layers of three tries. */
const usualMax = 5;
/** For a system that recovers at once to show it, and for one that needs a little longer. */
const recoveryMs = { quick: 4000, planned: 8000 };
/** The warm-up and the two clean windows of a long run. */
const outsideFaultsMs = 22_000;
/** Customers who came just before the deadline may still be served. */
const lastCustomersSeconds = 8;
/** A storm of the usual length goes on for so many arrivals, and a slow pipeline has few. */
const arrivalsLeast = 2;

const optionsOf = (options: PlannedFault['options']) => readOptions({ nemesis: storm.nemesis, options }, stormOptions);
const waysOf = (how: string): readonly StormFacts['how'][] =>
  how === 'fail' || how === 'stall' ? [how] : ['fail', 'stall'];

export const stormOfCallees: ObservedVariant = {
  unless: 'retries',
  ignores: ['cutMs'],
  adds: ['to', 'max'],
  timeMs(callees, given) {
    const { durationMs, how, to } = optionsOf(given);
    return outsideFaultsMs + (to === '' ? callees : 1) * waysOf(how).length * (durationMs + recoveryMs.planned);
  },
  create: ({ recoverWithinMs }) => ({
    needs: { steadyLoad: true, patienceMs: recoverWithinMs + 1000 * lastCustomersSeconds },
    typicalDurationMs: (_target, given) => optionsOf(given).durationMs + recoveryMs.quick,
    plan: (_window, options) => [{ id: `${storm.nemesis}-1`, nemesis: storm.nemesis, atMs: 0, options }],
    expand,
    isLast: (record) => factsOf(record, storm)?.hasRecovered === false,
    inject: (fault, context, signal) => inject(fault, recoverWithinMs, context, signal),
  }),
};

/** One fault for each callee and each way. The storm of a random pair takes only one of them. */
function expand(fault: PlannedFault, { target }: NemesisContext, faultsMs: number): readonly PlannedFault[] {
  const { durationMs, how: asked, to } = optionsOf(fault.options);
  const callees = to === '' ? calleesOf(target) : [target.traffic?.roleOf(to) ?? to];
  const all = waysOf(asked).flatMap((how) => callees.map((callee) => ({ callee, how })));
  if (all.length === 0) return [fault];
  const turn = (Number(/\d+$/.exec(fault.id)?.[0] ?? 1) - 1) % all.length;
  const isOfPair = !fault.id.startsWith(storm.nemesis);
  const storms = isOfPair ? all.slice(turn, turn + 1) : all;
  const rounds = isOfPair ? 1 : Math.max(1, Math.floor(faultsMs / (all.length * (durationMs + recoveryMs.planned))));
  const planned = storms.map(stormInWords).join(', ');
  return Array.from({ length: rounds }, () => storms)
    .flat()
    .map(({ callee, how }, at) => ({
      ...fault,
      id: isOfPair ? fault.id : `${fault.id}.${at + 1}`,
      options: { ...fault.options, to: callee, how, planned },
    }));
}

/** Stand-ins and services come before stores, and the end of a chain first, since all its layers multiply there. */
function calleesOf({ traffic, services = [], standIns = [] }: TargetProbe): readonly string[] {
  const usual = traffic?.usual();
  if (traffic === undefined || usual === undefined) return [];
  const links = traffic
    .load()
    .links.filter(
      (link) =>
        isInner(link) && link.from !== link.to && (link.perCustomer !== undefined || sumIn(link.requests, usual) > 1),
    );
  const isService = (role: string): boolean => services.includes(role) || standIns.includes(role);
  const rankOf = (role: string): number =>
    isService(role) ? Number(links.some(({ from, to }) => from === role && isService(to))) : 2;
  return [...new Set(links.map(({ to }) => to))].sort().sort((a, b) => rankOf(a) - rankOf(b));
}

async function inject(
  fault: PlannedFault,
  recoverWithinMs: number,
  context: NemesisContext,
  signal: AbortSignal,
): Promise<FaultRecord> {
  const { durationMs, how: way, to: callee, max: stated } = optionsOf(fault.options);
  const { traffic } = context.target;
  const usual = traffic?.usual();
  if (traffic === undefined || usual === undefined || callee === '')
    throw new NoLeader('no service has called another, a store or a stand-in before the faults');
  const [how = 'fail'] = waysOf(way);
  const [max, oneLayerMax] = [stated || usualMax, stated || oneLayerTriesMax];
  const second = (): number => Math.floor(context.now() / 1e9);
  const untilSecond = (at: number): Promise<void> =>
    context.sleep(1000 * at - context.now() / 1e6, signal).catch(() => undefined);

  const apartSeconds = lengthOf(usual) / Math.max(1, sumIn(traffic.load().customers.arrived, usual));
  const isUsualLength = durationMs === stormOptions.durationMs.default;
  const leastMs = isUsualLength ? (traffic.surge?.leastMs ?? 1000 * arrivalsLeast * apartSeconds) : 0;
  // Links are counted by whole seconds.
  const failing = { from: second() + 1, to: second() + 1 + Math.ceil(Math.max(durationMs, leastMs) / 1000) };
  await untilSecond(failing.from);
  const recorder = startRecording(fault, context);
  context.note(stormInWords({ callee, how }));
  const covers = ({ from, to }: EdgeName): boolean =>
    traffic.roleOf(to) === callee && traffic.roleOf(from) !== callee && context.target.nodes.includes(from);
  const first = watchFirstCustomers(context.plane, 1e9 * (failing.from + Math.max(2, arrivalsLeast * apartSeconds)));
  // In a stall, every customer waits.
  const mayGoOn = (): boolean => how === 'fail' && isUsualLength && !signal.aborted && first.areUnanswered;
  const until = (async () => {
    await untilSecond(failing.to);
    while (mayGoOn() && isStillGrowing({ callee, usual, failing, oneLayerMax }, traffic.load()))
      await untilSecond(++failing.to);
  })().finally(first.stop);
  traffic.surge?.begin(until);
  const failed: Failed[] = [];
  const stopListening = context.plane.onTraffic((record) => {
    if (record.purpose !== 'setup' && hasFailed(record)) failed.push(record);
  });
  const cutAt = context.now();
  const cut = how === 'fail' ? cutConnections(covers, context.plane, recorder) : [];
  const hits = await failCallee(
    { id: fault.id, covers: ({ edge }) => covers(edge), actionOn: failureOf(how, until), until },
    context.plane,
    recorder,
  ).finally(stopListening);
  const healedAt = context.now();
  // On a link that the proxies can't read, the caller connects again and has no outage.
  const isRead = ({ from, to }: EdgeName): boolean =>
    traffic
      .load()
      .links.some(
        (link) => link.from === traffic.roleOf(from) && link.to === traffic.roleOf(to) && link.requests.length > 0,
      );
  const hasHit = hits > 0 || cut.some(isRead);
  recorder.prove(
    `requests to ${callee} ${how === 'fail' ? 'failed' : 'were stalled'}`,
    hasHit,
    hasHit
      ? `${hits} requests${cut.length === 0 ? '' : ` and ${cut.length} open connections`}`
      : 'none came that the proxies can read',
  );

  const watched = { callee, usual, failing, deadline: failing.to + Math.ceil(recoverWithinMs / 1000) };
  const hasRecovered = (): boolean => !hasHit || recoveredAt(watched, second(), traffic.load()) !== undefined;
  const lastSecond = watched.deadline + Math.max(lastCustomersSeconds, (sampleLeast.customers + 1) * apartSeconds);
  while (!signal.aborted && !hasRecovered() && second() < lastSecond) await untilSecond(second() + 1);
  const planned = String(fault.options['planned'] ?? stormInWords({ callee, how })).split(', ');
  const customers = sumIn(traffic.load().customers.arrived, failing);
  const loops = loopsOf(failed, cut, { cutAt, healedAt, customers }, traffic.roleOf);
  return {
    ...recorder.close(storm, {
      ...watched,
      how,
      max,
      oneLayerMax,
      planned,
      loops,
      watchedUntil: second(),
      hasRecovered: hasRecovered(),
    }),
    healedAt,
  };
}
