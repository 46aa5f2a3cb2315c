/** Collects real examples for the report's proofs, from trials under load that have passed. */

import type { Change } from '../../../../../checkers/effects/index.ts';
import { bestExamples, type ProofExample } from '../../../../../core/evidence/proof-examples.ts';
import { type TakeoverFacts, takeover } from '../../../../../core/evidence/takeover.ts';
import { failedCallsOf, statementOf } from '../../../../learn/index.ts';
import {
  isTableOf,
  objectsOf,
  type PlannedFailure,
  type PlannedTrial,
  type SeenSeam,
  seamsWhileServing,
} from '../../../../plan/index.ts';
import { entriesOf } from '../../../verdict/index.ts';
import type { Injected } from '../inject.ts';
import type { AttemptContext } from '../types.ts';
import { Exchanges } from './exchanges.ts';
import { type NewRow, repeatedCallIn } from './repeated-call.ts';
import { staleWriteIn } from './stale-write.ts';

interface Passed extends Pick<Injected, 'takeover'> {
  readonly trial: PlannedTrial;
  /** Of its customer. */
  readonly changes: readonly Change[];
  readonly seams: readonly SeenSeam[];
  /** Among others: is this request one of its customer? */
  isOwn?(request: { readonly receivedAt: number }): boolean;
}

export interface Examples {
  /** Call it when the attempt has ended, however it has. */
  stop(): void;
  take(passed: Passed): Promise<void>;
}

const markNs = 1e9;

const lastOf = ({ planned }: PlannedTrial): PlannedFailure | undefined => planned.at(-1);
const isOf = (failure: string, trial: PlannedTrial): boolean => lastOf(trial)?.kind.name === failure;

/** Call it before the faults are in place. `undefined`: these trials can show nothing. */
export async function watchForExamples(
  context: AttemptContext,
  trials: readonly PlannedTrial[],
): Promise<Examples | undefined> {
  const { system, roleOf } = context.instance;
  const paused = trials.find((trial) => isOf(takeover.nemesis, trial) && trials.length === 1);
  if (context.load === undefined || !(paused ?? trials.some((trial) => isOf('lost-response', trial)))) return undefined;
  const { from, to } = (paused && lastOf(paused)?.seam) ?? {};
  const ends = system.nodes.filter(({ name }) => [from, to].includes(roleOf(name)));
  const follow = () => ({
    at: system.clock.now(),
    readers: Promise.all(
      ends.map(async ({ name }) => [name, await system.followLog?.(name).catch(() => undefined)] as const),
    ),
  });
  // What a node has printed before the end of the pause is no word on the stale write.
  const marks = [follow()];
  const stopMarking = system.plane.onTraffic(({ endedAt }) => {
    if (paused && endedAt - (marks.at(-1)?.at ?? 0) > markNs) marks.push(follow());
  });
  const exchanges = new Exchanges(system.plane);
  const staleWriteOf = async (facts: TakeoverFacts, { seams }: Passed): Promise<ProofExample | undefined> => {
    const readers = (await marks.findLast(({ at }) => at < facts.resumedAt - markNs / 2)?.readers) ?? [];
    const logs = await Promise.all(readers.map(async ([name, read]) => [name, (await read?.()) ?? ''] as const));
    const check = seams.find(({ record }) => record && record.receivedAt === facts.staleWrite.check?.at);
    return staleWriteIn(exchanges.all, facts, new Map(logs), check && statementOf(check));
  };
  return {
    stop() {
      exchanges.stop();
      stopMarking();
    },
    async take(passed) {
      const { facts } = passed.takeover ?? {};
      // An example shows what the successor had written before.
      if (facts?.isStaleFirst) return;
      keep(context, facts ? await staleWriteOf(facts, passed) : repeatOf(context, exchanges, passed));
    },
  };
}

function repeatOf(context: AttemptContext, { all }: Exchanges, passed: Passed): ProofExample | undefined {
  const { trial, isOwn = () => true } = passed;
  const [planned, { roleOf }] = [lastOf(trial), context.instance];
  if (planned === undefined || !isOf('lost-response', trial)) return undefined;
  const own = all.filter(({ record }) => isOwn(record) && roleOf(record.to) === planned.seam.to);
  const lost = own.findLast(({ record }) => record.faults.includes('response-dropped'));
  return lost && repeatedCallIn(own, lost, rowsOf(context, planned, passed));
}

/** In the tables that this request writes by itself, through its callee, or at a stand-in. */
function rowsOf(
  { instance, changeLog, oracle }: AttemptContext,
  planned: PlannedFailure,
  { trial, changes, seams }: Passed,
): readonly NewRow[] {
  const { from, to, request } = planned.seam;
  const call = seams.find((one) => one.from === from && one.to === to && one.request === request) ?? planned.seam;
  const objects = [call, ...seamsWhileServing(call, seams)].flatMap(objectsOf);
  const ofStandIn = failedCallsOf([planned], instance.system.standIns.calls);
  return changes.flatMap((change) => {
    const { is, table, key } = change;
    const isWritten = ofStandIn.includes(table) || objects.some((object) => isTableOf(object, table));
    const row = changeLog.latest.tables.find(({ name }) => name === table)?.rows.get(key);
    return is === 'added' && isWritten && row !== undefined
      ? { table, row, role: oracle.roleOf(trial.journey, change) }
      : [];
  });
}

function keep({ recorder }: AttemptContext, example: ProofExample | undefined): void {
  const earlier = entriesOf(recorder.log, 'example').map((one) => one.example);
  if (example && bestExamples([...earlier, example]).includes(example)) recorder.add({ is: 'example', example });
}
