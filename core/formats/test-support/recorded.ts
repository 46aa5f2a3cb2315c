/** Writes operations of one client in the forms that recorders use, and reads them again. */
import { type HistoryReading, parseHistory } from '../read.ts';

type Entry = { readonly f?: unknown; readonly value?: unknown };

const parse = (entries: readonly object[]): HistoryReading =>
  parseHistory(entries.map((one) => `${JSON.stringify(one)}\n`).join(''));

const events =
  (type: string) =>
  (entries: readonly object[]): HistoryReading =>
    parse(
      entries.flatMap((entry: Entry, at) => [
        { process: 0, type: 'invoke', f: entry.f, value: entry.f === 'read' ? null : entry.value, time: 2 * at },
        { process: 0, type, time: 2 * at + 1, ...entry },
      ]),
    );

export const forms = {
  'whole operations': (entries: readonly object[]): HistoryReading =>
    parse(entries.map((entry, at) => ({ client: 0, call: 2 * at, return: 2 * at + 1, ...entry }))),
  'events of the type return': events('return'),
  'events of the type ok': events('ok'),
};

/** The type and the value of each completion. */
export const endsOf = ({ operations }: HistoryReading): readonly string[] =>
  operations.filter(({ type }) => type !== 'invoke').map(({ type, value }) => `${type} ${JSON.stringify(value)}`);
