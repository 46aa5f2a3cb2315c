/**
 * Names what is wrong with an ending. The promise: each effect happens once, or not at all and the customer wasn't told
 * otherwise. A new ending is a rule here, and a line in `endingKinds`.
 */
import type { Ending, EndingKind } from '../../../core/evidence/exploration.ts';
import type { Busy } from '../../journeys/quiet/index.ts';
import { type Comparison, countOf, type Differences, differenceOf, isDurable } from './compare.ts';
import { type Effect, linesOf } from './masks.ts';

export type Wrong = Pick<Ending, 'kind' | 'summary'>;

/** All that is known of an ending. */
export interface Facts extends Comparison, Differences {
  /** What the journey's check says. */
  readonly failedCheck?: string | undefined;
  /** Why the system never became quiet. */
  readonly busy?: Busy | undefined;
  /** Roles whose nodes have ended for good. */
  readonly died?: readonly string[];
  /** The step that a customer who retries could not get through. */
  readonly unanswered?: string | undefined;
  /** A sender of mail may not know whether it has sent one, so it is right to send it again. */
  readonly mayRepeatMail?: boolean;
}

interface Rule {
  readonly kind: EndingKind;
  /** Returns the summary if the rule applies. */
  find(facts: Facts): string | false | undefined;
}

/** The first that applies names the ending. */
const rules: readonly Rule[] = [
  {
    kind: 'doubled',
    find({ doubled, effects, usualCount, failedCheck, mayRepeatMail }) {
      const row = doubled.find(({ kind }) => !(kind === 'mail' && mayRepeatMail));
      if (row === undefined) return undefined;
      const text = `${linesOf([row]).join()} is there ${times(countOf(row, effects))} instead of ${times(usualCount(row))}`;
      return failedCheck === undefined ? text : `${failedCheck}: ${text}`;
    },
  },
  { kind: 'died', find: ({ died = [] }) => died.length > 0 && `${died.join(', ')} ends, and has no restart policy` },
  {
    kind: 'stuck',
    find: ({ busy, failedCheck }) =>
      busy?.kind === 'work' && `${restless}${failedCheck === undefined ? `: ${busy.text}` : `, and ${failedCheck}`}`,
  },
  { kind: 'review', find: ({ busy }) => busy && `${restless}: ${busy.text}` },
  {
    kind: 'lost',
    find: (facts) =>
      facts.told === 'success' &&
      !facts.saysOtherwise &&
      lacksRecord(facts) &&
      !mayBeCompensated(facts) &&
      (facts.failedCheck ?? `the customer was told of success, but ${differenceIn(facts)}`),
  },
  { kind: 'check', find: ({ failedCheck }) => failedCheck },
  {
    kind: 'review',
    find: ({ told, steps, endsInErrorType }) =>
      told === 'another answer' &&
      !endsInErrorType &&
      `the customer got another answer than without faults: ${steps.at(-1)}`,
  },
  { kind: 'half done', find: (facts) => facts.told === 'no answer' && lacksRecord(facts) && differenceIn(facts) },
  {
    kind: 'review',
    // The first rule has taken all else that is doubled.
    find: ({ doubled, extra, missing }) =>
      doubled.length > 0 &&
      doubled.length === extra.length + missing.length &&
      `a mail is sent again, because its sender can't know that it arrived: ${linesOf(doubled)[0]}`,
  },
  { kind: 'review', find: (facts) => facts.missing.length + facts.extra.length > 0 && differenceIn(facts) },
  {
    kind: 'review',
    find: ({ unanswered }) => unanswered && `${unanswered} still gets no answer after the failure is over`,
  },
];

/** `undefined`: the ending is expected. */
export function judge(facts: Facts): Wrong | undefined {
  for (const { kind, find } of rules) {
    const summary = find(facts);
    if (typeof summary === 'string') return { kind, summary };
  }
  return undefined;
}

const restless = 'the system never comes to rest';
const times = (count: number): string => ['never', 'once', 'twice'][count] ?? `${count} times`;
const differenceIn = ({ missing, extra }: Facts): string => differenceOf(missing, extra);

/** A row is missing, and no other has taken its place. */
function lacksRecord({ missing, extra }: Facts): boolean {
  const inTable = (all: readonly Effect[], { table }: Effect): number =>
    all.filter((one) => one.table === table).length;
  return missing.some((effect) => isDurable(effect) && inTable(missing, effect) > inTable(extra, effect));
}

/** What no fault-free run has may be compensation, and a waiting message may be the missing effect on its way. */
const mayBeCompensated = ({ extra, usualCount }: Facts): boolean =>
  extra.some((effect) => usualCount(effect) === 0 || effect.kind === 'queue');
