/** Judges a finished run again, by what the accept file and the known file say now. It starts nothing. */
import assert from 'node:assert';
import type { Exploration } from '../../../../core/evidence/exploration.ts';
import { judgedIn, type RunEvidence, withJudged } from '../../../../core/evidence/run.ts';
import type { Secrets } from '../../../../core/secrets/index.ts';
import { defined } from '../../../../core/util/defined.ts';
import type { ResolvedConfig } from '../../../config/index.ts';
import { readRulings } from '../../../rulings/index.ts';
import {
  carryOverSettings,
  copyEvidence,
  createRunDirectory,
  exitCodeOf,
  type FinishedRun,
  type Registry,
  type Run,
  type RunIo,
  type RunResult,
  secretsOfStored,
  startRunClock,
  writeReports,
} from '../../../runs/index.ts';
import { addToJournal, explorationOf, type Log, readJournal, rejudge } from '../../../trials/index.ts';
import { effectsIn } from './effects.ts';
import { marked, verdictOfNew, verdictWith } from './known.ts';
import { storedViolationsIn, withViolations } from './of-checkers.ts';

/** Begins a new run that makes no trial, with the evidence of a stored one. */
export function openSequel(
  from: string,
  config: ResolvedConfig,
  secrets: Secrets,
  log: Log,
): Pick<Run, 'directory' | 'clock'> {
  const clock = startRunClock();
  const directory = createRunDirectory(config.runsDirectory, config.name, clock.startedAtIso);
  copyEvidence(from, directory);
  const changed = defined({ acceptFile: config.acceptFile, shard: config.shard });
  carryOverSettings(from, directory, ({ shard, ...real }) => ({ ...real, ...changed }));
  addToJournal({ directory, config, secrets }, log);
  return { directory, clock };
}

export class StoredRun {
  readonly acceptFile: string;
  readonly #run: FinishedRun;
  readonly #secrets: Secrets;
  readonly #stored: Exploration;
  readonly #log: Log;

  /** Without an accept file, it takes that of the run. */
  static async open(run: FinishedRun, acceptFile?: string): Promise<StoredRun> {
    return new StoredRun(run, await readJournal(run.report.run.runDirectory), acceptFile);
  }

  private constructor(run: FinishedRun, log: Log, acceptFile?: string) {
    this.#run = run;
    this.#stored = judgedIn(run.report.evidence) ?? assert.fail('the run has judged its customers');
    this.#log = log;
    this.#secrets = secretsOfStored(run);
    this.acceptFile = acceptFile ?? this.#stored.acceptFile;
  }

  /** The endings have masks in place of secrets, and are not marked as known. */
  judge(): { readonly evidence: RunEvidence; readonly judged: Exploration; readonly log: Log } {
    const { evidence } = this.#run.report;
    const rulings = readRulings(this.acceptFile, this.#secrets);
    const log = rejudge(this.#log, rulings, this.acceptFile);
    const effects = evidence.effects && {
      ...evidence.effects,
      ...effectsIn(log),
      compared: evidence.effects.compared.filter((table) => !rulings.isIgnored(table)),
    };
    const judged = withViolations(effects?.judged ?? explorationOf(log), storedViolationsIn(this.#stored));
    return { evidence: { ...evidence, ...defined({ effects }) }, judged: this.#secrets.shown(judged), log };
  }

  /** Stores the new verdict as a new run, with these settings changed. */
  async publish(changed: Partial<ResolvedConfig>, registry: Registry, io: RunIo): Promise<RunResult> {
    const [{ report }, secrets] = [this.#run, this.#secrets];
    const config = { ...this.#run.config, ...changed };
    const now = this.judge();
    const judged = marked(now.judged, secrets);
    const evidence = withJudged(now.evidence, judged);
    const checked = { evidence, verdict: report.verdict, checkers: registry.checkers, secrets };
    const verdict = await verdictWith(judged, checked);
    const exitCode = exitCodeOf(await verdictOfNew({ ...checked, verdict }), config, report.run.thresholds);
    // Shards are merged by their journals, so it must have the new judgement.
    const place = openSequel(report.run.runDirectory, config, secrets, now.log);
    // It keeps its time of start, by which stories place the lines of logs.
    const run = { ...report.run, runDirectory: place.directory, exitCode };
    return writeReports({ config, registry, secrets, ...place }, { verdict, evidence, run }, io, []);
  }
}
