/** Owns the instance of the system on which trials are made, and replaces it when a trial has left it unfit. */

import path from 'node:path';
import { readStory } from '../../../reports/index.ts';
import type { Rulings } from '../../explore/endings/accept-file.ts';
import { Masks } from '../../explore/endings/masks.ts';
import type { Snapshot } from '../../explore/state/types.ts';
import type { PreparedRun } from '../prepare/index.ts';
import type { Remark } from '../remarks.ts';
import type { RunPlace } from '../run.ts';
import { flush } from '../system/verdicts.ts';
import { type Handling, mendPools, Spoilt, withoutReset } from './attached.ts';
import { type Attempt, type Bench, findingOf, makeAttempt, type Outcome } from './attempt.ts';
import { ChangeLog, type LateChange } from './change-log.ts';
import { openInstance } from './instance.ts';
import { type Learned, learn, runClean } from './learn.ts';
import { reteller } from './retell.ts';
import type { JourneySource, Visit } from './sources/source.ts';

export interface AttemptRunnerOptions extends Pick<Bench, 'ages' | 'onSight'>, Pick<Handling, 'renew'> {
  readonly prepared: PreparedRun;
  readonly place: RunPlace;
  readonly source: JourneySource;
  readonly rulings: Rulings;
}

/** A pool may have a broken connection for each of the next few customers. */
const probes = 4;

export class AttemptRunner {
  readonly masks: Masks;
  /** Of the instances that were closed. */
  readonly remarks: Remark[] = [];
  /** Of all attempts, probes included. Only the explorer adds those without an owner. */
  readonly late: LateChange<Attempt | undefined>[] = [];
  readonly leftovers: string[] = [];
  unread: Snapshot['unread'] = [];
  readonly #options: AttemptRunnerOptions;
  readonly #lasting = new Set<string>();
  readonly #held = new Map<Attempt, NonNullable<Visit['recheck']>>();
  #bench: Bench | undefined;
  #instances = 0;

  constructor(options: AttemptRunnerOptions) {
    this.#options = options;
    this.masks = new Masks(options.rulings.isIgnored);
  }

  get resets(): number {
    return Math.max(0, this.#instances - 1);
  }

  get canReset(): boolean {
    return this.#options.renew !== undefined;
  }

  /** Starts an instance if there is none. */
  async bench(): Promise<Bench> {
    if (this.#bench !== undefined) return this.#bench;
    const { prepared, place, source, rulings, renew } = this.#options;
    if (this.#instances > 0) {
      if (renew === undefined) throw new Spoilt(withoutReset);
      await renew(place);
    }
    this.#instances += 1;
    const directory = path.join(place.directory, `copy-${this.#instances}`);
    const instance = await openInstance(prepared, { ...place, directory }, source, rulings.isIgnored);
    const changeLog = new ChangeLog<Attempt>(instance);
    this.#bench = { ...this.#options, instance, changeLog, masks: this.masks, lasting: this.#lasting };
    if (prepared.config.attach !== undefined) await mendPools(instance, source.journeys);
    this.unread = (await changeLog.open()).filter(({ name }) => !rulings.isIgnored(name));
    if (this.#instances > 1) for (const name of source.journeys) await runClean(instance, changeLog, name, 'cold');
    return this.#bench;
  }

  async learn(): Promise<readonly Learned[]> {
    const { instance, changeLog } = await this.bench();
    return learn(instance, changeLog, this.#options.source.journeys, this.masks);
  }

  async attempt(attempt: Attempt): Promise<Outcome> {
    const isAtTurn = attempt.trial?.planned.some(({ seam }) => seam.view === undefined) === true;
    const isShifted = isAtTurn && !(await this.#reconnect(attempt.learned));
    const outcome = await makeAttempt(await this.bench(), attempt);
    this.late.push(...outcome.late);
    const { recheck } = outcome.visit;
    if (recheck !== undefined && outcome.finding?.hasFailedCheck !== true && outcome.mistake === undefined)
      this.#held.set(attempt, recheck);
    return isShifted ? { ...outcome, missed: 'no customer before it was served, so its turns may be others' } : outcome;
  }

  /** The handshake after a broken connection would shift the turns of a trial, so another customer goes first. */
  async #reconnect(learned: Learned): Promise<boolean> {
    for (let left = probes; left > 0; left -= 1) {
      const { finding, compared } = await this.attempt({ learned, retries: false });
      if (finding !== undefined && finding.ruling?.is !== 'accepted')
        this.remarks.push({ text: `between two trials, without faults, ${finding.summary}`, preventsValid: true });
      if (compared.told === 'success') return true;
    }
    return false;
  }

  /**
   * The first attempt on this instance whose check held, and does no longer. Only that sees state which is not read.
   */
  async recheck(): Promise<{ readonly attempt: Attempt; readonly message: string } | undefined> {
    for (const [attempt, ask] of this.#held) {
      const outcome = await ask();
      if (outcome.is !== 'held') return { attempt, message: outcome.message };
    }
    return undefined;
  }

  /** Must be read before a reset. */
  async storyOf({ subject }: Outcome): Promise<object> {
    const { instance } = await this.bench();
    const { run } = instance;
    await flush(run);
    return readStory(
      {
        ...run.seen,
        runDirectory: run.directory,
        history: run.recorder.operations,
        startedAtIso: run.clock.startedAtIso,
        retell: reteller(instance),
      },
      subject,
    );
  }

  /** Has this ending spoilt the instance, whatever the next customer would find? */
  isSpoiltBy({ finding }: Outcome): boolean {
    return (
      finding?.kind === 'stuck' ||
      this.#bench?.instance.isWhole() === false ||
      (finding?.hasFailedCheck === true && this.#options.source.resetsAfterViolation)
    );
  }

  /** Is the next customer served as ever? If not, this returns the outcome with that as its ending. */
  async probe(learned: Learned, before: Outcome): Promise<Outcome | undefined> {
    const { clock, signal } = this.#options.place;
    const until = clock.now() + (await this.bench()).instance.stage.horizonMs * 1e6;
    for (let made = 1; ; made += 1) {
      const { finding, compared } = await this.attempt({ learned, retries: false });
      if (compared.told === 'success' && (finding === undefined || finding.ruling?.is === 'accepted')) return undefined;
      // A circuit breaker may stay open for a while.
      if (made >= probes && clock.now() > until) {
        const summary = `the system does not recover: for later customers, ${finding?.summary ?? compared.steps.at(-1)}`;
        return {
          ...before,
          finding: findingOf(learned.name, before.compared, { kind: 'stuck', summary }, this.#options.rulings),
        };
      }
      await clock.sleep(100 * made, signal);
    }
  }

  /** The next attempt starts a new instance. */
  async close(): Promise<void> {
    const instance = this.#bench?.instance;
    this.#bench = undefined;
    this.#held.clear();
    if (instance === undefined) return;
    await instance.close();
    // A node that ends is an ending of its trial.
    this.remarks.push(...instance.run.remarks.all.filter(({ text }) => !text.includes('ended by itself')));
    this.leftovers.push(...instance.run.seen.leftovers);
  }
}
