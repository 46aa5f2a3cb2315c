/** Collects the trials and endings of an exploration, and tells the user of each new ending at once. */
import assert from 'node:assert';
import {
  breaksPromise,
  type Crash,
  type Ending,
  type Exploration,
  type Question,
  type Trial,
  verdictOfEnding,
} from '../../../../core/evidence/exploration.ts';
import {
  digestOf,
  type Finding,
  failureKinds,
  judgementIn,
  type PlannedTrial,
  parseLine,
  raceKinds,
  type Selection,
} from '../../../explore/index.ts';
import type { Remark } from '../../remarks.ts';
import type { Attempt, TrialAttempt } from '../attempt/index.ts';
import type { Learned } from '../learn/index.ts';
import { journeyOf } from './describe.ts';

export interface FindingsOptions {
  readonly fixed: Pick<Exploration, 'horizonMs' | 'acceptFile' | 'shards' | 'ignored' | 'rejected'>;
  /** Trials of a stopped exploration that need not be made again. */
  readonly done: readonly Trial[];
  repeat(trial: PlannedTrial): Pick<Ending, 'command' | 'test'>;
  nowMs(): number;
  note(text: string): void;
  /** Is called after each trial. */
  onConcluded(trial: Trial): void;
}

export type TrialResult = Pick<Trial, 'status' | 'why' | 'tries' | 'reached' | 'isAged' | 'ms'>;

export class Findings {
  readonly #options: FindingsOptions;
  readonly #trials = new Map<string, Trial>();
  readonly #endings = new Map<string, Ending>();
  /** How and when each ending was first shown. */
  readonly #sighted = new Map<string, { readonly text: string; readonly afterMs: number }>();
  readonly #questions = new Map<string, Question>();
  readonly #announced = new Set<string>();
  readonly #crashes = new Map<string, Crash>();
  readonly #remarks: Remark[] = [];
  readonly #distrusted = new Set<string>();
  #learned: Pick<Exploration, 'journeys' | 'masks' | 'notCompared'> = { journeys: [], masks: [] };
  #isCutShort = false;
  #beganMs: number | undefined;
  #endedMs: number | undefined;

  constructor(options: FindingsOptions) {
    this.#options = options;
  }

  get endings(): readonly Ending[] {
    return [...this.#endings.values()].map((ending) => {
      const isShaky = [...ending.with, ...ending.without].some((line) => this.#distrusted.has(parseLine(line).table));
      return isShaky && ending.isConfirmed && ending.acceptance !== undefined
        ? { ...ending, isConfirmed: false }
        : ending;
    });
  }

  get isInvalid(): boolean {
    return this.endings.some((ending) => verdictOfEnding(ending) === 'invalid');
  }

