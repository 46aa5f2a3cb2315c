/**
 * Names what is wrong with an ending. The promise: each effect happens once, or not at all and the customer wasn't told
 * otherwise. A guess may choose between invalid and review, but never makes an ending expected. A new ending is a rule
 * here, and a line in `endingKinds`.
 */

import type { Ending, EndingKind } from '../../../core/evidence/exploration.ts';
import type { ToldStep } from '../../journeys/host/performance.ts';
import type { Busy } from '../../journeys/quiet/index.ts';
import {
  asShown,
  countOf,
  type Effect,
  type Form,
  isOutside,
  isWaiting,
  linesOf,
  stepInWords,
  tablesOf,
} from '../model/index.ts';
import { briefLineOf, briefly } from './brief.ts';
import type { Comparison, Differences } from './compare.ts';
import { mayBeCode, overshootsOf } from './overshoot.ts';
import { formsOn, onlyLacksColumns, tornIn } from './path.ts';
import { differenceIn, lacking, listed, times } from './summary.ts';

export interface Wrong extends Pick<Ending, 'kind' | 'summary' | 'isOutside'> {
  /** No timer can put it right, so a trial doesn't wait for one. */
  readonly isFinal?: true;
}

/** What the state doesn't show. */
export interface Circumstances {
  /** What the journey's check says. */
  readonly failedCheck?: string | undefined;
  /** Why the system never became quiet. */
  readonly busy?: Busy | undefined;
  /** What later customers without faults got, if that was not what the first ones got. */
  readonly laterCustomers?: string | undefined;
  /** Roles whose nodes have ended for good, and those that have crashed if the accept file forbids that. */
  readonly died?: readonly string[];
  readonly crashed?: readonly string[];
  /** The step that a customer who retries could not get through. */
  readonly unanswered?: string | undefined;
  /** A sender of mail may not know whether it has sent one, so it is right to send it again. */
  readonly mayRepeatMail?: boolean;
  /** The tables of the calls that the trial has made fail. */
  readonly failedCalls?: readonly string[];
  /** A store that the trial has killed, and that was not told to keep its data. */
  readonly forgetful?: string | undefined;
  /** Repeated alone, the trial came right after this time, which is beyond the horizon. */
  readonly repairedAfterMs?: number;
}

/** All that is known of an ending. */
export interface Facts extends Comparison, Differences, Circumstances {
  /** A row shows that its work is being tried again. */
  readonly isRetrying?: boolean;
}

/** A text is the summary. */
type Found = string | (Omit<Wrong, 'kind'> & { readonly kind?: EndingKind }) | false | undefined;

interface Rule {
  readonly kind: EndingKind;
  find(facts: Facts): Found;
}

const restless = 'the system never comes to rest';

/** The first that applies names the ending. */
const rules: readonly Rule[] = [
  {
    kind: 'stuck',
    find: ({ laterCustomers: got }) => got && `the system does not recover: for later customers, ${got}`,
  },
  {
    kind: 'repaired',
    find: (facts) =>
      facts.repairedAfterMs !== undefined &&
      `${facts.failedCheck ?? differenceIn(facts)}, until it is repaired after ${Math.ceil(facts.repairedAfterMs / 1000)} s; raise --horizon`,
  },
  // Before those that an entry may accept without naming the crash.
  {
    kind: 'crashed',
    find: ({ crashed = [], failedCheck }) => crashed.length > 0 && !failedCheck && `${crashed.join(', ')} crashes`,
  },
  { kind: 'doubled', find: doubledRow },
  { kind: 'died', find: ({ died = [] }) => died.length > 0 && `${died.join(', ')} ends, and has no restart policy` },
  {
    kind: 'stuck',
    find: ({ busy, failedCheck }) =>
      busy?.kind === 'work' && `${restless}${failedCheck === undefined ? `: ${busy.text}` : `, and ${failedCheck}`}`,
  },
  { kind: 'review', find: ({ busy }) => busy && `${restless}: ${busy.text}` },
  { kind: 'lost', find: lost },
  { kind: 'check', find: ({ failedCheck }) => failedCheck },
  { kind: 'doubled', find: doubledStep },
  { kind: 'refused but done', find: refusedButDone },
  { kind: 'torn', find: torn },
  { kind: 'half done', find: halfDone },
  {
    kind: 'review',
    find: ({ told, steps, endsInErrorType }) =>
      told === 'another answer' &&
      !endsInErrorType &&
      `the customer got another answer than without faults: ${steps.at(-1)}`,
  },
  {
    kind: 'review',
    // An earlier rule has taken all else that is doubled.
    find: ({ doubled, extra, missing }) =>
      doubled.length > 0 &&
      doubled.length === extra.length + missing.length &&
      `a mail is sent again, because its sender can't know that it arrived: ${linesOf(doubled)[0]}`,
  },
  { kind: 'unfinished', find: unfinished },
  {
    kind: 'review',
    find(facts) {
      const differing = [...facts.missing, ...facts.extra];
      return differing.length > 0 && { summary: differenceIn(facts), ...weightOf(differing) };
    },
  },
  {
    kind: 'review',
    find: ({ unanswered }) => unanswered && `${unanswered} still gets no answer after the failure is over`,
  },
];

/** `undefined`: the ending is expected. */
export function judge(facts: Facts): Wrong | undefined {
  for (const { kind, find } of rules) {
    const found = find(facts);
    if (!found) continue;
    const wrong: Wrong = typeof found === 'string' ? { kind, summary: found } : { kind, ...found };
    if (facts.forgetful === undefined || ['doubled', 'crashed', 'died'].includes(kind)) return wrong;
    return {
      ...wrong,
      kind: 'review',
      summary: `${wrong.summary}; but ${facts.forgetful} was not told to keep its data (appendonly yes)`,
    };
  }
  return undefined;
}

