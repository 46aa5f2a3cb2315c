/** Judges a finished load again, by what the accept file and the known file say now. It starts nothing. */
import assert from 'node:assert';
import { existsSync } from 'node:fs';
import path from 'node:path';
import type { EffectsEvidence } from '../../../core/evidence/effects.ts';
import type { Exploration } from '../../../core/evidence/exploration.ts';
import { hasMask, type Secrets } from '../../../core/secrets/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { type Rulings, readRulings, reasonsToRunAgain } from '../../baseline/index.ts';
import { type ResolvedConfig, UsageError } from '../../config/index.ts';
import {
  copyEvidence,
  createRunDirectory,
  exitCodeOf,
  type FinishedRun,
  type Registry,
  type RunIo,
  type RunResult,
  runFiles,
  secretsOfStored,
  startRunClock,
  writeReports,
} from '../../run/index.ts';
import { type Log, readJournalOfLoad, rejudge } from '../../scheduler/index.ts';
import { judgeLoad, type LoadRecording } from '../verdict/index.ts';
import { effectsIn } from './effects.ts';
import { marked, verdictOfNew, verdictWith } from './known.ts';
import { storedViolationsIn, withViolations } from './of-checkers.ts';

type Judged = EffectsEvidence & { readonly judged: Exploration };

export class StoredLoad {
  readonly acceptFile: string;
  readonly #run: FinishedRun;
  readonly #secrets: Secrets;
  readonly #stored: Judged;
  /** Absent: the run is of version 0.5.0, whose recording has all that its judge needs. */
  readonly #log: Log | undefined;

  /** Without an accept file, it takes that of the run. */
  static async open(run: FinishedRun, acceptFile?: string): Promise<StoredLoad> {
    const { runDirectory } = run.report.run;
    const hasJournal = existsSync(path.join(runDirectory, runFiles.attempts));
    return new StoredLoad(run, hasJournal ? await readJournalOfLoad(runDirectory) : undefined, acceptFile);
  }

  private constructor(run: FinishedRun, log: Log | undefined, acceptFile?: string) {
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
    const now = this.#log ? effectsIn(rejudge(this.#log, rulings, this.acceptFile)) : this.#judgeRecording(rulings);
    const judged = withViolations(now.judged, storedViolationsIn(stored.judged));
    const compared = stored.compared.filter((table) => !rulings.isIgnored(table));
    return { ...stored, compared, ...now, judged: this.#secrets.shown(judged) };
  }

  #judgeRecording(rulings: Rulings): Judged {
    const stored = this.#stored;
    let hasLostSecrets = false;
    const recording = this.#secrets.revealed(stored.recording as LoadRecording, () => {
      hasLostSecrets = true;
    });
    const { journeys, ignored, doubts } = recording;
    const needs = reasonsToRunAgain({ ...stored.judged, journeys, ignored }, rulings).map(
      (why) => `${why}, so test again`,
    );
    const now = judgeLoad({ ...recording, doubts: [...doubts, ...needs] }, rulings, this.acceptFile);
    if (hasLostSecrets) this.#refuseIfMasksMatter(now.judged);
    const earlier = new Map(stored.findings.map((one) => [one.customer, one]));
    const findings = now.findings.map((one) => {
      const { words, writes, table } = earlier.get(one.customer) ?? {};
      return { ...one, ...defined({ words, writes: table === one.table ? writes : undefined }) };
    });
    return { ...now, recording, findings, judged: { ...now.judged, needs } };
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

  /** The artifact of a CI job lacks the values behind its masks, which may then make or hide a difference. */
  #refuseIfMasksMatter(now: Exploration): void {
    const lines = [...now.endings, ...this.#stored.judged.endings].flatMap((one) => [...one.with, ...one.without]);
    if (!lines.some(hasMask)) return;
    throw new UsageError({
      code: 'run-unreadable',
      happened: `a finding of the run in ${this.#run.report.run.runDirectory} has a secret, which is masked`,
      expected: `its ${runFiles.originals}, which CI doesn't upload`,
      advice: 'run the test on this machine first',
    });
  }
}
