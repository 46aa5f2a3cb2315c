/** Judges a history of transactions: which isolation levels hold, and what breaks the others. */
import { FAIL, INFO, OK, type TransactionTable, WRITE } from '../../core/history/transactions/table.ts';
import type { CheckLimits } from '../checker.ts';
import type { Collected } from './collected.ts';
import { explainAll, type Teller } from './explain.ts';
import { listRead, reasonInLists } from './explain-lists.ts';
import { reasonInRegisters } from './explain-registers.ts';
import { judgeLists } from './judge-lists.ts';
import { judgeRegisters } from './judge-registers.ts';
import { implies, type Level, promises, strongest } from './levels.ts';
import { readLength } from './list-edges.ts';
import type { SearchLimits } from './order-search.ts';
import type { Anomaly, IsolationResult } from './result.ts';
import type { Writers } from './writers.ts';

export interface IsolationOptions {
  /** The level that was promised. Absent: the strongest that the history can show. */
  readonly promised?: Level;
  readonly limits: CheckLimits;
}

const mostSteps = 2_000_000_000;

export function checkIsolation(table: TransactionTable, { promised, limits }: IsolationOptions): IsolationResult {
  const until = performance.now() + limits.timeMs;
  const { collected, teller, notes, committed } = judged(table, { steps: mostSteps, until });
  const level = promised ?? (table.hasTimes ? 'strict-serializable' : 'strong-session-serializable');
  const doubt = doubtOf(table, committed, notes);
  const findings = collected.levels.all(
    doubt,
    (one) => collected.reasonFor(one) ?? (table.hasTimes ? 'it was not decided' : 'the file has no times'),
  );
  const anomalies = explainAll(collected, teller);
  const finding = findings[level];
  const verdict = finding.state === 'holds' ? 'valid' : finding.state === 'broken' ? 'invalid' : 'unknown';
  const broken = anomalies.find(({ breaks }) => breaks.some((one) => implies(level, one)));
  return {
    verdict,
    summary:
      finding.state === 'unknown'
        ? `It is not known whether ${level} holds: ${finding.reason}.`
        : summaryOf(level, verdict, broken),
    model: table.model ?? 'list-append',
    promised: level,
    levels: findings,
    strongest: strongest(findings),
    anomalies,
    examined: examinedOf(table),
    notes,
  };
}

function summaryOf(level: Level, verdict: string, anomaly: Anomaly | undefined): string {
  if (verdict === 'valid') return `The transactions keep ${level}: ${promises[level]}.`;
  const found = anomaly === undefined ? 'the reads contradict it' : anomaly.title;
  return `The transactions break ${level}: ${found}.`;
}

interface JudgedTable {
  readonly collected: Collected;
  readonly teller: Teller;
  readonly notes: readonly string[];
  readonly committed: Uint8Array;
}

function judged(table: TransactionTable, limits: SearchLimits): JudgedTable {
  const place = table.placesAreLines ? 'line' : 'index';
  const placeOf = (operation: number, transactionOf: Int32Array): string =>
    `${place} ${table.invocationPlace[transactionOf[operation] as number]}`;
  const textOf = (operation: number): string => table.values.textOf(table.value[operation] as number);
  const keyOf = (operation: number): string => table.keys.nameOf(table.key[operation] as number);
  const problems = table.problems.map(({ line, message }) => `${place} ${line}: ${message}`);
  const repeated = ({ repeated }: Writers, transactionOf: Int32Array): readonly string[] =>
    [...repeated.values()].map(
      ([first, second]) =>
        `${placeOf(second, transactionOf)}: ${textOf(second)} was written to ${keyOf(second)} a second time, after ${placeOf(first, transactionOf)}, so a read doesn't tell which one it saw, and this key was not judged`,
    );
  const unwritten = (read: number, value: string, transactionOf: Int32Array): string =>
    `${placeOf(read, transactionOf)}: a read of ${keyOf(read)} returned ${value}, which nobody wrote`;

  if (table.model === 'rw-register') {
    const { collected, history, unwritten: reads } = judgeRegisters(table, limits);
    const { transactionOf, writers } = history;
    return {
      collected,
      committed: history.committed,
      notes: [
        ...problems,
        ...repeated(writers, transactionOf),
        ...firstOfKeys(table, reads).map((read) => unwritten(read, textOf(read), transactionOf)),
      ],
      teller: {
        table,
        transactionOf,
        verb: 'write',
        result: textOf,
        reason: (from, to, kind, nameOf) => reasonInRegisters(history, from, to, kind, nameOf),
      },
    };
  }
  const { collected, history } = judgeLists(table, limits);
  const { transactionOf, writers } = history;
  return {
    collected,
    committed: history.committed,
    notes: [
      ...problems,
      ...repeated(writers, transactionOf),
      ...[...history.unwritten.values()].map(({ read, value }) =>
        unwritten(read, table.values.textOf(value), transactionOf),
      ),
    ],
    teller: {
      table,
      transactionOf,
      verb: 'append',
      result: (operation) => listRead(table, table.key[operation] as number, readLength(table, operation)),
      reason: (from, to, kind, nameOf) => reasonInLists(history, from, to, kind, nameOf),
    },
  };
}

/** One note for each key is enough. */
function firstOfKeys({ key }: TransactionTable, operations: readonly number[]): readonly number[] {
  const seen = new Set<number>();
  return operations.filter((operation) => {
    const isFirst = !seen.has(key[operation] as number);
    seen.add(key[operation] as number);
    return isFirst;
  });
}

/** Why no level can be said to hold. */
function doubtOf(table: TransactionTable, committed: Uint8Array, notes: readonly string[]): string | undefined {
  if (notes.length > table.problems.length) return notes[table.problems.length];
  if (table.mixesModels) return 'only a part of the operations was judged';
  return haveMet(table, committed)
    ? undefined
    : 'no two transactions used the same key, so nothing was put to the test';
}

/** Did two transactions use the same key, and one of them write it? */
function haveMet(table: TransactionTable, committed: Uint8Array): boolean {
  const first = new Int32Array(table.keys.count).fill(-1);
  const isShared = new Uint8Array(table.keys.count);
  const isWritten = new Uint8Array(table.keys.count);
  for (let transaction = 0; transaction < table.count; transaction++) {
    if (committed[transaction] === 0) continue;
    const from = table.firstOperation[transaction] as number;
    const end = from + (table.operationCount[transaction] as number);
    for (let operation = from; operation < end; operation++) {
      const key = table.key[operation] as number;
      if (first[key] === -1) first[key] = transaction;
      else if (first[key] !== transaction) isShared[key] = 1;
      if (table.kind[operation] === WRITE) isWritten[key] = 1;
      if (isShared[key] === 1 && isWritten[key] === 1) return true;
    }
  }
  return false;
}

function examinedOf({
  count,
  status,
  keys,
  firstOperation,
  operationCount,
}: TransactionTable): IsolationResult['examined'] {
  const counts = [0, 0, 0];
  let operations = 0;
  for (let transaction = 0; transaction < count; transaction++) {
    const outcome = status[transaction] as number;
    counts[outcome] = (counts[outcome] as number) + 1;
    if (firstOperation[transaction] !== -1) operations += operationCount[transaction] as number;
  }
  return {
    transactions: count,
    committed: counts[OK] as number,
    failed: counts[FAIL] as number,
    unknown: counts[INFO] as number,
    keys: keys.count,
    operations,
  };
}
