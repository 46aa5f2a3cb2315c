/** Runs the user's map and the user's own checker for the worker. */

import type { Checker } from '../../../checkers/index.ts';
import type { RunEvidence } from '../../../core/evidence/index.ts';
import { noEvidence } from '../../../core/evidence/run.ts';
import type { Entry } from '../../../core/formats/mapped/entries.ts';
import { type EntryMap, type MappedEntry, readReturned } from '../../../core/formats/mapped/operations.ts';
import type { CheckResult, Operation } from '../../../core/history/index.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { UsageError } from '../../config/index.ts';
import type { CheckRequest, RecordingRun, UserCode } from './protocol.ts';
import { refusalOf } from './refusals.ts';

/** A file has only its history. Checkers that need more than that say so. */
export function evidenceOf(history: readonly Operation[], run: RecordingRun | undefined): RunEvidence {
  return { ...noEvidence, history, workload: run?.workload ?? '' };
}

/** The worker calls only what the request names. */
export function userCode(
  { name, run }: CheckRequest,
  map: EntryMap | undefined,
  checker: Checker | undefined,
): UserCode {
  return {
    map: (entries) => Promise.resolve().then(() => entries.flatMap((entry) => mapEntry(map as EntryMap, entry, name))),
    check: async (history, limits) => sendable(await (checker as Checker).check(evidenceOf(history, run), limits)),
  };
}

/** The data of a violation may hold a function, which no message between threads can. */
function sendable(result: CheckResult): CheckResult {
  try {
    return structuredClone(result);
  } catch {
    return JSON.parse(JSON.stringify(result)) as CheckResult;
  }
}

function mapEntry(map: EntryMap, { value, position, line }: Entry, file: string): readonly MappedEntry[] {
  let returned: unknown;
  try {
    returned = map(value as never, position);
  } catch (cause) {
    const happened = `${file}, line ${line}: the map threw an error: ${messageOf(cause)}`;
    const expected = 'a function that returns an operation for each entry, or null to leave the entry out';
    throw new UsageError({ code: 'history-unreadable', happened, expected }, { cause });
  }
  try {
    return readReturned(returned, line);
  } catch (error) {
    throw refusalOf(error, file) ?? error;
  }
}
