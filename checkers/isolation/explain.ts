/** Explains anomalies: the transactions, why each must come before the next, and what that means. */

import { NIL, type TransactionTable, UNRECORDED, UNSEEN, WRITE } from '../../core/history/transactions/table.ts';
import { minOf } from '../../core/util/extremes.ts';
import { type AnomalyName, meaningOf, titleOf } from './anomalies.ts';
import type { Collected, FoundConflict, FoundCycle } from './collected.ts';
import { CLIENT, FROM_HUB, IMPLIED, INNER, READ_WRITE, TIME, WRITE_READ, WRITE_WRITE } from './edges.ts';
import { promises } from './levels.ts';
import { forbiddenBy, type Phenomenon, type PhenomenonName } from './phenomena.ts';
import type { Anomaly, Explanation, NamedTransaction, Step } from './result.ts';

/** How to tell what a history of one model says. */
export interface Teller {
  readonly table: TransactionTable;
  readonly transactionOf: Int32Array;
  /** What a read returned. */
  result(operation: number): string;
  reason(from: number, to: number, kind: number, nameOf: (transaction: number) => string): string;
  /** How a write is called. */
  readonly verb: 'append' | 'write';
}

/** So many operations are all shown. */
const fewOperations = 6;
const mostOperations = 12;
/** From the worst to the least bad. */
const severity: readonly string[] = [
  'incompatible-order',
  'duplicate-elements',
  'G0',
  'G1a',
  'dirty-update',
  'G1b',
  'G1c',
  'future-read',
  'internal',
  'lost-update',
  'G-single',
  'G-nonadjacent',
  'G2-item',
  'stale-read',
  'write-conflict',
  'garbage-read',
];

const rank = (name: AnomalyName): number => {
  const [, base = name, order] = /^(.*?)-(process|realtime)$/.exec(name) ?? [];
  return severity.indexOf(base) + (order === undefined ? 0 : order === 'process' ? 100 : 200);
};

export function explainAll(collected: Collected, teller: Teller): readonly Anomaly[] {
  const phenomena = [...collected.phenomena.found.values()].map((found) => ({
    name: found.name,
    title: titleOf(found.name),
    transactions: found.transactions,
    breaks: forbiddenBy[found.name],
    explanation: phenomenon(found, teller),
  }));
  const cycles = [...collected.cycles.values()].map((found) => ({
    name: found.name,
    title: titleOf(found.name),
    transactions: found.transactions,
    breaks: [found.breaks],
    explanation: cycle(found, teller),
  }));
  const conflicts = collected.conflicts.slice(0, 1).map((found) => ({
    name: 'write-conflict' as const,
    title: titleOf('write-conflict'),
    transactions: found.transactions.length,
    breaks: [found.breaks],
    explanation: conflict(found, teller),
  }));
  return merged([...phenomena, ...cycles, ...conflicts]).sort((a, b) => rank(a.name) - rank(b.name));
}

/** A lost update can be seen in a cycle, or in two appends that no read shows. */
function merged(anomalies: readonly Anomaly[]): Anomaly[] {
  const byName = new Map<string, Anomaly>();
  for (const anomaly of anomalies) {
    const known = byName.get(anomaly.name);
    byName.set(
      anomaly.name,
      known === undefined ? anomaly : { ...known, transactions: known.transactions + anomaly.transactions },
    );
  }
  return [...byName.values()];
}

class Cast {
  readonly #teller: Teller;
  readonly #numbers = new Map<number, number>();

  constructor(teller: Teller, transactions: readonly number[]) {
    this.#teller = teller;
    for (const transaction of new Set(transactions))
      if (transaction >= 0) this.#numbers.set(transaction, this.#numbers.size);
  }

  numberOf(transaction: number): number {
    return this.#numbers.get(transaction) ?? 0;
  }

  nameOf = (transaction: number): string =>
    transaction < 0 ? 'the initial state' : `T${this.numberOf(transaction) + 1}`;