export const weightOf = (effects: readonly Effect[]): Pick<Wrong, 'isOutside'> =>
  effects.some(isOutside) ? { isOutside: true } : {};

const brief = (form: Form): string => briefly([form], []).join();
const hostOf = (table: string): string => table.split('/', 1).join();

/** What no fault-free run has may be compensation, and a waiting message may be the missing effect on its way. */
const hasStopped = ({ unfamiliar, extra, isRetrying, path }: Facts): boolean =>
  unfamiliar.every((effect) => onlyLacksColumns(effect, formsOn(path))) &&
  !extra.some(isWaiting) &&
  isRetrying !== true;

function doubledRow({ doubled, effects, usualCount, failedCheck, mayRepeatMail }: Facts): Found {
  const rows = doubled.filter(({ kind }) => !(kind === 'mail' && mayRepeatMail));
  const row = rows.find(isOutside) ?? rows[0];
  if (row === undefined) return undefined;
  const text = `${briefLineOf(row)} is there ${times(countOf(row, effects))} instead of ${times(usualCount(row))}`;
  return { summary: failedCheck === undefined ? text : `${failedCheck}: ${text}`, isFinal: true, ...weightOf(rows) };
}

/** It is not final, because a reservation that was made twice may be released. */
function doubledStep({ unfamiliar, extra, path }: Facts): Found {
  const overshoots = unfamiliar.map((effect) =>
    overshootsOf(effect, path).find(({ columns }) => !columns.some((one) => mayBeCode(effect, one))),
  );
  const [first] = overshoots;
  if (first === undefined || overshoots.includes(undefined) || extra.some(isWaiting)) return undefined;
  const {
    effect,
    columns: [column = ''],
    usual,
  } = first;
  const verb = effect.is === 'changed' ? 'has moved by' : 'is';
  return `${effect.table}.${column} ${verb} ${effect.cells.get(column) ?? ''} instead of ${usual.cells.get(column) ?? ''}, so a step was repeated`;
}

function lost(facts: Facts): Found {
  const absent = lacking(facts);
  if (facts.told !== 'success' || facts.saysOtherwise || absent.length === 0 || !hasStopped(facts)) return undefined;
  const what = absent.some(isOutside)
    ? `nothing was sent to ${listed(tablesOf(absent.filter(isOutside)))}`
    : differenceIn({ missing: absent, extra: [] });
  return { summary: facts.failedCheck ?? `the customer was told of success, but ${what}`, ...weightOf(absent) };
}

/** These statuses ask the customer to come again. GraphQL has no statuses, so there the name of the result tells. */
const isRefusal = ({ outcome, status = 0, result = '' }: ToldStep): boolean =>
  (outcome === 'refused' && ![408, 409, 429].includes(status)) || /Declined|Denied|Rejected|Refused/.test(result);

/** A call that only asks is harmless, although it is a POST. */
const asks = /check|verif|valid|score|fraud|risk|quote|estimate|search|quer|look|token|intent|session|rate|tax/i;
export const onlyAsks = (table: string): boolean => asks.test(table.slice(table.indexOf('/')).replace('checkout', ''));

function refusedButDone({ oddStep, steps, sinceOddStep, unfamiliar, failedCalls = [] }: Facts): Found {
  const hasFailed = ({ kind, table }: Effect): boolean => kind === 'call' && failedCalls.includes(table);
  const calls = tablesOf(sinceOddStep.filter(hasFailed));
  // A mail that tells of the refusal takes no charge back.
  const mayUndo = ({ table }: Effect): boolean => calls.some((call) => hostOf(call) === hostOf(table));
  // A journey that goes on may have tried again.
  const isLast = oddStep !== undefined && stepInWords(oddStep) === steps.at(-1);
  if (!isLast || !isRefusal(oddStep) || calls.length === 0 || unfamiliar.some(mayUndo)) return undefined;
  const summary = `${listed(calls)} took effect, but the customer was refused: ${steps.at(-1)}`;
  return { summary, isOutside: true, ...(calls.every(onlyAsks) && { kind: 'review' }) };
}

function torn(facts: Facts): Found {
  const found = facts.missing.length + facts.extra.length > 0 && hasStopped(facts) && tornIn(facts.path, facts.effects);
  return found && `${brief(found.there)} is there without ${brief(found.absent)}, which one transaction writes with it`;
}

function halfDone(facts: Facts): Found {
  const { told, endsInErrorType, oddStep, sinceOddStep, missing, extra, unfamiliar } = facts;
  const isOpen = told === 'no answer' || endsInErrorType === true;
  if (!isOpen || missing.length + extra.length === 0 || unfamiliar.length > 0 || facts.doubled.length > 0)
    return undefined;
  const standing = sinceOddStep.filter(isOutside);
  if (standing.length === 0) return `the work stopped halfway: ${differenceIn(facts)}`;
  const rest =
    standing.length === sinceOddStep.length
      ? `all else of ${oddStep?.name} was rolled back`
      : `the work stopped halfway: ${differenceIn(facts)}`;
  return { summary: `${listed(tablesOf(standing))} took effect, and ${rest}`, isOutside: true };
}

function unfinished(facts: Facts): Found {
  const { told, extra, unfamiliar } = facts;
  if (told !== 'success' || extra.length === 0 || extra.some(({ kind }) => kind === 'cache')) return undefined;
  if (facts.doubled.length > 0 || lacking(facts).length > 0 || !unfamiliar.every(isWaiting)) return undefined;
  return `the effects are there, but ${listed(briefly(asShown(extra, facts.missing), asShown(facts.missing, extra)))} is left unfinished`;
}
