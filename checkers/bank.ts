/**
 * Bank: transfers move money, but neither create nor destroy it. So every read of all accounts must show the same total
 * and the same accounts, with no balance below zero. A read that saw only half of a transfer breaks this rule (read
 * skew; Berenson and others, "A Critique of ANSI SQL Isolation Levels", 1995).
 */

import type { RunEvidence } from '../core/evidence/index.ts';
import type { CheckResult } from '../core/history/index.ts';
import { counted } from '../core/util/counted.ts';
import type { Checker } from './checker.ts';
import {
  callsByKey,
  collectFindings,
  type Findings,
  invalidResult,
  ofKey,
  operationIndexes,
  type RecordedCall,
  resultMaker,
  roundingSlack,
} from './evidence/index.ts';

const question = 'Does every read of all accounts show the same total, with no balance below zero?';
const clauses = ['wrong-total', 'negative-balance', 'balance-missing', 'accounts-differ'] as const;
type Clause = (typeof clauses)[number];
const functions: ReadonlySet<string> = new Set(['transfer', 'read']);
/** These change the total. If a history has any of them, its totals can't be compared. */
const totalChanging: ReadonlySet<string> = new Set(['deposit', 'withdraw']);

export const bank: Checker = {
  name: 'bank',
  question,
  clauses,
  applies: ({ history }) => history.some(({ f }) => f === 'transfer'),
  check: checkBank,
};

interface Balances {
  readonly call: RecordedCall;
  readonly balances: ReadonlyMap<string, number>;
  readonly total: number;
}

export function checkBank({ history, initial }: RunEvidence): CheckResult {
  const findings = collectFindings<Clause>();
  const totalMayChange = history.some(({ f }) => totalChanging.has(f));
  const examined = { reads: 0, transfers: 0, accounts: 0 };
  let neverAsAtFirst: number | undefined;
  for (const [key, calls] of callsByKey(history, functions)) {
    const transfers = calls.filter(
      ({ invocation, completion }) => invocation.f === 'transfer' && completion?.type === 'ok',
    ).length;
    if (!calls.some(({ invocation }) => invocation.f === 'transfer')) continue;
    const reads = calls.flatMap(balancesOf);
    examined.transfers += transfers;
    examined.reads += reads.length;
    examined.accounts = Math.max(examined.accounts, ...reads.slice(0, 1).map(({ balances }) => balances.size));
    const opening = openingTotal(initial, reads);
    if (opening !== undefined && !reads.some(({ total }) => total === opening)) neverAsAtFirst = opening;
    if (!totalMayChange) checkReads(key, reads, neverAsAtFirst === undefined ? opening : undefined, findings);
  }
  if (findings.total > 0) return invalidResult(question, findings, examined);
  const result = resultMaker(question, examined);
  if (totalMayChange) return result('unknown', 'Money was paid in or out, so the total need not stay the same.');
  if (examined.reads < 2 || examined.transfers === 0)
    return result(
      'unknown',
      counted`${examined.transfers} transfer[s] and ${examined.reads} read[s] of all accounts were acknowledged, too few to compare.`,
    );
  if (neverAsAtFirst !== undefined)
    return result(
      'unknown',
      `All reads show the same total, but none shows the ${neverAsAtFirst} with which the accounts were to begin.`,
    );
  return result(
    'valid',
    `All ${examined.reads} reads of ${examined.accounts} accounts show the same total, although ${examined.transfers} transfers moved money.`,
  );
}

function balancesOf(call: RecordedCall): readonly Balances[] {
  const { invocation, completion } = call;
  if (invocation.f !== 'read' || completion?.type !== 'ok') return [];
  const { value } = completion;
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return [];
  const balances = new Map<string, number>();
  for (const [account, balance] of Object.entries(value))
    balances.set(account, typeof balance === 'number' ? balance : Number.NaN);
  return [{ call, balances, total: [...balances.values()].reduce((sum, balance) => sum + balance, 0) }];
}

/**
 * What the accounts hold together before the first transfer; `undefined` if that is not known. The target may have
 * accounts of its own.
 */
function openingTotal(initial: unknown, reads: readonly Balances[]): number | undefined {
  if (typeof initial !== 'object' || initial === null) return undefined;
  const balances = Object.values(initial) as readonly unknown[];
  const accounts = Object.keys(initial).sort().join(', ');
  const isKnown = reads.length > 0 && reads.some((read) => accountsOf(read) === accounts);
  return isKnown && balances.every((balance) => typeof balance === 'number')
    ? balances.reduce((sum, balance) => sum + balance, 0)
    : undefined;
}

/** Where nobody knows the correct total and accounts, those that most reads show are taken as correct. */
function checkReads(
  key: string,
  reads: readonly Balances[],
  opening: number | undefined,
  findings: Findings<Clause>,
): void {
  const usualTotal = opening ?? mostFrequent(reads.map(({ total }) => total));
  const usualAccounts = mostFrequent(reads.map(accountsOf));
  for (const read of reads) {
    const { call, balances, total } = read;
    const data = { balances: Object.fromEntries(balances), total, ...(key === '' ? {} : { key }) };
    const found = (clause: Clause, summary: string): void =>
      findings.violation(clause, { summary, operations: operationIndexes(call), data });
    const unreadable = [...balances].find(([, balance]) => !Number.isFinite(balance));
    const negative = [...balances].find(([, balance]) => balance < -roundingSlack(balance, total));
    if (unreadable !== undefined)
      found('balance-missing', `A read${ofKey(key)} shows no balance for account ${unreadable[0]}.`);
    else if (usualAccounts !== undefined && accountsOf(read) !== usualAccounts)
      found(
        'accounts-differ',
        `A read${ofKey(key)} shows the accounts ${accountsOf(read)}, but other reads show ${usualAccounts}.`,
      );
    else if (usualTotal !== undefined && Math.abs(total - usualTotal) > roundingSlack(total, usualTotal))
      found(
        'wrong-total',
        `A read${ofKey(key)} shows a total of ${total}, but ${opening === undefined ? 'other reads show' : 'the accounts began with'} ${usualTotal}.`,
      );
    if (negative !== undefined)
      found('negative-balance', `A read${ofKey(key)} shows account ${negative[0]} with ${negative[1]}.`);
  }
}

function accountsOf({ balances }: Balances): string {
  return [...balances.keys()].sort().join(', ');
}

function mostFrequent<Value>(values: readonly Value[]): Value | undefined {
  const counts = new Map<Value, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  let best: Value | undefined;
  for (const [value, count] of counts) if (best === undefined || count > (counts.get(best) ?? 0)) best = value;
  return best;
}
