/** Collects the trials and endings of an exploration, and tells the user of each new ending at once. */
import {
  breaksPromise,
  type Ending,
  type Exploration,
  type Trial,
  verdictOfEnding,
} from '../../../core/evidence/exploration.ts';
import { acceptanceOf } from '../../explore/endings/accept-file.ts';
import { linesOf, minus } from '../../explore/endings/masks.ts';
import { failureKinds } from '../../explore/failures.ts';
import type { PlannedTrial } from '../../explore/plan.ts';
import type { Selection } from '../../explore/selection.ts';
import type { Remark } from '../remarks.ts';
import type { Attempt } from './attempt.ts';
import type { Finding } from './finding.ts';
import type { Learned } from './learn/index.ts';

export interface FindingsOptions {
  readonly fixed: Pick<Exploration, 'horizonMs' | 'acceptFile' | 'shards'>;
  /** Trials of a stopped exploration that need not be made again. */
  readonly done: readonly Trial[];
  repeat(trial: PlannedTrial): Pick<Ending, 'command' | 'test'>;
  nowMs(): number;
  note(text: string): void;
  /** Is called after each trial. */
  onConcluded(trial: Trial): void;
}

export type TrialResult = Pick<Trial, 'status' | 'why' | 'tries' | 'reached' | 'isAged'>;

export class Findings {
  readonly #options: FindingsOptions;
  readonly #trials = new Map<string, Trial>();
  readonly #endings = new Map<string, Ending>();
  /** When each ending was first shown. */
  readonly #sighted = new Map<string, number>();
  readonly #remarks: Remark[] = [];
  readonly #distrusted = new Set<string>();
  #learned: Pick<Exploration, 'journeys' | 'masks' | 'notCompared'> = { journeys: [], masks: [] };
  #beganMs: number | undefined;
  #endedMs: number | undefined;

  constructor(options: FindingsOptions) {
    this.#options = options;
  }

  get endings(): readonly Ending[] {
    return [...this.#endings.values()].map((ending) => {
      const isShaky = [...ending.with, ...ending.without].some((line) =>
        this.#distrusted.has(line.split(' ')[0] ?? ''),
      );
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
      failures: failureKinds.map(({ name, inWords }) => ({ name, description: inWords(ends) })),
      trials: [...this.#trials.values()],
      endings: this.endings,
      doubts: texts(true),
      notices: texts(false),
      trialsMs: untilMs - (this.#beganMs ?? untilMs),
    };
  }

  describe(all: readonly Learned[], masks: readonly string[], remarks: readonly Remark[]): void {
    const journeys = all.map(({ name, seams, states, paths }) => ({
      name,
      seams: seams.map(({ from, to, request }) => ({ from, to, request })),
      effects: linesOf(states.at(-1) ?? []),
      passing: [...new Set(paths.flat().flatMap((state) => linesOf(minus(state, states.at(-1) ?? []))))],
    }));
    this.#learned = { journeys, masks };
    this.remark(remarks);
    for (const { text, preventsValid } of remarks) if (preventsValid) this.#options.note(text);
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
  plan({ name, alias, journey, failures }: PlannedTrial, selection: Selection): boolean {
    const isChosen = selection.why === undefined;
    const done = this.#options.done.find((trial) => trial.name === name);
    const why = selection.why ?? 'the exploration ended early';
    if (failures.length === 1 || isChosen)
      this.#trials.set(
        name,
        done ?? {
          name,
          ...(alias && { alias }),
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

  skip({ name }: PlannedTrial, why: string): void {
    const trial = this.#trials.get(name) as Trial;
    if (trial.failures.length > 1 && !trial.isRequired) this.#trials.delete(name);
    // Once the verdict is invalid, it needs no more trials.
    else this.#trials.set(name, { ...trial, why, isRequired: trial.isRequired && !this.isInvalid });
  }

  conclude({ name }: PlannedTrial, result: TrialResult): void {
    const { why: _, ...planned } = this.#trials.get(name) as Trial;
    this.#trials.set(name, { ...planned, ...result });
    this.#options.onConcluded({ ...planned, ...result });
  }

  sight(finding: Finding, { trial }: Attempt): void {
    if (trial === undefined || this.#sighted.has(finding.id) || finding.ruling?.is === 'accepted') return;
    this.#sighted.set(finding.id, this.#options.nowMs() - (this.#beganMs ?? 0));
    const cause = trial.failures.map(({ inWords }) => inWords).join(', and ');
    this.#options.note(
      `${breaksPromise(finding) ? 'found, unconfirmed' : 'to review, so far'}: when ${cause}, ${finding.summary}`,
    );
  }

  /** Trials come simplest first, so an ending keeps its first. */
  async add(
    finding: Finding,
    attempt: Attempt & { readonly trial: PlannedTrial },
    storyOf: () => Promise<object>,
  ): Promise<void> {
    const { hasFailedCheck, ...found } = finding;
    const { trial, retries } = attempt;
    const known = this.#trials.get(trial.name) as Trial;
    this.#trials.set(trial.name, { ...known, endings: [...new Set([...known.endings, found.id])] });
    if (this.#endings.has(found.id)) return;
    this.sight(finding, attempt);
    this.#endings.set(found.id, {
      ...found,
      ...this.#options.repeat(trial),
      ...(hasFailedCheck ? { ignorable: [] } : { acceptance: acceptanceOf(found) }),
      trial: trial.name,
      retries,
      story: await storyOf(),
      foundAfterMs: this.#sighted.get(found.id) ?? 0,
    });
  }

  confirm(id: string, isConfirmed: boolean): void {
    const ending = this.#endings.get(id);
    if (ending !== undefined) this.#endings.set(id, { ...ending, isConfirmed: ending.isConfirmed || isConfirmed });
  }
}
