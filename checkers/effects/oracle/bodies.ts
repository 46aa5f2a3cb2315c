/**
 * Compares the response to a write with what all fault-free runs have got, where the status says success. Reads are
 * left out, because one that differs is a symptom of a lost write, and must not excuse it.
 */
import type { ToldStep } from '../../../core/evidence/steps.ts';
import { linesOf, minus, stepInWords, withoutPolls } from '../model/index.ts';
import { reportsDelay, reportsFailure, reportsSuccess } from '../roles/index.ts';
import type { Comparison } from './compare.ts';

const shownMax = 3;
const varies = '?';
const nameOf = (field: string): string => field.slice(0, field.indexOf('='));
const fieldsOf = (step: ToldStep | undefined): readonly string[] => step?.gist?.fields ?? [];

/** The steps of the first run. A field that differs among the runs is masked, as `name=?`. */
export function steadySteps(runs: readonly (readonly ToldStep[])[]): readonly ToldStep[] {
  const all = runs.map(withoutPolls);
  return (all[0] ?? []).map((step, at) => {
    if (step.gist?.fields === undefined) return step;
    const seen = all.flatMap((steps) => (steps[at]?.name === step.name ? [fieldsOf(steps[at])] : []));
    const varying = seen.flat().filter((field) => !seen.every((others) => others.includes(field)));
    const fields = [...new Set([...seen.flat(), ...varying.map((field) => `${nameOf(field)}=${varies}`)])];
    return { ...step, gist: { ...step.gist, fields } };
  });
}

interface OtherBody {
  /** `addition`: it takes back nothing of the usual answer, as `replayed=true` or `state=pending`. */
  readonly is: 'failure' | 'change' | 'addition';
  readonly words: string;
}

function otherBodyOf(step: ToldStep, usual: ToldStep | undefined, endsFailedTest: boolean): OtherBody | undefined {
  const [fields, usuals] = [step.gist?.fields, usual?.gist?.fields];
  if (!fields || !usuals || step.outcome !== 'ok' || step.name !== usual?.name || step.result !== usual.result)
    return undefined;
  // An id has no digit now and then, so whatever takes the place of a `*` is no news.
  const isMaskedIn = (some: readonly string[], field: string): boolean =>
    [varies, '*'].some((mask) => some.includes(`${nameOf(field)}=${mask}`));
  const unusual = fields.filter((field) => !usuals.includes(field));
  const failures = fields.some(reportsSuccess) ? [] : unusual.filter(reportsFailure);
  if (failures.length > 0) return { is: 'failure', words: inWords(failures) };
  const added = unusual.filter((field) => !isMaskedIn(usuals, field) || reportsFailure(field));
  const gone = usuals.filter((field) =>
    isMaskedIn(usuals, field)
      ? !usuals.includes(`${nameOf(field)}=${varies}`) && !fields.map(nameOf).includes(nameOf(field))
      : !fields.includes(field),
  );
  // A service that swallows an error has no id to return. That tells the customer nothing, unless it notices.
  if (added.length === 0)
    return gone.length > 0 && endsFailedTest
      ? { is: 'change', words: `without ${inWords(gone.map(nameOf))}` }
      : undefined;
  const isChange = added.some(reportsFailure) || (gone.length > 0 && !added.some(reportsDelay) && step.attempts <= 1);
  return { is: isChange ? 'change' : 'addition', words: inWords(added) };
}

const inWords = (fields: readonly string[]): string =>
  fields
    .slice(0, shownMax)
    .map((field) => field.replace(/=#\w+$/, '=…'))
    .join(' ');

export interface ReadBodies {
  /**
   * A failure is the `result` of its step, which makes that another answer, as a 402 would. Any other difference is
   * what it has `said`, which is only an excuse.
   */
  readonly steps: readonly ToldStep[];
  /** The first step whose usual answer has given way to another, in words. */
  readonly otherBody: string | undefined;
}

export function readBodies(given: readonly ToldStep[], usual: readonly ToldStep[], hasTestFailed: boolean): ReadBodies {
  let otherBody: string | undefined;
  const steps = withoutPolls(given).map((step, at, all): ToldStep => {
    const other = otherBodyOf(step, usual[at], hasTestFailed && at === all.length - 1);
    if (other === undefined) return step;
    const { said = '', ...rest } = step;
    if (other.is === 'failure') return { ...rest, result: other.words };
    if (other.is === 'change') otherBody ??= stepInWords({ ...step, said: other.words });
    return { ...step, said: said || other.words };
  });
  return { steps, otherBody };
}

/**
 * Shows the effects of a step whose body has reported a failure as extra rows. Otherwise a true refusal and one that
 * has charged the customer would be one ending, and to accept the first would accept the second.
 */
export function withRefusedEffects(comparison: Comparison): Comparison {
  const { compared, differences } = comparison;
  const { oddStep, sinceOddStep, effects, missing, extra } = differences;
  const isRefused = fieldsOf(oddStep).some(reportsFailure) && oddStep?.result?.includes('=') === true;
  if (!isRefused || missing.length + extra.length > 0) return comparison;
  return {
    compared: { ...compared, same: linesOf(minus(effects, sinceOddStep)), with: linesOf(sinceOddStep) },
    differences: { ...differences, extra: sinceOddStep, unfamiliar: sinceOddStep },
  };
}

/** As far as the customer has come, and each at the first attempt. */
export const hasUsualStatuses = (steps: readonly ToldStep[], usual: readonly ToldStep[]): boolean =>
  steps.every((step, at) =>
    (['name', 'outcome', 'status', 'result', 'attempts'] as const).every((key) => step[key] === usual[at]?.[key]),
  );