  get named(): readonly NamedTransaction[] {
    const shared = this.#sharedKeys();
    return [...this.#numbers.keys()].map((transaction) =>
      named(this.#teller, transaction, this.nameOf(transaction), shared),
    );
  }

  /** Keys that several of the transactions used: what they did to others doesn't matter here. */
  #sharedKeys(): ReadonlySet<number> {
    const users = new Map<number, Set<number>>();
    const { table } = this.#teller;
    for (const transaction of this.#numbers.keys())
      for (const operation of operationsOf(table, transaction)) {
        const key = table.key[operation] as number;
        users.set(key, (users.get(key) ?? new Set()).add(transaction));
      }
    return new Set([...users].flatMap(([key, own]) => (own.size > 1 ? [key] : [])));
  }
}

function operationsOf({ firstOperation, operationCount }: TransactionTable, transaction: number): readonly number[] {
  return Array.from(
    { length: operationCount[transaction] as number },
    (_, at) => (firstOperation[transaction] as number) + at,
  );
}

function named(teller: Teller, transaction: number, name: string, shared: ReadonlySet<number>): NamedTransaction {
  const { table } = teller;
  const all = operationsOf(table, transaction);
  const matter =
    all.length <= fewOperations ? all : all.filter((operation) => shared.has(table.key[operation] as number));
  const shown = matter.slice(0, mostOperations);
  const places = [table.invocationPlace[transaction] as number, table.completionPlace[transaction] as number].filter(
    (place) => place >= 0,
  );
  const process = table.clients.nameOf(table.client[transaction] as number);
  const client = process === '' ? '' : `process ${process}`;
  return {
    name,
    client: table.invokedAt[transaction] === UNRECORDED ? 'not in the file' : client,
    places: [...new Set(places)],
    operations: [
      ...shown.map((operation) => operationWords(teller, operation)),
      ...(shown.length < all.length ? [`… ${all.length - shown.length} more`] : []),
    ],
  };
}

function operationWords(teller: Teller, operation: number): string {
  const { table, verb } = teller;
  const key = table.keys.nameOf(table.key[operation] as number);
  const value = table.value[operation] as number;
  if (table.kind[operation] === WRITE)
    return verb === 'append'
      ? `append ${table.values.textOf(value)} to ${key}`
      : `write ${key} = ${table.values.textOf(value)}`;
  return value === UNSEEN
    ? `read ${key}`
    : `read ${key} → ${value === NIL && verb === 'write' ? 'nothing' : teller.result(operation)}`;
}

const kindWords = new Map<number, Step['kind']>([
  [WRITE_WRITE, 'write'],
  [IMPLIED, 'write'],
  [WRITE_READ, 'read'],
  [READ_WRITE, 'overwrite'],
  [CLIENT, 'client'],
  [TIME, 'time'],
]);

/** A cycle without hubs, barriers and the inside of transactions: only the steps from one transaction to the next. */
function stepsOf({
  cycle: { nodes, kinds },
}: FoundCycle): { readonly from: number; readonly to: number; readonly kind: number }[] {
  // Hubs and barriers are -1; so is the initial state, but only in cycles without them.
  const stops = nodes.flatMap((node, at) =>
    node >= 0 && kinds[(at + nodes.length - 1) % nodes.length] !== INNER ? [at] : [],
  );
  return stops.map((at, number) => {
    const next = stops[(number + 1) % stops.length] as number;
    const kindAt = kinds[at] === INNER ? (at + 1) % kinds.length : at;
    return {
      from: nodes[at] as number,
      to: nodes[next] as number,
      kind: kinds[kindAt] === FROM_HUB ? READ_WRITE : (kinds[kindAt] as number),
    };
  });
}

/** A cycle can begin anywhere. Readers expect the transaction that began first. */
function fromEarliest<Step extends { readonly from: number }>(steps: readonly Step[]): readonly Step[] {
  const earliest = minOf(steps.map(({ from }) => from));
  const start = steps.findIndex(({ from }) => from === earliest);
  return [...steps.slice(start), ...steps.slice(0, start)];
}

function cycle(found: FoundCycle, teller: Teller): Explanation {
  const steps = fromEarliest(stepsOf(found));
  const readers = (found.implied ?? []).map(({ reader }) => reader);
  const cast = new Cast(teller, [...steps.map(({ from }) => from), ...readers]);
  const { table } = teller;
  const reasonFor = (from: number, to: number, kind: number): string => {
    const [one, other] = [cast.nameOf(from), cast.nameOf(to)];
    if (kind === TIME) return `${one} had ended before ${other} began.`;
    if (kind === CLIENT)
      return `Client ${table.clients.nameOf(table.client[from] as number)} did ${one} before ${other}.`;
    const implied = found.implied?.find((read) => read.from === from && read.to === to);
    if (implied === undefined) return teller.reason(from, to, kind, cast.nameOf);
    const key = table.keys.nameOf(implied.key);
    const reader = cast.nameOf(implied.reader);
    return to < 0
      ? `${reader} found ${key} as it was in the beginning, although it already knew of ${one}, which had written it.`
      : `${reader} read ${key} as ${other} had left it, although it already knew of ${one}. So ${one} must have written ${key} earlier than ${other}.`;
  };
  const told = steps.map(({ from, to, kind }) => ({
    from: cast.numberOf(from),
    to: cast.numberOf(to),
    kind: kindWords.get(kind) ?? ('other' as const),
    reason: reasonFor(from, to, kind),
  }));
  const conclusion = conclusionOf(
    found.name,
    cast,
    steps.map(({ from }) => from),
  );
  return {
    transactions: cast.named,
    steps: told,
    conclusion:
      found.isChosen === true
        ? `${conclusion} Another order of their writes leads to a contradiction as well.`
        : conclusion,
  };
}

function conclusionOf(name: AnomalyName, cast: Cast, transactions: readonly number[]): string {
  const [first = 0] = transactions;
  const around = [...transactions, first].map(cast.nameOf).join(' before ');
  const [, order] = /-(process|realtime)$/.exec(name) ?? [];
  const although =
    order === undefined
      ? ''
      : order === 'process'
        ? ", if each client's transactions keep their order"
        : ', if the order agrees with real time';
  return `So ${around}: no order of these transactions explains what they saw${although}. ${meaningOf(name)}`.trimEnd();
}

function conflict({ transactions, breaks }: FoundConflict, teller: Teller): Explanation {
  const cast = new Cast(teller, transactions.slice(0, 8));
  return {
    transactions: cast.named,
    steps: [],
    conclusion: `Some of these transactions wrote the same key, so one must have committed before the other began. Whichever was first, another one would have seen its writes. This breaks ${breaks}: ${promises[breaks]}.`,
  };
}

function phenomenon({ name, operation, other }: Phenomenon, teller: Teller): Explanation {
  const { table, transactionOf } = teller;
  const transaction = transactionOf[operation] as number;
  const otherTransaction = other < 0 ? -1 : (transactionOf[other] as number);
  const cast = new Cast(
    teller,
    [transaction, otherTransaction].sort((a, b) => a - b),
  );
  const key = table.keys.nameOf(table.key[operation] as number);
  const values = {
    own: table.values.textOf(table.value[operation] as number),
    other: other < 0 ? '' : table.values.textOf(table.value[other] as number),
  };
  const [one, two] = [cast.nameOf(transaction), cast.nameOf(otherTransaction)];
  const result = table.kind[operation] === WRITE ? '' : teller.result(operation);
  return {
    transactions: cast.named,
    steps: [],
    conclusion: phenomenonWords(name, {
      key,
      values,
      one,
      two,
      result,
      contradiction: contradictionOf(table, operation),
    }),
  };
}

function contradictionOf({ versions, values, key }: TransactionTable, operation: number): readonly [string, string] {
  const found = versions.contradictions.get(key[operation] as number);
  const words = (list: readonly number[] | undefined): string =>
    `[${(list ?? []).map((value) => values.textOf(value)).join(', ')}]`;
  return [words(found?.one), words(found?.other)];
}

interface PhenomenonFacts {
  readonly key: string;
  readonly values: { readonly own: string; readonly other: string };
  readonly one: string;
  readonly two: string;
  readonly result: string;
  readonly contradiction: readonly [string, string];
}

function phenomenonWords(
  name: PhenomenonName,
  { key, values, one, two, result, contradiction: [first, second] }: PhenomenonFacts,
): string {
  switch (name) {
    case 'incompatible-order':
      return `One read of ${key} returned ${first}, another one ${second}. Values are only ever appended, so one of the two lists can't have existed.`;
    case 'duplicate-elements':
      return `${one} appended ${values.own} to ${key} once, but a read shows it twice.`;
    case 'G1a':
      return `${one} read ${key} and got ${result}. The ${values.other} in it was written by ${two}, which failed: it should never have been visible.`;
    case 'dirty-update':
      return `${two} failed, but its ${values.other} stayed in ${key}, and later writes built on it: ${one} read ${result}.`;
    case 'G1b':
      return `${one} read ${key} and got ${result}. This ends with the ${values.other} of ${two}, which wrote ${key} again later in the same transaction: ${one} saw it half done.`;
    case 'internal':
      return `${one} wrote ${key} itself and then read it, but got ${result}: its own write was missing, or others had written in between.`;
    case 'future-read':
      return `${one} read a value of ${key} that it wrote only afterwards (${values.own}).`;
    case 'garbage-read':
      return `${one} read ${key} and got ${result}, but no transaction in the file wrote that.`;
    case 'lost-update':
      return `${one} and ${two} both read the same state of ${key} and then wrote it, as if the other one didn't exist. With snapshots, the second of them had to fail.`;
  }
}
