/** A run whose workload is journeys: each once without faults, then many under faults, then all checks. */

import { errorsResult, isRead } from '../../../core/evidence/steps.ts';
import { longestDurationMs } from '../../config/index.ts';
import { codeSource } from '../../customers/index.ts';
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
} from '../../runs/index.ts';
import { type JourneyOutline, mixOf, type Performance } from '../../workloads/index.ts';
import { type Customers, openCustomers } from './customers/index.ts';
import { load, type OwnClients } from './drive/index.ts';
import type { Share } from './parts/index.ts';
import { needsBaseline } from './plan/index.ts';

/** Writes `run.seen.journeys`. */
export async function exerciseJourneys(
  run: Run,
  deployment: Deployment,
  outlines: readonly JourneyOutline[],
  share: Share,
): Promise<void> {
  let stage = await stageInThread(run, deployment);
  run.signal.throwIfAborted();
  run.signal.addEventListener('abort', () => void stage.host.interrupt('the run was stopped'));
  let checks: Check[] = [];
  let customers: Customers | undefined;
  try {
    const source = codeSource(outlines, async (copy, nodes) => {
      if (copy !== run) stage = await stageInThread(copy, nodes);
      return stage;
    });
    if (needsBaseline(run) || !outlines.every(isChecked))
      customers = await openCustomers(run, deployment, source, share);
    run.observer.phase('dry run');
    const problem = await dryRun(run, stage, outlines, checks);
    if (problem !== undefined) {
      stage.doubts.push('there had been no fault yet');
      return run.doubt(`the load did not begin: ${problem}`);
    }
    const obstacles = customers && isScheduled(run, stage, outlines) ? await customers.test() : undefined;
    if (obstacles?.length && needsBaseline(run)) return run.doubt(`the load did not begin: ${obstacles.join('; ')}`);
    for (const text of obstacles ?? []) run.remarks.add({ text, preventsValid: !outlines.some(isChecked) });
    run.signal.throwIfAborted();
    if (share.wishes.onPlanned) return run.doubt('its journeys have checks, so its faults come at their times');

    if (run.seen.effects === undefined && share.options.lane === undefined) {
      const checked = (): Promise<void> => loadOfChecked(run, deployment, stage, outlines);
      await (customers?.copy.instance.asItIs(checked) ?? checked());
    }
    checks = [...checksOf(stage.host.performed.values()), ...totalsOf(outlines)];
    if (checks.length > 0 || run.seen.effects === undefined)
      await lastRound(customers?.copy.run ?? run, stage, checks, true);
  } finally {
    run.seen.journeys = evidenceOf(stage, stage.host.performed.values(), checks);
    await customers?.close();
  }
}

const isChecked = ({ hasCheck, hasCheckAll }: JourneyOutline): boolean => hasCheck || hasCheckAll;

/** After the dry run. Otherwise the faults come at their times, and only the checks judge the load. */
function isScheduled(run: Run, { host }: Stage, outlines: readonly JourneyOutline[]): boolean {
  const hasUncheckedWrites = [...host.performed.values()].some(
    ({ outline, steps }) => !isChecked(outline) && steps.some(({ name }) => !isRead(name)),
  );
  const isJudged =
    (hasUncheckedWrites || !outlines.some(isChecked)) && run.config.checkers?.includes('effects') !== false;
  return isJudged || needsBaseline(run);
}

/** The generator schedules whole customers, but only their steps are operations of the history. */
async function loadOfChecked(
  run: Run,
  deployment: Deployment,
  stage: Stage,
  outlines: readonly JourneyOutline[],
): Promise<void> {
  const { clock, workload, remarks, links, seen } = run;
  const { host, settler, activity } = stage;
  for (const { name } of outlines.filter((one) => !isChecked(one)))
    remarks.add({ text: `${name} has no \`check\`, so its effects are not judged`, preventsValid: false });
  const written = new Set<string>();
  const clients: OwnClients = {
    workload: mixOf(workload.name, workload.description, outlines),
    recorder: { append: (entry) => Object.assign({ index: 0, time: clock.now() }, entry) },
    opDeadlineMs: longestDurationMs,
    client: {
      pureFunctions: [],
      async invoke({ f }) {
        const outline = outlines.find(({ name }) => name === f) as JourneyOutline;
        const { steps } = await host.perform(outline, { isUnderLoad: true });
        if (steps.every(({ outcome }) => outcome !== 'no answer')) return { type: 'ok', value: null };
        return { type: 'info', error: { code: 'indeterminate', message: 'a step got no answer' } };
      },
      close: () => host.interrupt('the load has ended'),
    },
  };
  await load(run, deployment, clients, activity.background).finally(
    links.onTraffic(({ edge, effect }) => void (effect === 'applied' && written.add(edge))),
  );
  // A short run without a plan has few faults. The user must know the links that they never met.
  const hit = new Set(seen.faults.flatMap(({ targets }) => targets));
  const spared = [...written].filter((link) => ![link, ...link.split('->')].some((part) => hit.has(part)));
  const listed = spared.length > 5 ? `${spared.slice(0, 5).join(', ')} and others` : spared.join(', ');
  if (seen.coverage === undefined && hit.size > 0 && spared.length > 0)
    remarks.add({ text: `no fault hit the writes on ${listed}; \`harness explore\` tries each`, preventsValid: false });

  const healed = await settler.heal('the load');
  for (const remark of healed.remarks) remarks.add(remark);
  if (!healed.isWhole) stage.doubts.push('not all nodes were running');
  run.enter('quiesce');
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
