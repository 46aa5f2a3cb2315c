/**
 * Which of the surveyed journeys are learned: of a suite, a test for each kind of step; for a gate, those that the
 * change touches. See docs/guides/speed.md.
 */
import type { Exploration, LeftOutTest } from '../../../core/evidence/exploration.ts';
import { isRead } from '../../../core/evidence/steps.ts';
import { defined } from '../../../core/util/defined.ts';
import { clients } from '../../../nemesis/index.ts';
import {
  assign,
  type CodeChange,
  changeMarker,
  kindOfStep,
  requestOf,
  type SeenSeam,
  seamFinder,
  stepsIn,
  traitsOf,
  withPlaces,
} from '../../plan/index.ts';
import type { CleanRun, LearningContext } from './clean-run.ts';
import { doubtOnUnlearned, halfOf, type Surveyed } from './survey.ts';

interface Step {
  readonly kind: string;
  readonly members: readonly SeenSeam[];
  readonly change: SeenSeam['change'];
}

type Candidate = Surveyed & { readonly steps: readonly Step[] };

export class Choice {
  readonly leftOut: LeftOutTest[] = [];
  readonly #context: LearningContext;
  readonly #surveyed: readonly Surveyed[];
  readonly #all: readonly Candidate[];
  /** By kind of step: the test that gets its trials. */
  readonly #owners = new Map<string, string>();
  readonly #learned = new Set<string>();

  constructor(context: LearningContext, surveyed: readonly Surveyed[]) {
    const { isAskedFor, preferred = [] } = context.scope ?? {};
    const orderOf = ({ name }: Surveyed): number => (isAskedFor?.(name) ? 0 : preferred.includes(name) ? 1 : 2);
    this.#context = context;
    this.#surveyed = surveyed;
    this.#all = this.#marked(surveyed)
      .map((one) => ({ ...one, steps: stepsOf(one.seams) }))
      .toSorted((a, b) => orderOf(a) - orderOf(b));
  }

