/** Judges a finished load again, by what the accept file and the known file say now. It starts nothing. */
import assert from 'node:assert';
import type { EffectsEvidence } from '../../../../core/evidence/effects.ts';
import type { Exploration } from '../../../../core/evidence/exploration.ts';
import type { Secrets } from '../../../../core/secrets/index.ts';
import type { ResolvedConfig } from '../../../config/index.ts';
import { readRulings } from '../../../rulings/index.ts';
import {
  copyEvidence,
  createRunDirectory,
  exitCodeOf,
  type FinishedRun,
  type Registry,
  type RunIo,
  type RunResult,
  secretsOfStored,
  startRunClock,
  writeReports,
} from '../../../runs/index.ts';
import { type Log, readJournalOfLoad, rejudge } from '../../../trials/index.ts';
import { effectsIn } from './effects.ts';
import { marked, verdictOfNew, verdictWith } from './known.ts';
import { storedViolationsIn, withViolations } from './of-checkers.ts';

type Judged = EffectsEvidence & { readonly judged: Exploration };

export class StoredLoad {
  readonly acceptFile: string;
  readonly #run: FinishedRun;
  readonly #secrets: Secrets;
  readonly #stored: Judged;
  readonly #log: Log;

  /** Without an accept file, it takes that of the run. */
  static async open(run: FinishedRun, acceptFile?: string): Promise<StoredLoad> {
    return new StoredLoad(run, await readJournalOfLoad(run.report.run.runDirectory), acceptFile);
  }

  private constructor(run: FinishedRun, log: Log, acceptFile?: string) {
    const { effects } = run.report.evidence;
    assert(effects?.judged && effects.recording, 'the run has a recording');
    this.#run = run;
    this.#stored = effects as Judged;
    this.#log = log;
    this.#secrets = secretsOfStored(run);
    this.acceptFile = acceptFile ?? effects.judged.acceptFile;
  }

  /** Its endings have masks in place of secrets, and are not marked as known. */
  judge(): Judged {
    const stored = this.#stored;
    const rulings = readRulings(this.acceptFile, this.#secrets);
    const now = effectsIn(rejudge(this.#log, rulings, this.acceptFile));
    const judged = withViolations(now.judged, storedViolationsIn(stored.judged));
    const compared = stored.compared.filter((table) => !rulings.isIgnored(table));
    return { ...stored, compared, ...now, judged: this.#secrets.shown(judged) };
  }

  /** Stores the new verdict as a new run, with these settings changed. */
  async publish(changed: Partial<ResolvedConfig>, registry: Registry, io: RunIo): Promise<RunResult> {
    const [{ report }, secrets] = [this.#run, this.#secrets];
    const config = { ...this.#run.config, ...changed };
    const effects = this.judge();
    const judged = marked(effects.judged, secrets);
    const evidence = { ...report.evidence, effects: { ...effects, judged } };
    const load = { evidence, verdict: report.verdict, checkers: registry.checkers, secrets };
    const verdict = await verdictWith(judged, load);
    const exitCode = exitCodeOf(await verdictOfNew({ ...load, verdict }), config, report.run.thresholds);
    const clock = startRunClock();
    const directory = createRunDirectory(config.runsDirectory, config.name, clock.startedAtIso);
    copyEvidence(report.run.runDirectory, directory);
    // It keeps its time of start, by which stories place the lines of logs.
    const run = { ...report.run, runDirectory: directory, exitCode };
    return writeReports({ config, registry, clock, directory, secrets }, { verdict, evidence, run }, io, []);
  }
}
