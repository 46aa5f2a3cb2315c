/**
 * Explains a violation in sentences, for the terminal and for HTML pages. Each sentence is true even if it is read
 * alone.
 */
import { maxOf, minOf } from '../../core/util/extremes.ts';
import { distinctTexts, valueText } from './label.ts';
import type { Story, StoryCall } from './story.ts';

/** `0`, `0 or 3`, `0, 1 or 3`. */
export function joinWithOr(values: readonly string[]): string {
  if (values.length < 2) return values[0] ?? 'nothing';
  return `${values.slice(0, -1).join(', ')} or ${values.at(-1) ?? ''}`;
}

/** Says why the operation is impossible: `returned 2, but only 0 was possible`. */
export function reason(story: Story): string {
  const call = impossibleCall(story);
  const { found, verb, place } = claimOf(call);
  const { allowed } = story;
  const [foundText, ...allowedTexts] = distinctTexts([found, ...(allowed ?? [])]);
  const claim = verb === 'succeeded' ? verb : `${verb} ${foundText}`;
  if (allowed === undefined) return `${claim}${story.wrongElement ?? ', which no order of the operations allows'}`;
  const alike = allowed.find((one) => differsInTypeOnly(one, found));
  if (alike !== undefined)
    return `${place === '' ? 'returned' : 'found'} ${withType(found)}, but only ${withType(alike)} was possible${place}`;
  const only = `only ${joinWithOr(allowedTexts)} ${allowed.length === 1 ? 'was' : 'were'} possible${place}`;
  const put = call.f === 'dequeue' || call.f === 'pop' ? 'added' : 'wrote';
  return story.neverWritten ? `${claim}, which nobody ${put} before that; ${only}` : `${claim}, but ${only}`;
}

interface Claim {
  /** What the operation says about the value `found`. */
  readonly verb: 'found' | 'found something other than' | 'returned' | 'succeeded';
  readonly found: unknown;
  readonly place: '' | ' there';
}

function claimOf({ f, input, output, outcome }: StoryCall): Claim {
  if (f === 'cas' && Array.isArray(input)) {
    const [expected] = input as readonly unknown[];
    const verb = outcome === 'fail' || output === false ? 'found something other than' : 'found';
    return { verb, found: expected, place: ' there' };
  }
  const isAnswer = output !== null || f === 'read' || f === 'get' || f === 'dequeue' || f === 'pop';
  return { verb: isAnswer ? 'returned' : 'succeeded', found: output, place: '' };
}

const differsInTypeOnly = (one: unknown, other: unknown): boolean => {
  const [first, second] = [JSON.stringify(one), JSON.stringify(other)];
  return first !== second && first?.replaceAll('"', '') === second?.replaceAll('"', '');
};

function withType(value: unknown): string {
  const type = typeof value === 'string' ? 'the string ' : typeof value === 'number' ? 'the number ' : '';
  return `${type}${valueText(value)}`;
}

/** The reason in a few words, for the text beside the cross in the picture. */
export function shortReason(story: Story): string {
  if (story.allowed === undefined) return 'fits no order';
  const [, ...texts] = distinctTexts([claimOf(impossibleCall(story)).found, ...story.allowed]);
  return `only ${joinWithOr(texts)} possible`;
}

export function impossibleCall(story: Story): StoryCall {
  const call = story.calls.find(({ id }) => id === story.impossible);
  if (call === undefined)
    throw new Error(`the impossible operation ${story.impossible} is missing from the operations of its story`);
  return call;
}

/** If all operations fall into less time than this, times need microseconds to differ. */
const microsecondsBelowNs = 50e6;
/** Below this, they need nanoseconds. Recorders that only count their events write such times. */
const nanosecondsBelowNs = 10e3;

/** A time in seconds, or in nanoseconds if seconds would hide the differences. */
export function instantText({ calls }: Story, timeNs: number): string {
  const times = calls.flatMap(({ fromNs, toNs }) => (toNs === undefined ? [fromNs] : [fromNs, toNs]));
  const spanNs = maxOf(times) - minOf(times);
  if (spanNs < nanosecondsBelowNs) return `${timeNs} ns`;
  return `${(timeNs / 1e9).toFixed(spanNs < microsecondsBelowNs ? 6 : 3)} s`;
}

