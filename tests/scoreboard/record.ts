/** Turns the directory of a run into a recording. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { Entry, Log } from '../../harness/explore/verdict/log.ts';
import { entriesOf, lanesIn } from '../../harness/explore/verdict/log.ts';
import type { Recording } from './recording.ts';

/** They have the application's source, or say nothing to a judge. */
const droppedEntries = ['logged', 'sighted', 'notice'];
const droppedFields = ['sites', 'statement', 'passing', 'spentMs', 'phasesMs', 'expectedMs', 'commit'];
const ofMachine = /(?<![\w.:/-])\/(?:var\/tmp|tmp|home|root|Users)\/[^\s"']*/g;

export function recordingOf(run: string): Recording {
  const lines = readFileSync(path.join(run, 'trials.jsonl'), 'utf8').trim().split('\n');
  const { workingDirectory, options } = JSON.parse(lines[0] ?? '');
  const acceptFile = path.resolve(run, workingDirectory, options.acceptFile);
  const log: Log = lines.slice(1).map((line) =>
    JSON.parse(line, (key, value) => {
      if (droppedFields.includes(key)) return undefined;
      return typeof value === 'string' ? value.replace(ofMachine, (file) => path.basename(file)) : value;
    }),
  );
  return {
    accepted: existsSync(acceptFile) ? readFileSync(acceptFile, 'utf8') : '',
    log: lanesIn(log).flatMap(withoutJudgements),
  };
}

function withoutJudgements(lane: Log): Log {
  const observed = new Map(entriesOf(lane, 'observed').map((one) => [one.attempt, one]));
  const controls = entriesOf(lane, 'attempted').flatMap(({ attempt, purpose }) =>
    purpose === 'control' ? attempt : [],
  );
  return lane.flatMap((entry): Entry | Log => {
    if (entry.is === 'observed') {
      const { ending: _, ...rest } = entry;
      return { ...rest, suspects: [] };
    }
    if (entry.is === 'crashed') return { ...entry, crash: { ...entry.crash, stack: [] } };
    if (entry.is !== 'attempted') return droppedEntries.includes(entry.is) ? [] : entry;
    // An attempt is logged before the control that shows its odd reads to come without a fault too.
    const hasPassed = observed.has(entry.attempt) && observed.get(entry.attempt)?.ending === undefined;
    if (hasPassed && controls.includes(entry.attempt + 1)) {
      const { readBack: _, ...seen } = entry.seen;
      return { ...entry, seen };
    }
    // The observation of an ending also has what later customers got.
    return { ...entry, seen: (observed.get(entry.attempt)?.ending?.seen as typeof entry.seen) ?? entry.seen };
  });
}

/** Three words or more, as a value has them. Masks and ids stay, since the oracle reads those. */
const prose = /(?<![$A-Za-z])[A-Za-z']+(?:[_ ,:;!?<>"]+[A-Za-z']+){2,}/g;

/** In letters, because the oracle reads numbers too. */
function digestOf(text: string): string {
  const bytes = createHash('sha256').update(text).digest().subarray(0, 6);
  return `text${String.fromCharCode(...bytes.map((byte) => 97 + (byte % 26)))}`;
}

/** For another project: keeps its names, and replaces each of its texts by a digest. */
export function withoutTexts(recording: Recording): Recording {
  const masked = (value: string): string => value.replace(prose, digestOf);
  return JSON.parse(JSON.stringify(recording), (key, value) => {
    if (key === 'fields' && Array.isArray(value))
      return value.map((field) => (typeof field === 'string' ? field.replace(/=.*/s, masked) : field));
    // A request to a database is named by its whole statement there. The oracle looks only for tables.
    if (key === 'failedCalls') return value.map((call: string) => (/\s/.test(call) ? digestOf(call) : call));
    if (typeof value !== 'string') return value;
    // Its fields have spaces in their values too.
    if (key === 'said') return value.replace(/=.*?(?= \S+=|$)/gs, masked);
    return ['failedTest', 'seen', 'usual'].includes(key) ? masked(value) : value.replace(/=\S+/g, masked);
  });
}
