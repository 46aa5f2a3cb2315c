/**
 * A file of a run is written in one of two ways. The harness writes its records and reports from data that it has
 * masked. Anything else counts as a program's output, whatever its name and folder: it is read while the run lasts, so
 * it is masked when the run ends, or by `harness recover`.
 */
import { createWriteStream, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { isNumbered, Secrets } from '../../../core/secrets/index.ts';
import { filesOfRuns } from '../../../drivers/index.ts';
import { pinExcusedLines } from '../gather/excused-crashes.ts';
import { linesOf, longestLine } from '../gather/node-logs.ts';
import { runFiles } from './files.ts';
import { keepOriginals, runOf, unmaskedPlaceOf } from './unmasked.ts';

/** The formats of records and reports. To mask them again as text would damage their syntax. */
const maskedAsData = /\.(?:jsonl?|jsonl\.gz|html|xml|md)$/;

/** It is there from the run's start until its output is masked. */
const secretsFileOf = (run: string): string => path.join(run, runFiles.unmasked, '.secrets.json');

function makeUnmaskedFolder(run: string): void {
  const folder = path.join(run, runFiles.unmasked);
  // Nodes need the usual permissions on `data/`.
  mkdirSync(path.dirname(folder), { recursive: true });
  mkdirSync(folder, { recursive: true, mode: 0o700 });
}

function secretsOfEnvironment(earlier?: Iterable<readonly [string, string]>): Secrets {
  const secrets = new Secrets([], earlier);
  secrets.learn(process.env);
  return secrets;
}

/**
 * Call it before any program starts. It leaves the secrets where `maskAbandonedOutput` finds them, except those of the
 * environment: most of them, such as the tokens of a CI job, would never reach the disk otherwise.
 */
export function expectOutput(run: string, secrets: Secrets): void {
  const [file, ofEnvironment] = [secretsFileOf(run), secretsOfEnvironment().known];
  makeUnmaskedFolder(run);
  secrets.onLearned = () => {
    const own = [...secrets.known].flatMap(([value, mask]) => (ofEnvironment.has(value) ? [] : [[mask, value]]));
    writeFileSync(`${file}.new`, JSON.stringify(own), { mode: 0o600 });
    renameSync(`${file}.new`, file);
  };
  secrets.onLearned();
}

/** Call it once no program of the run is left. A lane is a run of its own, and masks its own output. */
export async function maskOutput(run: string, secrets: Secrets): Promise<void> {
  makeUnmaskedFolder(run);
  const isOwn = (file: string): boolean => runOf(file) === path.resolve(run);
  const files = [...filesOfRuns(run, true)].filter((file) => !maskedAsData.test(file) && isOwn(file));
  // On a full disk, each file still loses its secrets.
  const failures: unknown[] = [];
  for (const file of files) await maskFile(file, secrets).catch((error: unknown) => failures.push(error));
  if (failures.length > 0) throw failures[0];
  rmSync(secretsFileOf(run), { force: true });
}

/** For a run whose harness is gone. It does nothing if the output is masked already. */
export async function maskAbandonedOutput(run: string): Promise<void> {
  const file = secretsFileOf(run);
  if (!existsSync(file)) return;
  const secrets = secretsOfEnvironment(JSON.parse(readFileSync(file, 'utf8')));
  await maskOutput(run, secrets);
  // `harness check` quotes the original logs. A number that is given out here means another value in the evidence.
  keepOriginals(run, { originals: new Map([...secrets.originals].filter(([mask]) => !isNumbered(mask))) });
}

/** The original moves to `data/`, because a killed run is judged by it later. */
async function maskFile(file: string, secrets: Secrets): Promise<void> {
  const original = unmaskedPlaceOf(file);
  if (original === undefined) return;
  if (!existsSync(original)) {
    if (!(await mayHaveSecret(file, secrets))) return;
    renameSync(file, original);
  }
  await pipeline(async function* () {
    for await (const line of linesOf(original)) yield `${secrets.shown(line)}\n`;
  }, createWriteStream(file));
  await pinExcusedLines(file, original);
}

async function mayHaveSecret(file: string, secrets: Secrets): Promise<boolean> {
  // The end of a line that is too long is not read.
  for await (const line of linesOf(file))
    if (line.length >= longestLine - 1 || secrets.shown(line) !== line) return true;
  return false;
}
