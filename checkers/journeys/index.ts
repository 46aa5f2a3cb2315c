/**
 * Journeys: did the checks that the user wrote hold? The run has asked them, since they read the living system. This
 * decides who is to blame for one that failed. A mistake in the user's own code is never a violation by the system.
 */
import type { RunEvidence } from '../../core/evidence/index.ts';
import type { CheckOutcome, JourneyRecord, JourneysEvidence } from '../../core/evidence/journeys.ts';
import type { CheckResult, Evidence } from '../../core/history/index.ts';
import { counted } from '../../core/util/counted.ts';
import { defined } from '../../core/util/defined.ts';
import type { Checker } from '../checker.ts';
import { collectFindings, invalidResult, resultMaker } from '../evidence/index.ts';

const question = 'Did each journey leave the system as its checks demand?';
const clauses = ['check', 'check-all'] as const;
const errorsShown = 5;
/** With fewer, faults alone may have hit them all. */
const leastToSuspect = 10;

export const journeys: Checker = {
  name: 'journeys',
  question,
  clauses,
  applies: (evidence) => evidence.journeys !== undefined && answersIn(evidence.journeys).length > 0,
  check: checkJourneys,
};

/** What one function of a journey came to. */
interface Answer {
  readonly name: string;
  readonly part: 'run' | 'check' | 'checkAll';
  readonly outcome: CheckOutcome;
  readonly journey?: JourneyRecord;
  /** Why a failed assertion is no violation. */
  readonly excuse: string | undefined;
}

export function checkJourneys({ journeys: seen, history }: Pick<RunEvidence, 'journeys' | 'history'>): CheckResult {
  const answers = seen === undefined ? [] : answersIn(seen);
  const performed = seen?.performed ?? [];
  const examined = {
    journeys: performed.length,
    completed: performed.filter(({ ok }) => ok).length,
    checks: answers.filter(({ part }) => part !== 'run').length,
  };
  const wrong = answers.filter(({ outcome }) => outcome.is !== 'held');
  const steps = Map.groupBy(wrong.length === 0 ? [] : history, ({ key }) => key ?? '');
  const findings = collectFindings<(typeof clauses)[number]>();
  const open: Evidence[] = [];
  for (const { name, part, outcome, journey, excuse } of wrong) {
    if (outcome.is === 'held') continue;
    const message = outcome.message.replace(/\.$/, '');
    const subject = journey && {
      title: `${name} ${journey.key}`,
      journey: journey.key,
      words: journey.words,
      ...defined({ alone: journey.alone }),
    };
    const found = {
      ...defined({ operations: journey && steps.get(journey.key)?.map(({ index }) => index) }),
      data: defined({ subject, stack: outcome.stack || undefined }),
    };
    if (outcome.is === 'failed' && excuse === undefined) {
      const waited =
        part === 'run' ? '' : ` That was still so after ${(seen?.horizonMs ?? 0) / 1000} s without work (--horizon).`;
      findings.violation(part === 'checkAll' ? 'check-all' : 'check', {
        ...found,
        summary: `${name}: ${message}.${waited}`,
      });
    } else {
      const what = outcome.is === 'failed' ? `failed (${message}), but ${excuse}` : `came to no result: ${message}`;
      open.push({ ...found, kind: 'context', summary: `\`${part}\` of ${name} ${what}.` });
    }
  }
  const shown = open.slice(0, errorsShown);
  if (findings.total > 0) return invalidResult(question, findings, examined, shown);
  const result = resultMaker(question, examined, shown);
  if (open[0] !== undefined)
    return result('unknown', open[0].summary + (open.length > 1 ? ` ${open.length - 1} more are open.` : ''));
  if (answers.length === 0) return result('unknown', 'No journey with a check was performed.');
  const broken = performed.filter(({ thrown }) => thrown !== undefined);
  const errors =
    broken.length === 0
      ? ''
      : ` ${broken.length} ended with an error of their own code, the first: ${broken[0]?.thrown?.message}.`;
  return result('valid', heldChecksInWords(examined) + errors);
}

export const heldChecksInWords = ({ checks = 0, completed = 0, journeys: all = 0 }: CheckResult['examined']): string =>
  counted`${checks} check[s] held; ${String(completed)} of ${all} journey[s] had only steps that were ok.`;

function answersIn({ performed, totals, doubts: [doubt] }: JourneysEvidence): readonly Answer[] {
  const brokenOff = ({ thrown }: JourneyRecord): string | undefined =>
    thrown?.is === 'error' ? `\`run\` had ended early: ${thrown.message}` : undefined;
  const single = [...Map.groupBy(performed, ({ name }) => name)].flatMap(([name, ofName]) => {
    const failsAlways =
      ofName.length >= leastToSuspect &&
      ofName[0]?.isDryRun === true &&
      ofName.every(({ check, ok }) => !ok || check?.is === 'failed')
        ? 'so it does for every journey that was completed, also for those that met no fault: does it count what other customers did?'
        : undefined;
    return ofName.flatMap((journey): Answer[] => {
      const { thrown, check } = journey;
      const excuse = doubt ?? brokenOff(journey);
      const answers: Answer[] = [];
      // An error of `run` costs only its journey, as long as a check has looked at what it left.
      if (thrown !== undefined && (thrown.is === 'failed' || check === undefined))
        answers.push({ name, part: 'run', outcome: thrown, journey, excuse });
      if (check !== undefined)
        answers.push({
          name,
          part: 'check',
          outcome: check,
          journey,
          excuse: excuse ?? (ofName[0]?.ok ? failsAlways : undefined),
        });
      return answers;
    });
  });
  // `checkAll` may rely on what each `run` notes in its module.
  const excuse = doubt ?? performed.map(brokenOff).find((reason) => reason !== undefined);
  return [...single, ...totals.map(({ name, check }): Answer => ({ name, part: 'checkAll', outcome: check, excuse }))];
}
