/**
 * Which trials come first: those that have done most harm elsewhere, across the whole journey, and breadth before
 * depth. These are guesses, but they decide only when a trial is run.
 */
import { clients } from '../../nemesis/index.ts';
import { endsNode, type FailureKind, failureKinds, pausesNode } from './failures.ts';
import { type SeamKind, seamKinds, traitsOf } from './seam-kinds.ts';
import { isDurable, objectsOf, type SeenSeam, stepOf } from './seams.ts';

/** What the traffic doesn't tell. */
export interface Hints {
  /** The names of the steps that the customer may repeat. */
  readonly repeatable: readonly string[];
  /** `object`: a table or a key of the store that this seam leads to. */
  isBookkeeping(object: string, seam: SeenSeam): boolean;
}

/**
 * `high`: calls, mails, hand-overs to a queue, and the writes of the last step that writes and of steps that the
 * customer repeats.
 */
type Stake = 'high' | 'write' | 'read' | 'bookkeeping';

/** Kills stand together. They are slow, and the trials just before one are made again, since it ends their timers. */
const rounds = [
  'high, quick',
  'high, double click',
  'write, quick',
  'write, double click',
  'high',
  'overlap',
  'write',
  'high, kill',
  'write, kill',
  'read',
  'read, kill',
  'bookkeeping',
  'bookkeeping, kill',
] as const;
const roundSize = 1000;

export const rankOfRound = (round: (typeof rounds)[number]): number => rounds.indexOf(round) * roundSize;

export class Ranking {
  readonly #seams: readonly SeenSeam[];
  readonly #hints: Hints;
  /** The stores from which workers take their jobs. */
  readonly #queues: ReadonlySet<string>;
  readonly #lastWriting: SeenSeam | undefined;

  constructor(seams: readonly SeenSeam[], hints: Hints = { repeatable: [], isBookkeeping: () => false }) {
    this.#seams = seams;
    this.#hints = hints;
    this.#queues = new Set(
      seams.flatMap(({ to, isPoll, record }) => (isPoll && record?.protocol === 'redis' ? to : [])),
    );
    const steps = seams.filter((seam) => seam.from === clients && traitsOf(seam, seams)[0] !== 'read');
    this.#lastWriting = steps.at(-1);
  }

  /** `isSlow`: it comes after the other failures of its round. */
  rankOf(kind: FailureKind, seam: SeenSeam, isSlow: boolean): number {
    const position = isSlow ? failureKinds.length : failureKinds.indexOf(kind);
    // Its seam only gives it a place in the table.
    const stake = kind.isUnaimed || pausesNode(kind) ? 'write' : this.#stakeOf(seam);
    const isFirst = kind.isQuick && (stake === 'high' || stake === 'write');
    const round = isFirst ? (`${stake}, quick` as const) : endsNode(kind) ? (`${stake}, kill` as const) : stake;
    return rankOfRound(round) + position * seamKinds.length + seamKinds.indexOf(this.#kindOf(seam));
  }

  rankOfDoubleClick(step: SeenSeam): number {
    return rankOfRound(this.#stakeOf(step) === 'high' ? 'high, double click' : 'write, double click');
  }

  #kindOf(seam: SeenSeam): SeamKind {
    const [kind] = traitsOf(seam, this.#seams);
    // A write to such a store is likely the hand-over of a job.
    return kind === 'commit' && this.#queues.has(seam.to) ? 'publish' : kind;
  }

  #stakeOf(seam: SeenSeam): Stake {
    const kind = this.#kindOf(seam);
    const traits = traitsOf(seam, this.#seams);
    if (kind === 'call' || traits.includes('mail')) return 'high';
    if (kind === 'read' || (kind === 'inner' && !traits.includes('inner-write'))) return 'read';
    if (kind !== 'client' && this.#writesOnlyBookkeeping(seam)) return 'bookkeeping';
    const step = stepOf(seam, this.#seams);
    const isOfHighStep = step !== undefined && (step === this.#lastWriting || this.#isRepeated(step));
    const isCommit = kind === 'client' || (seam.record !== undefined && isDurable(seam.record));
    return kind === 'publish' || (isOfHighStep && isCommit) ? 'high' : 'write';
  }

  #isRepeated({ name, view }: SeenSeam): boolean {
    return view?.idempotencyKey !== undefined || this.#hints.repeatable.includes(name);
  }

  #writesOnlyBookkeeping(seam: SeenSeam): boolean {
    const objects = objectsOf(seam);
    return objects.length > 0 && objects.every((object) => this.#hints.isBookkeeping(object, seam));
  }
}
