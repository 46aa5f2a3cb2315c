/**
 * Lock: no two clients hold it at once, or if it gives fencing tokens, what it protects refuses the older one.
 *
 * `acquire` returns a token, or `null` if the lock has none; `use` changes what the lock protects; `release` gives it
 * back. A client certainly holds the lock from the response to its `acquire` until it begins to release it. A lock that
 * expires may be given to the next one in that time. Then only tokens protect.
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
} from './evidence/index.ts';

const question = 'Did never two clients hold the lock, or did what it protects refuse the older token?';
const clauses = ['held-twice', 'token-not-newer', 'old-token-accepted'] as const;
type Clause = (typeof clauses)[number];
const functions: ReadonlySet<string> = new Set(['acquire', 'use', 'release']);

export const lock: Checker = {
  name: 'lock',
  question,
  clauses,
  applies: ({ history }) => history.some(({ f }) => f === 'use') && history.some(({ f }) => f === 'acquire'),
  check: checkLock,
};

/** The time in which a client believed that it held the lock, and acted on it. */
interface Hold {
  readonly acquired: RecordedCall;
  readonly from: number;
  readonly until: number;
}

export function checkLock({ history }: RunEvidence): CheckResult {
  const findings = collectFindings<Clause>();
  const examined = { acquired: 0, used: 0, overlaps: 0, tokens: 0 };
  for (const [key, calls] of callsByKey(history, functions)) {
    const acquired = calls.filter((call) => call.invocation.f === 'acquire' && isOk(call));
    const used = calls.filter((call) => call.invocation.f === 'use' && isOk(call));
    const hasTokens = acquired.some(({ completion }) => typeof completion?.value === 'number');
    examined.acquired += acquired.length;
    examined.used += used.length;
    if (hasTokens) {
      examined.tokens += acquired.length;
      checkTokens(key, acquired, findings);
      checkUses(key, used, findings);
    }
    examined.overlaps += checkHolds(key, holdsIn(calls), hasTokens, findings);
  }
  if (findings.total > 0) return invalidResult(question, findings, examined);
  const result = resultMaker(question, examined);
  if (examined.acquired < 2)
    return result('unknown', counted`The lock was acquired ${examined.acquired} time[s], too few to tell.`);
  if (examined.used === 0) return result('unknown', 'Nobody used what the lock protects.');
  const overlapping =
    examined.overlaps === 0
      ? 'no two holders at once'
      : counted`${examined.overlaps} time[s] two at once, but no old token was accepted after a newer one`;
  return result('valid', `The lock was acquired ${examined.acquired} times, with ${overlapping}.`);
}

function isOk({ completion }: RecordedCall): boolean {
  return completion?.type === 'ok';
}

/** Pairs each acquisition with the last thing that its client began to do as its holder. */
function holdsIn(calls: readonly RecordedCall[]): readonly Hold[] {
  const holds: Hold[] = [];
  const open = new Map<unknown, Hold>();
  const close = (process: unknown): void => {
    const hold = open.get(process);
    if (hold !== undefined) holds.push(hold);
    open.delete(process);
  };
  for (const call of [...calls].sort(
    (a, b) => a.invocation.time - b.invocation.time || a.invocation.index - b.invocation.index,
  )) {
    const { process, f, time } = call.invocation;
    const hold = open.get(process);
    if (f === 'acquire') {
      close(process);
      const from = call.completion?.time ?? time;
      if (isOk(call)) open.set(process, { acquired: call, from, until: from });
    } else if (hold !== undefined) {
      open.set(process, { ...hold, until: time });
      if (f === 'release') close(process);
    }
  }
  for (const process of [...open.keys()]) close(process);
  return holds.sort((a, b) => a.from - b.from);
}

/** Returns how often a client got the lock while another still held it. Without tokens, each is a violation. */
function checkHolds(key: string, holds: readonly Hold[], hasTokens: boolean, findings: Findings<Clause>): number {
  let overlaps = 0;
  let longest: Hold | undefined;
  for (const hold of holds) {
    if (longest !== undefined && hold.from < longest.until) {
      overlaps += 1;
      if (!hasTokens)
        findings.violation('held-twice', {
          summary: `Process ${hold.acquired.invocation.process} got the lock${ofKey(key)} while process ${longest.acquired.invocation.process} still held it.`,
          operations: operationIndexes(longest.acquired, hold.acquired),
          data: { overlapMs: (Math.min(longest.until, hold.until) - hold.from) / 1e6, ...(key === '' ? {} : { key }) },
        });
    }
    if (longest === undefined || hold.until > longest.until) longest = hold;
  }
  return overlaps;
}

/** An acquisition that began after another had ended gets the larger token, and none is given twice. */
function checkTokens(key: string, acquired: readonly RecordedCall[], findings: Findings<Clause>): void {
  inTimeOrder(acquired, tokenGiven, (earlier, later) => {
    findings.violation('token-not-newer', {
      summary: `The lock${ofKey(key)} gave token ${tokenGiven(later)} after token ${tokenGiven(earlier)}.`,
      operations: operationIndexes(earlier, later),
    });
  });
  const byToken = new Map<number, RecordedCall>();
  for (const call of acquired) {
    const token = tokenGiven(call);
    const other = byToken.get(token);
    byToken.set(token, call);
    const isInOrder = other !== undefined && (other.completion?.time ?? 0) < call.invocation.time;
    if (other === undefined || isInOrder) continue;
    findings.violation('token-not-newer', {
      summary: `The lock${ofKey(key)} gave token ${token} to two clients.`,
      operations: operationIndexes(other, call),
    });
  }
}

function checkUses(key: string, used: readonly RecordedCall[], findings: Findings<Clause>): void {
  const tokenUsed = ({ invocation }: RecordedCall): number => Number(invocation.value);
  inTimeOrder(
    used,
    tokenUsed,
    (earlier, later) => {
      findings.violation('old-token-accepted', {
        summary: `What the lock${ofKey(key)} protects accepted token ${tokenUsed(later)} after token ${tokenUsed(earlier)}.`,
        operations: operationIndexes(earlier, later),
      });
    },
    true,
  );
}

function tokenGiven({ completion }: RecordedCall): number {
  return Number(completion?.value);
}

/** Calls `onFault` for each call whose token is not larger than that of a call that had ended before it began. */
function inTimeOrder(
  calls: readonly RecordedCall[],
  tokenOf: (call: RecordedCall) => number,
  onFault: (earlier: RecordedCall, later: RecordedCall) => void,
  mayRepeat = false,
): void {
  const byEnd = [...calls].sort((a, b) => (a.completion?.time ?? 0) - (b.completion?.time ?? 0));
  let ended = 0;
  let newest: RecordedCall | undefined;
  for (const call of [...calls].sort((a, b) => a.invocation.time - b.invocation.time)) {
    for (
      let next = byEnd[ended];
      next !== undefined && (next.completion?.time ?? 0) < call.invocation.time;
      next = byEnd[ended]
    ) {
      if (newest === undefined || tokenOf(next) > tokenOf(newest)) newest = next;
      ended += 1;
    }
    if (newest === undefined) continue;
    const [before, now] = [tokenOf(newest), tokenOf(call)];
    if (now < before || (now === before && !mayRepeat)) onFault(newest, call);
  }
}
