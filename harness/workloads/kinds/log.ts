/**
 * Appends values to a few logs, each once, and reads them from some offset on, as consumers of a topic do. An offset
 * keeps its value for ever, and nothing is skipped.
 */
import { type LastOutcome, workloadFrom } from './define.ts';
import type { LastOperation } from './next-operation.ts';
import { wholeNumberIn } from './results.ts';

const logCount = 3;
const readShare = 0.4;
const start = 0;

/** `[[offset, value], …]` in the order in which the log returned them. */
function entriesOf(answer: unknown): readonly (readonly [number, unknown])[] {
  if (!Array.isArray(answer)) throw new Error(`expected a list of [offset, value], got ${JSON.stringify(answer)}`);
  return answer.map((entry: unknown) => {
    if (Array.isArray(entry) && entry.length === 2) return [wholeNumberIn(entry[0]), entry[1]];
    const { offset, value } = (entry ?? {}) as { readonly offset?: unknown; readonly value?: unknown };
    if (offset === undefined || value === undefined)
      throw new Error(`expected [offset, value], got ${JSON.stringify(entry)}`);
    return [wholeNumberIn(offset), value];
  });
}

/** The offset behind the entries of a poll; `undefined` if there were none. */
function endOf(entries: unknown): number | undefined {
  const last = Array.isArray(entries) ? (entries as readonly (readonly [number, unknown])[]).at(-1) : undefined;
  return last === undefined ? undefined : last[0] + 1;
}

/** A client goes on where its last read ended, if it was of the same log. */
function nextOffset(key: string, last: LastOutcome | undefined): number {
  return last?.f === 'poll' && last.type === 'ok' && last.key === key ? (endOf(last.value) ?? start) : start;
}

function pollToTheEnd(key: string, from: number): LastOperation {
  return {
    f: 'poll',
    key,
    value: { from },
    followedBy: (result) => {
      const next = endOf(result);
      return next === undefined ? undefined : pollToTheEnd(key, next);
    },
  };
}

export const log = workloadFrom({
  name: 'log',
  description: 'Appends to a few logs and reads them from an offset on, as producers and consumers of a broker do.',
  checkers: ['log', 'availability', 'latency', 'stats'],
  rate: 100,
  clients: 10,
  operations: {
    append: { result: (answer) => (answer === undefined || answer === null ? null : wholeNumberIn(answer)) },
    poll: { readOnly: true, result: entriesOf },
  },
  next: ({ index, random, last }) => {
    const key = `log-${random.int(1, logCount)}`;
    return random.float() < readShare
      ? { f: 'poll', key, value: { from: nextOffset(key, last) } }
      : { f: 'append', key, value: index };
  },
  last: Array.from({ length: logCount }, (_, log) => pollToTheEnd(`log-${log + 1}`, start)),
});
