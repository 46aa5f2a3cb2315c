/**
 * Set: an element that was added is in the set, and stays there.
 *
 * An element is known once its addition was acknowledged or a read showed it. It is *lost* if a read doesn't show it
 * that began after the element was known, and after every read that shows it had ended. An element that was missing for
 * a while and came back is only late. The checker reports how late elements were, but sets no limit: the reader judges
 * that. (Jepsen's set-full asks the same questions.)
 */

import type { RunEvidence } from '../../core/evidence/index.ts';
import type { CheckResult, Evidence, Operation } from '../../core/history/index.ts';
import { counted } from '../../core/util/counted.ts';
import type { Checker } from '../checker.ts';
import {
  callsByKey,
  collectFindings,
  createDurationCounter,
  type Findings,
  invalidResult,
  mayHaveHappened,
  ofKey,
  operationIndexes,
  type RecordedCall,
  resultMaker,
} from '../evidence/index.ts';
import { canonical } from '../models/canonical.ts';
import { type Clause, clauses } from './clauses.ts';
import { type Element, elementsOf, type SetRead } from './elements.ts';

const question = 'Is every element that was added there, from when on, and nothing else?';
const functions: ReadonlySet<string> = new Set(['add', 'remove', 'read']);

export const set: Checker = {
  name: 'set',
  question,
  clauses,
  applies: ({ history }) => isSet(history),
  check: checkSet,
};

/** Only a set has both `add` operations and reads that return a list. */
function isSet(history: readonly Operation[]): boolean {
  return history.some(isListRead) && history.some(({ f }) => f === 'add');
}

function isListRead({ f, type, value }: Operation): boolean {
  return f === 'read' && type === 'ok' && Array.isArray(value);
}

const shownElements = 10;

export function checkSet({ history }: RunEvidence): CheckResult {
  const findings = collectFindings<Clause>();
  const delays = createDurationCounter();
  const late: { readonly key: string; readonly element: Element; readonly delayMs: number }[] = [];
  const examined = { acknowledged: 0, reads: 0, judged: 0, late: 0, neverRead: 0 };
  for (const [key, calls] of isSet(history) ? callsByKey(history, functions) : []) {
    const reads = calls.flatMap(readOf);
    examined.reads += reads.length;
    const elements = elementsOf(calls, reads);
    for (const element of elements) {
      checkElement(key, element, findings);
      if (element.acknowledged) examined.acknowledged += 1;
      if (element.knownAt === undefined || element.removed) continue;
      if (element.lastPresent === undefined && element.lastAbsent === undefined) {
        examined.neverRead += 1;
        continue;
      }
      examined.judged += 1;
      const delayMs = Math.max(0, (element.lastAbsent?.beganAt ?? 0) - element.knownAt) / 1e6;
      delays.add(delayMs);
      if (delayMs > 0) late.push({ key, element, delayMs });
    }
    checkDuplicates(key, reads, elements, findings);
  }
  examined.late = late.length;
  const visibility = visibilityOf(
    delays.quantiles(),
    late.sort((a, b) => b.delayMs - a.delayMs),
  );
  if (findings.total > 0) return invalidResult(question, findings, examined, visibility);
  const result = resultMaker(question, examined, visibility);
  if (examined.judged === 0) return result('unknown', 'No set was both added to and read afterwards.');
  if (examined.neverRead > 0)
    return result(
      'unknown',
      counted`${examined.neverRead} acknowledged element[s] [was|were] never looked for: no read began after [its|their] addition.`,
    );
  return result(
    'valid',
    counted`[The|All] ${examined.judged} element[s] stayed in the set; ${late.length} of them appeared late.`,
  );
}

function readOf(call: RecordedCall): readonly SetRead[] {
  const { invocation, completion } = call;
  if (completion === undefined || !isListRead(completion)) return [];
  const values = completion.value as readonly unknown[];
  return [{ call, values, names: new Set(values.map(canonical)), beganAt: invocation.time, endedAt: completion.time }];
}

function checkElement(key: string, element: Element, findings: Findings<Clause>): void {
  const { value, additions, firstPresent, lastPresent, lastAbsent, knownAt, removed } = element;
  const name = canonical(value);
  const data = { value, ...(key === '' ? {} : { key }) };
  const addition = additions.find(mayHaveHappened);
  if (lastPresent !== undefined && addition === undefined) {
    const why = additions.length === 0 ? 'it was never added' : 'its addition failed';
    findings.violation('unexpected', {
      summary: `${name}${ofKey(key)} was read, but ${why}.`,
      operations: operationIndexes(...additions, lastPresent.call),
      data,
    });
    return;
  }
  if (addition !== undefined && firstPresent !== undefined && firstPresent.endedAt < addition.invocation.time) {
    findings.violation('unexpected', {
      summary: `${name}${ofKey(key)} was read before its addition began.`,
      operations: operationIndexes(firstPresent.call, addition),
      data,
    });
  }
  const lost =
    !removed &&
    knownAt !== undefined &&
    lastAbsent !== undefined &&
    lastAbsent.beganAt > Math.max(knownAt, lastPresent?.endedAt ?? 0);
  if (!lost) return;
  const shown = additions.filter(({ completion }) => completion?.type === 'ok').slice(0, 1);
  findings.violation(
    'lost',
    {
      summary: `${name}${ofKey(key)} was ${shown.length > 0 ? 'added and acknowledged' : 'read'}, but is missing from later reads.`,
      operations: operationIndexes(...shown, ...(lastPresent === undefined ? [] : [lastPresent.call]), lastAbsent.call),
      data,
    },
    shown[0],
  );
}

/** One violation for each doubled element, however many reads show it. */
function checkDuplicates(
  key: string,
  reads: readonly SetRead[],
  elements: readonly Element[],
  findings: Findings<Clause>,
): void {
  const unreported = new Map(elements.map((element) => [canonical(element.value), element]));
  for (const { call, values, names } of reads) {
    if (names.size === values.length) continue;
    for (const [name, copies] of Map.groupBy(values, canonical)) {
      const element = unreported.get(name);
      if (copies.length === 1 || element === undefined) continue;
      unreported.delete(name);
      const additions = element.additions.filter(mayHaveHappened);
      findings.violation(
        'duplicated',
        {
          summary: counted`Element ${name}${ofKey(key)} is in the set ${copies.length} times. Clients added it ${additions.length} time[s].`,
          operations: operationIndexes(...additions, call),
          data: { value: element.value, ...(key === '' ? {} : { key }) },
        },
        additions.length === 1 ? additions[0] : undefined,
      );
    }
  }
}

function visibilityOf(
  quantiles: ReturnType<ReturnType<typeof createDurationCounter>['quantiles']>,
  late: readonly { readonly key: string; readonly element: Element; readonly delayMs: number }[],
): readonly Evidence[] {
  if (quantiles.count === 0) return [];
  return [
    {
      kind: 'context',
      summary: `After an element was known, reads still missed it for ${quantiles.p50Ms.toFixed(1)} ms (median), ${quantiles.p99Ms.toFixed(1)} ms (99 %), at most ${quantiles.maxMs.toFixed(1)} ms.`,
      data: { ...quantiles },
    },
    ...late.slice(0, shownElements).map(
      ({ key, element, delayMs }): Evidence => ({
        kind: 'context',
        summary: `${canonical(element.value)}${ofKey(key)} was still missing from a read that began ${delayMs.toFixed(1)} ms after it was known.`,
        operations: element.lastAbsent === undefined ? [] : operationIndexes(element.lastAbsent.call),
        data: { value: element.value, delayMs },
      }),
    ),
  ];
}
