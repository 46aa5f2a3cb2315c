/** A run whose workload is journeys: each once without faults, then many under faults, then all checks. */

import type { Recorder } from '../../core/history/index.ts';
import { longestDurationMs } from '../config/index.ts';
import { errorsResult, isRead, type JourneyOutline, type Performance } from '../load/index.ts';
import {
  type Check,
  checksOf,
  type Deployment,
  evidenceOf,
  isBrokenStep,
  lastRound,
  pastBrokenPools,
  type Run,
  type Stage,
  settleChecks,
  stageInThread,
  totalsOf,
} from '../run/index.ts';
import { load, type OwnClients } from './drive/index.ts';

/** Writes `run.seen.journeys`. */
export async function exerciseJourneys(
  run: Run,
  deployment: Deployment,
  outlines: readonly JourneyOutline[],
): Promise<void> {
  const stage = await stageInThread(run, deployment);
  const { host } = stage;
  run.signal.throwIfAborted();
  run.signal.addEventListener('abort', () => void host.interrupt('the run was stopped'));
  let checks: Check[] = [];
  try {
    run.observer.phase('dry run');
    const problem = await dryRun(run, stage, outlines, checks);
    if (problem !== undefined) {
      stage.doubts.push('there had been no fault yet');
      return run.doubt(`the load did not begin: ${problem}`);
    }
    await remarkOnSpared(run, () => load(run, deployment, clientsOf(run, stage, outlines), stage.activity.background));
    checks = [...checksOf(host.performed.values()), ...totalsOf(outlines)];
    const { isWhole, remarks } = await stage.settler.heal('the load');
    for (const remark of remarks) run.remarks.add(remark);
    if (!isWhole) stage.doubts.push('not all nodes were running');
    run.enter('quiesce');
    await lastRound(run, stage, checks, true);
  } finally {
    run.seen.journeys = evidenceOf(stage, host.performed.values(), checks);
  }
}

/** Adds to `checks`. Returns why a load would show nothing. */
async function dryRun(
  run: Run,
  stage: Stage,
  outlines: readonly JourneyOutline[],
  checks: Check[],
): Promise<string | undefined> {
  const { host, settler, performer } = stage;
  const hold = async (more: readonly Check[]): Promise<boolean> => {
    checks.push(...more);
    await settleChecks(run, stage, more);
    return more.every(({ outcome }) => outcome.is === 'held');
  };
  for (const outline of outlines) {
    const { name } = outline;
    const journey = await pastBrokenPools(run, (isWhole) => host.perform(outline, { isFaultFree: () => isWhole }));
    journey.record.isDryRun = true;
    const problem = problemWithoutFaults(run, journey);
    if (problem !== undefined) return problem;
    await settler.untilQuiet(run.signal);
    if (!(await hold(checksOf([journey])))) return `\`check\` of ${name} doesn't hold without faults`;
    const unclaimed = await performer('unclaimed', journey.record.alone?.from ?? 0);
    if (unclaimed !== undefined)
      return `${unclaimed} carries no id of ${name}, so among many journeys its \`check\` could not find it; let the system pass on a t.id(), name the system's own id with t.follow(id), or count in \`checkAll\``;
    const remark = (text: string): void => run.remarks.add({ text, preventsValid: false });
    for (const step of journey.steps)
      if (step.outcome === 'refused')
        remark(`without any fault, ${step.name} of ${name} was refused${step.status ? ` with ${step.status}` : ''}`);
      else if (step.result === errorsResult) remark(`without any fault, ${step.name} of ${name} got only errors`);
    if (!outline.hasCheck && !outline.hasCheckAll) remark(`${name} has no \`check\`, so its effects are not judged`);
  }
  const writes = [...host.performed.values()].flatMap(({ steps }) => steps).filter(({ name }) => !isRead(name));
  if (writes.length > 0 && writes.every(({ outcome }) => outcome === 'refused'))
    return 'every step that writes is refused without faults';
  return (await hold(totalsOf(outlines))) ? stage.standIns.mistakes[0] : "`checkAll` doesn't hold without faults";
}

function problemWithoutFaults({ recorder }: Run, { record, steps }: Performance): string | undefined {
  if (record.thrown !== undefined) return `${record.name} fails without faults`;
  if (steps.length === 0) return `${record.name} has no steps; use t.fetch, or put other calls in t.step`;
  const wrong = steps.find(isBrokenStep);
  if (wrong === undefined) return undefined;
  const error = recorder.operations.findLast(
    (one) => one.key === record.key && one.error && one.f.endsWith(wrong.name),
  )?.error;
  return `${wrong.name} of ${record.name} fails without faults${error === undefined ? '' : `: ${error.message}`}`;
}

/** A short run has few faults. Whoever reads `valid` must know the links that they never met. */
async function remarkOnSpared({ links, seen, remarks }: Run, work: () => Promise<void>): Promise<void> {
  const written = new Set<string>();
  await work().finally(links.onTraffic(({ edge, effect }) => void (effect === 'applied' && written.add(edge))));
  const hit = new Set(seen.faults.flatMap(({ targets }) => targets));
  const spared = [...written].filter((link) => ![link, ...link.split('->')].some((part) => hit.has(part)));
  if (hit.size === 0 || spared.length === 0) return;
  const listed = spared.length > 5 ? `${spared.slice(0, 5).join(', ')} and others` : spared.join(', ');
  remarks.add({ text: `no fault hit the writes on ${listed}; \`harness explore\` tries each`, preventsValid: false });
}

/** The generator schedules whole journeys, but only their steps are operations of the history. */
function clientsOf({ clock }: Run, { host }: Stage, outlines: readonly JourneyOutline[]): OwnClients {
  const byName = new Map(outlines.map((outline) => [outline.name, outline]));
  const recorder: Pick<Recorder, 'append'> = {
    append: (entry) => Object.assign({ index: 0, time: clock.now() }, entry),
  };
  return {
    recorder,
    opDeadlineMs: longestDurationMs,
    client: {
      pureFunctions: [],
      async invoke({ f }) {
        const { steps } = await host.perform(byName.get(f) as JourneyOutline, { isUnderLoad: true });
        if (steps.every(({ outcome }) => outcome !== 'no answer')) return { type: 'ok', value: null };
        return { type: 'info', error: { code: 'indeterminate', message: 'a step got no answer' } };
      },
      close: () => host.interrupt('the load has ended'),
    },
  };
}
