import { existsSync } from 'node:fs';
import path from 'node:path';

/** Names of the files in a run's directory. */
export const runFiles = {
  /** Written line by line during the run. */
  history: 'history.jsonl',
  traffic: 'traffic.jsonl',
  connections: 'connections.jsonl',
  signals: 'signals.jsonl',
  standIns: 'stand-ins.jsonl',
  /** The authority that nodes trust for the stand-ins. */
  ca: 'ca.pem',
  /** Where in the logs a service with a restart policy may crash. */
  restarts: 'restarts.jsonl',
  /** What a client of the target's own printed. */
  clientLog: 'client.log',
  /** What the command of `--reset` printed. */
  resetLog: 'reset.log',
  /**
   * Written before the run begins. `begun` has what `run` has after it, so that a run that was killed can be judged.
   */
  schedule: 'schedule.json',
  begun: 'begun.json',
  /** Written after the run. */
  run: 'run.json',
  faults: 'faults.json',
  ledger: 'ledger.json',
  journeys: 'journeys.json',
  effects: 'effects.json',
  coverage: 'coverage.json',
  linkLoad: 'links.json',
  parts: 'parts.json',
  /** An exploration has it in place of `effects`. */
  exploration: 'exploration.json',
  /** The journal, written line by line: of an exploration, and of a run under load. */
  trials: 'trials.jsonl',
  attempts: 'attempts.jsonl',
  /** Beside `begun`, in the folder from which a further lane starts: which lane it is. */
  lane: 'lane.json',
  verdict: 'verdict.json',
  /** The structured log lines of the nodes, as the target parsed them. */
  events: 'events.jsonl',
  /** What is masked in the other files. The name of a node can't begin with a dot. */
  settings: 'data/.settings.json',
  originals: 'data/.masked.json',
  unmasked: 'data/.unmasked',
  /** What an exploration has learned. */
  lessons: 'data/.learned',
  /** With `--control`: the directory of the second run, with which this one is compared. */
  control: 'control',
  /** The copy of the system that was asked for thread dumps. Nothing in it is evidence. */
  lines: 'lines',
} as const;

/** A run that is planned to last longer has gigabytes of traffic and signals, so these files are compressed. */
const longRunMs = 10 * 60_000;

export const isLongRun = ({ timeMs }: { readonly timeMs: number }): boolean => timeMs > longRunMs;

export const largeFileName = (name: string, config: { readonly timeMs: number }): string =>
  isLongRun(config) ? `${name}.gz` : name;

/** The path of a large file of a run, compressed or not. `undefined`: there is none. */
export function findLargeFile(directory: string, name: string): string | undefined {
  return [name, `${name}.gz`].map((one) => path.join(directory, one)).find((file) => existsSync(file));
}
