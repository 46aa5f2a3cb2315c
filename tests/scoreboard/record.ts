/** Turns the directory of a run into a recording. */
import assert from 'node:assert';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { EffectsEvidence } from '../../core/evidence/effects.ts';
import type { RunVerdict } from '../../core/history/index.ts';
import type { Entry, Log } from '../../harness/trials/verdict/log.ts';
import { entriesOf, lanesIn } from '../../harness/trials/verdict/log.ts';
import type { Recording } from './recording.ts';

/** They have the application's source, or say nothing to a judge. */
const droppedEntries = ['logged', 'sighted', 'notice'];
const droppedFields = ['sites', 'statement', 'spentMs', 'phasesMs', 'expectedMs', 'commit'];
/** Of a load. They go by its journal. */
const replayedCheckers = ['effects', 'recovery'];
/** A usual folder of a machine, or any that has runs. */
const ofMachine = /(?<![\w.:/-])\/(?:var\/tmp|tmp|opt|home|root|Users|[^\s"']+\/runs)\/[^\s"']*/g;

const read = (run: string, file: string): string => readFileSync(path.join(run, file), 'utf8');
const textIfAny = (file: string): string => (existsSync(file) ? readFileSync(file, 'utf8') : '');

function portable(key: string, value: unknown): unknown {
  if (droppedFields.includes(key)) return undefined;
  // A journey has lines there, which only reports show. The share of a sum has numbers, which the judge needs.
  if (key === 'passing' && Array.isArray(value)) return value.filter((one) => typeof one === 'number');
  return typeof value === 'string' ? value.replace(ofMachine, (file) => path.basename(file)) : value;
}

export const recordingOf = (run: string): Recording =>
  existsSync(path.join(run, 'trials.jsonl')) ? ofExploration(run) : ofLoad(run);

function ofExploration(run: string): Recording {
  const { workingDirectory } = JSON.parse(read(run, 'run.json'));
  const { acceptFile } = JSON.parse(read(run, 'exploration.json'));
  const log: Log = read(run, 'trials.jsonl')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line, portable));
  return {
    accepted: textIfAny(path.resolve(run, workingDirectory, acceptFile)),
    log: lanesIn(log).flatMap(withoutJudgements),
  };
}

function ofLoad(run: string): Recording {
  assert(existsSync(path.join(run, 'attempts.jsonl')), `${run} has no journal, so test again`);
  const { judged, isAfterMistake }: EffectsEvidence = JSON.parse(read(run, 'effects.json'));
  assert(!isAfterMistake, `a mistake in the test has kept ${run} from being invalid, which a replay would not know`);
  const { workingDirectory } = JSON.parse(read(run, 'run.json'));
  const { checkers }: RunVerdict = JSON.parse(read(run, 'verdict.json'));
  const log: Log = read(run, 'attempts.jsonl')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line, portable));
  const unreplayed = Object.entries(checkers)
    .filter(([name, { verdict }]) => verdict !== 'valid' && !replayedCheckers.includes(name))
    .map(([name, { verdict }]) => [name, verdict]);
  return {
    accepted: textIfAny(path.resolve(run, workingDirectory, judged?.acceptFile ?? '')),
    log: withoutJudgements(log),
    unreplayed: Object.fromEntries(unreplayed),
  };
}

function withoutJudgements(lane: Log): Log {
  const observed = new Map(entriesOf(lane, 'observed').map((one) => [one.attempt, one]));
  const controls = entriesOf(lane, 'attempted').flatMap(({ attempt, purpose }) =>
    purpose === 'control' ? attempt : [],
  );
  return lane.flatMap((entry): Entry | Log => {
    if (entry.is === 'observed') {
      const { ending, example: _, ...rest } = entry;
      // No later entry says whether the harm of a crowd has come again.
      const ofCrowd = ending?.customers !== undefined && {
        customers: ending.customers,
        isConfirmed: ending.isConfirmed,
      };
      return { ...rest, suspects: [], ...(ofCrowd && { ofCrowd }) };
    }
    if (entry.is === 'crowded') return { ...entry, harms: [], customers: [] };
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
  return JSON.parse(JSON.stringify(recording), function (this: object, key, value) {
    if (key === 'fields' && Array.isArray(value))
      return value.map((field) => (typeof field === 'string' ? field.replace(/=.*/s, masked) : field));
    // A request to a database is named by its whole statement there. The oracle looks only for tables.
    if (key === 'failedCalls') return value.map((call: string) => (/\s/.test(call) ? digestOf(call) : call));
    // After the harness's own words, it may quote a response, or what the command has printed.
    if (key === 'text' && 'is' in this && this.is === 'doubt') return value.replace(/: .*/s, masked);
    if (typeof value !== 'string') return value;
    // Its fields have spaces in their values too.
    if (key === 'said') return value.replace(/=.*?(?= \S+=|$)/gs, masked);
    const isText = ['failedTest', 'seen', 'usual'].includes(key);
    return isText ? masked(value) : value.replace(/=\S+/g, masked);
  });
}