export interface Step {
  readonly call: StoryCall;
  /** A sentence that begins with the label of the operation; this is the rest of it. */
  readonly text: string;
  /** Why the operation is impossible. Absent for all others. */
  readonly why?: string;
}

/**
 * Explains the contradiction, one step for each operation. A step says which operations had ended before this one
 * began. It names only the latest of them: if an operation ended before one of those began, it also ended before this
 * one.
 */
export function steps(story: Story): readonly Step[] {
  const shown = story.calls.filter(({ role }) => role !== 'around');
  return shown.map((call, position) => {
    const before = shown.slice(0, position);
    const ended = before.filter((one) => endedBefore(one, call));
    const latest = ended.filter((one) => !ended.some((other) => endedBefore(one, other)));
    const open = before.filter((one) => !ended.includes(one));
    const number = (one: StoryCall): number => shown.indexOf(one) + 1;
    const when = [
      ...(latest.length === 0 ? [] : [`after ${stepNumbers(latest.map(number))} had ended`]),
      ...(open.length === 0
        ? []
        : [`while ${stepNumbers(open.map(number))} ${open.length === 1 ? 'was' : 'were'} still open`]),
    ].join(', ');
    const alone = story.lacksCore ? 'fits no order of the operations before it' : 'is impossible on its own';
    const sentence = shown.length === 1 ? alone : when === '' ? 'comes first' : `began ${when}`;
    return {
      call,
      text: `by process ${call.client ?? call.process} ${sentence}.${ending(call)}`,
      ...(call.role === 'impossible' ? { why: `Impossible: it ${reason(story)}.` } : {}),
    };
  });
}

/** An operation that ends exactly when one of another client begins did not end before it: the two overlap. */
export function endedBefore(one: StoryCall, other: StoryCall): boolean {
  if (one.toNs === undefined) return false;
  if (one.process === other.process && one.id < other.id) return true;
  if (one.toNs !== other.fromNs || (one.client ?? one.process) !== (other.client ?? other.process))
    return one.toNs < other.fromNs;
  // The dequeues that stand for one drain have the same lines, and overlap.
  return (
    one.fromNs < one.toNs || other.toNs !== one.toNs || (one.lines?.at(-1) ?? one.id) < (other.lines?.[0] ?? other.id)
  );
}

function ending({ outcome, f }: StoryCall): string {
  if (outcome === 'info') return ' Its outcome is unknown: it may have taken effect at any later time, or never.';
  return outcome === 'fail' && f !== 'cas' ? ' It failed.' : '';
}

function stepNumbers(numbers: readonly number[]): string {
  const shown = numbers.map((number) => `(${number})`);
  return shown.length < 2 ? (shown[0] ?? '') : `${shown.slice(0, -1).join(', ')} and ${shown.at(-1) ?? ''}`;
}

/** Remarks about the impossible operation, one sentence each. */
export function doubts({ mayNotBeFirst }: Story): readonly string[] {
  return mayNotBeFirst
    ? ['It may not be the first impossible operation: the mistake can lie in one before it or beside it.']
    : [];
}

/** Further remarks about the contradiction, one sentence each. */
export function notes({ minimal, coreSize, calls }: Story): readonly string[] {
  const shown = calls.filter(({ role }) => role !== 'around');
  const contradicting = shown.flatMap(({ role }, position) => (role === 'context' ? [] : [position + 1]));
  if (contradicting.length < coreSize)
    return [`${coreSize} operations contradict each other; only the last ${contradicting.length} are shown.`];
  if (coreSize < 2) return [];
  const without =
    coreSize === 2
      ? 'Without either of them, the other one is possible.'
      : 'Without any one of them, the others are possible.';
  return [`${stepNumbers(contradicting)} contradict each other.${minimal ? ` ${without}` : ''}`];
}