  /** Call `note` for each before you take the next. Adds to `doubts` if the budget ends it. */
  *journeys(doubts: string[]): Generator<Surveyed> {
    const { change, budgetMs, isAskedFor, learnsAll } = this.#context.scope ?? {};
    const isLate = halfOf(this.#context, budgetMs);
    const unlearned: string[] = [];
    const rest: Candidate[] = [];
    for (const one of this.#all) {
      const { failedExit, questions = [] } = one.warmUp.visit;
      const isTouched = (step: Step): boolean => change === undefined || step.change === 'touched';
      // A test that fails may never have come to the step that matters.
      const isOdd = failedExit !== undefined || questions.length > 0 || one.steps.length === 0;
      if (!learnsAll && !isOdd && !isAskedFor?.(one.name) && !this.#newSteps(one).some(isTouched)) rest.push(one);
      else if (this.#learned.size > 0 && isLate()) unlearned.push(one.name);
      else yield one;
    }
    if (unlearned.length > 0) doubts.push(doubtOnUnlearned(unlearned));
    if (change !== undefined || this.#learned.size === 0) yield* this.#spare(rest);
    for (const one of rest.filter(({ name }) => !this.#learned.has(name))) {
      const like = [...new Set(one.steps.flatMap(({ kind }) => this.#owners.get(kind) ?? []))];
      this.leftOut.push({ name: one.name, ...(this.#newSteps(one).length === 0 && { like }) });
    }
  }

  /** For the trials that a gate makes as far as it has time. */
  *#spare(rest: readonly Candidate[]): Generator<Surveyed> {
    const { spareMs, preferred = [] } = this.#context.scope ?? {};
    const isLate = halfOf(this.#context, spareMs);
    for (const one of rest.toSorted((a, b) => stakeOf(b) - stakeOf(a)))
      if (this.#newSteps(one).length > 0 && (this.#learned.size === 0 || !isLate())) yield one;
    // Under the name of another test, a known finding would be new.
    for (const one of rest.toReversed()) {
      const owners = one.steps.flatMap(({ kind }) => this.#owners.get(kind) ?? []);
      const isOutranked = owners.some((name) => this.positionOf(name) > this.positionOf(one.name));
      if (preferred.includes(one.name) && isOutranked) yield one;
    }
  }

  /** Of two tests with one step, the one that comes first gets its trials. */
  positionOf(journey: string): number {
    return this.#all.findIndex(({ name }) => name === journey);
  }

  /** `usual`: a run after its warm-up. What only the warm-up has sent gets no trial, and so stands for nothing. */
  note(name: string, usual: CleanRun): void {
    const { scope } = this.#context;
    this.#learned.add(name);
    if (!scope?.isSuite || scope.isSkipped(name)) return;
    const sent = new Set(usual.seams.map(requestOf));
    for (const { kind, members } of this.#all[this.positionOf(name)]?.steps ?? []) {
      const isFirst = this.positionOf(this.#owners.get(kind) ?? name) >= this.positionOf(name);
      if (isFirst && members.every((seam) => seam.from === clients || sent.has(requestOf(seam))))
        this.#owners.set(kind, name);
    }
  }

  /** Gives the seams of the learned journeys what the plan needs to do less. */
  narrowed<Journey extends Pick<Surveyed, 'name' | 'seams'>>(journeys: readonly Journey[]): readonly Journey[] {
    // A traced run may have done without the hooks.
    const surveyed = seamFinder(this.#all);
    const withStacks = ({ name, seams }: Journey): readonly SeenSeam[] =>
      seams.map((seam) => {
        const { files, sites } = seam.files === undefined ? (surveyed(name, seam) ?? seam) : seam;
        return { ...seam, ...defined({ files, sites }) };
      });
    const marked = this.#marked(journeys.map((one) => ({ ...one, seams: withStacks(one) })));
    return this.#context.scope?.isSuite ? marked.map((one) => ({ ...one, seams: withPlaces(one.seams) })) : marked;
  }

  filesOf(journeys: readonly Pick<Surveyed, 'seams'>[]): Omit<NonNullable<Exploration['change']>, 'since'> | undefined {
    const change = this.#context.scope?.change;
    if (change === undefined) return undefined;
    const stacks = new Set(journeys.flatMap(({ seams }) => seams.flatMap((seam) => seam.files ?? [])));
    return {
      named: change.files.filter((one) => stacks.has(one)),
      unnamed: change.files.filter((one) => !stacks.has(one)),
      unassigned: this.#assign(change, journeys).unassigned,
    };
  }

  #assign(change: CodeChange, journeys: readonly Pick<Surveyed, 'seams'>[]): ReturnType<typeof assign> {
    const seams = [...this.#surveyed, ...journeys].map((one) => one.seams);
    return assign(change, seams, this.#context.instance.system.lines?.modules);
  }

  #newSteps({ steps }: Candidate): readonly Step[] {
    return steps.filter(({ kind }) => !this.#owners.has(kind));
  }

  #marked<Journey extends Pick<Surveyed, 'seams'>>(journeys: readonly Journey[]): readonly Journey[] {
    const { change, earlier } = this.#context.scope ?? {};
    if (change === undefined) return journeys;
    const mark = changeMarker(
      change,
      this.#assign(change, journeys),
      journeys.flatMap(({ seams }) => seams),
      earlier,
    );
    return journeys.map((one) => ({ ...one, seams: mark(one.seams) }));
  }
}

/** Without the pages for which no service sends anything, since they get no trials. */
const stepsOf = (seams: readonly SeenSeam[]): readonly Step[] =>
  [...stepsIn(seams)]
    .filter(([head, { length }]) => length > 1 || head.from !== clients || !isRead(head.name))
    .map(([head, members]) => ({ kind: kindOfStep(members), members, change: head.change }));

/** A guess, which decides only what is learned first. */
function stakeOf({ seams }: Surveyed): number {
  const isOutside = (seam: SeenSeam): boolean =>
    traitsOf(seam, seams).some((one) => /^(?:call|mail|publish)$/.test(one));
  return 2 * Number(seams.some(({ change }) => change === 'likely')) + Number(seams.some(isOutside));
}