  get exploration(): Exploration {
    const texts = (isDoubt: boolean): string[] => [
      ...new Set(this.#remarks.flatMap(({ text, preventsValid }) => (preventsValid === isDoubt ? text : []))),
    ];
    const ends = { request: 'the request', from: 'the caller', to: 'the callee' };
    const untilMs = this.#endedMs ?? this.#options.nowMs();
    return {
      ...this.#options.fixed,
      ...this.#learned,
      failures: [...failureKinds, ...raceKinds].map(({ name, inWords }) => ({ name, description: inWords(ends) })),
      trials: [...this.#trials.values()],
      endings: this.endings,
      doubts: texts(true),
      notices: texts(false),
      questions: [...this.#questions.values()],
      crashes: [...this.#crashes.values()],
      withdrawn: [...this.#sighted].flatMap(([id, { text }]) => (this.#endings.has(id) ? [] : text)),
      ...(this.#isCutShort && { isCutShort: true }),
      trialsMs: untilMs - (this.#beganMs ?? untilMs),
    };
  }

  describe(all: readonly Learned[], masks: readonly string[], remarks: readonly Remark[]): void {
    this.#learned = { journeys: all.map(journeyOf), masks };
    this.remark(remarks);
    for (const { text, preventsValid } of remarks) if (preventsValid) this.#options.note(text);
  }

  ask(questions: readonly Question[]): void {
    for (const question of questions) {
      this.announce(question);
      this.#questions.set(question.name, this.#questions.get(question.name) ?? question);
    }
  }

  /** Shows it at once, although it may yet settle itself. */
  announce({ name, text }: Question): void {
    if (!this.#announced.has(name)) this.#options.note(text);
    this.#announced.add(name);
  }

  suspect({ name }: PlannedTrial, names: readonly string[]): void {
    if (names.length > 0)
      this.#amend(name, ({ suspects = [] }) => ({ suspects: [...new Set([...suspects, ...names])] }));
  }

  /** Crashes with the same error in the same place are one. */
  crash({ role, exit, stack, trial }: Omit<Crash, 'id'> & { readonly trial?: string }): void {
    const id = digestOf([role, ...stack.slice(0, 2)].join('\n').replace(/\d+/g, ''));
    this.#crashes.set(id, this.#crashes.get(id) ?? { id, role, exit, stack });
    if (trial !== undefined) this.#amend(trial, ({ crashes = [] }) => ({ crashes: [...new Set([...crashes, id])] }));
  }

  trial(name: string): Trial {
    const trial = this.#trials.get(name);
    assert(trial !== undefined, `${name} was never planned`);
    return trial;
  }

  revise(name: string, change: Partial<Pick<Trial, 'status' | 'why' | 'isRequired' | 'suspects' | 'leftOutBy'>>): void {
    this.#amend(name, () => change);
  }

  cutShort(): void {
    this.#isCutShort = true;
  }

  #amend(name: string, change: (trial: Trial) => Partial<Trial>): void {
    const trial = this.trial(name);
    this.#trials.set(name, { ...trial, ...change(trial) });
  }

  leaveOut(notCompared: NonNullable<Exploration['notCompared']>): void {
    this.#learned = { ...this.#learned, notCompared };
  }

  remark(remarks: readonly Remark[]): void {
    this.#remarks.push(...remarks);
  }

  doubt(text: string): void {
    this.remark([{ text, preventsValid: true }]);
  }

  doubtAtOnce(text: string): void {
    if (!this.#remarks.some((remark) => remark.text === text)) this.#options.note(text);
    this.doubt(text);
  }

  notice(text: string): void {
    this.remark([{ text, preventsValid: false }]);
  }

  /** The fault-free state of this table was not final, so a difference in it proves nothing. */
  distrust(table: string): void {
    this.#distrusted.add(table);
  }

  beginTrials(): void {
    this.#beganMs = this.#options.nowMs();
  }

  endTrials(): void {
    this.#endedMs = this.#options.nowMs();
  }

  /** Returns whether it is to be made. */
  plan({ name, alias, journey, failures, isOptional }: PlannedTrial, selection: Selection): boolean {
    const isChosen = selection.why === undefined;
    const done = this.#options.done.find((trial) => trial.name === name);
    const why = selection.why ?? 'the exploration ended early';
    if (failures.length === 1 || isChosen)
      this.#trials.set(
        name,
        done ?? {
          name,
          ...(alias && { alias }),
          ...(isOptional && { isOptional }),
          journey,
          failures,
          ...selection,
          status: 'skipped',
          why,
          endings: [],
          tries: 0,
          reached: 0,
        },
      );
    return isChosen && done === undefined;
  }

  skip({ name }: PlannedTrial, why: string, isInvalid = this.isInvalid): void {
    const trial = this.trial(name);
    if (isInvalid) this.cutShort();
    if (trial.failures.length > 1 && !trial.isRequired) this.#trials.delete(name);
    // Once the verdict is invalid, it needs no more trials.
    else this.#trials.set(name, { ...trial, why, isRequired: trial.isRequired && !isInvalid });
  }

  conclude({ name }: PlannedTrial, result: TrialResult): void {
    assert(result.status !== 'made' || result.reached > 0, `${name} counts as made, but never reached its seam`);
    const { why: _, ...planned } = this.trial(name);
    this.#trials.set(name, { ...planned, ...result });
    this.#options.onConcluded({ ...planned, ...result });
  }

  sight(finding: Finding, { trial }: Attempt): void {
    if (trial === undefined || this.#sighted.has(finding.id) || finding.ruling?.is === 'accepted') return;
    const text = `when ${trial.failures.map(({ inWords }) => inWords).join(', and ')}, ${finding.summary}`;
    this.#sighted.set(finding.id, { text, afterMs: this.#options.nowMs() - (this.#beganMs ?? 0) });
    this.#options.note(`${breaksPromise(finding) ? 'found, unconfirmed' : 'to review, so far'}: ${text}`);
  }

  /** Trials come simplest first, so an ending keeps its first. */
  async add(
    finding: Finding,
    attempt: TrialAttempt,
    storyOf: () => Promise<Pick<Ending, 'story' | 'schedule'>>,
  ): Promise<void> {
    const { id } = finding;
    this.#amend(attempt.trial.name, ({ endings }) => ({ endings: [...new Set([...endings, id])] }));
    this.sight(finding, attempt);
    const foundAfterMs = this.#sighted.get(id)?.afterMs ?? 0;
    const ending = this.#endings.get(id) ?? { ...judgementIn(finding), ...this.#exampleOf(attempt), foundAfterMs };
    if (ending.story === undefined && ending.trial === attempt.trial.name)
      this.#endings.set(id, { ...ending, ...(await storyOf()) });
  }

  /** That trial was repaired late. If it was the ending's example, the next takes its place, and is not confirmed. */
  withdraw(id: string, name: string, attemptOf: (trial: string) => TrialAttempt | undefined): void {
    this.#amend(name, ({ endings }) => ({ endings: endings.filter((other) => other !== id) }));
    const known = this.#endings.get(id);
    if (known?.trial !== name) return;
    const { story: _, schedule: __, isConfirmed: ___, ...ending } = known;
    const next = [...this.#trials.values()].find(({ endings }) => endings.includes(id));
    const attempt = next && attemptOf(next.name);
    if (attempt !== undefined) return void this.#endings.set(id, { ...ending, ...this.#exampleOf(attempt) });
    this.#endings.delete(id);
    this.#sighted.delete(id);
  }

  #exampleOf({ trial, retries }: TrialAttempt): Pick<Ending, 'trial' | 'retries' | 'command' | 'test'> {
    return { ...this.#options.repeat(trial), trial: trial.name, retries };
  }

  confirm(id: string, isConfirmed: boolean): void {
    const ending = this.#endings.get(id);
    if (ending !== undefined) this.#endings.set(id, { ...ending, isConfirmed: ending.isConfirmed || isConfirmed });
  }
}
