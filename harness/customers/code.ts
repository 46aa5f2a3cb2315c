/** Explores the journeys that `defineJourney` has made. */

import { reportsFailure, reportsSuccess } from '../../checkers/effects/index.ts';
import { type CheckOutcome, idLengths } from '../../core/evidence/journeys.ts';
import type { ToldStep } from '../../core/evidence/steps.ts';
import { defined } from '../../core/util/defined.ts';
import { askAll, type Check, checksOf, stageInThread, totalsOf } from '../runs/index.ts';
import { type JourneyOutline, type Performance, toldIn } from '../workloads/index.ts';
import { type Reads, readsOf } from './reads.ts';
import type { JourneySource, Visit } from './source.ts';
import { StepTimes } from './step-times.ts';

export function codeSource(outlines: readonly JourneyOutline[], stageOf = stageInThread): JourneySource {
  const times = new StepTimes();
  const outlineOf = (name: string): JourneyOutline => outlines.find((one) => one.name === name) as JourneyOutline;
  return {
    journeys: outlines.map(({ name }) => name),
    checksEverything: outlines.some(({ hasCheckAll }) => hasCheckAll),
    async open(run, deployment) {
      const stage = await stageOf(run, deployment);
      const readsIn = async ({ record, reads = [], steps }: Performance): Promise<Reads> =>
        readsOf(stage, reads, steps, await stage.performer('idsOf', record.key).catch(() => new Map()));
      const ask = async ({ record: { thrown } }: Performance, some: readonly Check[]): Promise<CheckOutcome> => {
        if (thrown !== undefined) return together([thrown]);
        await askAll(run, stage, some);
        return together(some.map(({ outcome }) => outcome));
      };
      return {
        stage,
        isSparing: () => stage.host.isSparing,
        async arrive(name) {
          const journey = await stage.host.perform(outlineOf(name), { isUnderLoad: true, keepsReads: true });
          const { key, thrown } = journey.record;
          const reads = await readsIn(journey);
          return {
            key,
            ids: withHeader(reads.ids, key),
            readsIn: () => reads,
            failure: thrown?.message,
            steps: toldIn(journey).map(withOutcomeOnly),
            ...defined({
              mistake: thrown?.is === 'error' ? thrown.message : undefined,
              check: journey.outline.hasCheck ? () => ask(journey, checksOf([journey])) : undefined,
            }),
          };
        },
        async visit(name, { beforeStep, ...customer }) {
          const outline = outlineOf(name);
          const journey = await stage.host.perform(outline, {
            race: () => Promise.resolve(),
            ...customer,
            ...(beforeStep && { beforeStep: (step, soFar) => beforeStep(step, () => readsIn(soFar)) }),
            ...(run.config.opDeadlineMs === undefined &&
              times.mannerOf(name, customer.isFaultFree === true, customer.compileMs)),
            keepsReads: true,
            isFaultFree: () => customer.isFaultFree === true,
          });
          const { key, words, thrown } = journey.record;
          const checks = [...checksOf([journey]), ...totalsOf(outlines)];
          const reads = await readsIn(journey);
          return {
            reads,
            steps: toldIn(journey).map(withOutcomeOnly),
            mayRetry: journey.mayRetry === true,
            repeatable: [...journey.repeatable],
            subject: { title: name, journey: key, words },
            ids: withHeader(reads.ids, key),
            ...defined({
              actors: journey.actors && ([...journey.actors.keys()] as [string, string]),
              hasOverlap: journey.hasOverlap,
              firstError: journey.record.ok
                ? undefined
                : run.recorder.operations.find((one) => one.key === key && one.error)?.error?.message,
              mistake: thrown?.is === 'error' ? thrown.message : stage.doubts[0],
              check: checks.length > 0 || thrown !== undefined ? () => ask(journey, checks) : undefined,
              recheck: outline.hasCheck ? () => ask(journey, checksOf([journey])) : undefined,
            }),
          };
        },
      };
    },
  };
}

/** A service may store the headers of a request. */
const withHeader = (ids: Visit['ids'], key: string): Visit['ids'] =>
  new Map([...ids, ['journey-header', key.padEnd(idLengths.id, '0')]]);

/** All that have failed, each with the values that it compared. An error before them hides them. */
function together(outcomes: readonly CheckOutcome[]): CheckOutcome {
  const first = outcomes.find(({ is }) => is !== 'held') ?? { is: 'held' };
  if (first.is !== 'failed') return first;
  const messages = outcomes.flatMap((one) =>
    one.is === 'failed' ? `${one.message}${one.values === undefined ? '' : ` (${one.values})`}` : [],
  );
  return { ...first, message: [...new Set(messages)].join('; and ') };
}

/** A journey in code says with its `check` what else matters in a response. */
function withOutcomeOnly(step: ToldStep): ToldStep {
  const fields = step.gist?.fields?.filter((field) => reportsFailure(field) || reportsSuccess(field));
  return fields === undefined ? step : { ...step, gist: { fields } };
}
