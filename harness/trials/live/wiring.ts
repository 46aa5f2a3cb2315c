/** Puts an exploration together: for the command, for `system.race` of a test, and for the simulation. */

import type { Trial } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { Halt } from '../../learn/index.ts';
import type { Proof } from '../verdict/index.ts';
import { Instances, type InstancesOptions, UsualDelays } from './attempt/index.ts';
import { Recorder, type RecorderOptions } from './record/index.ts';
import { type ExplorerOptions, exploreLane, type Load, limitsOf, type Repeat } from './tasks/index.ts';

export interface Wiring
  extends Pick<InstancesOptions, 'rulings' | 'source' | 'canReset' | 'start' | 'lessons' | 'invariants'>,
    Partial<Omit<RecorderOptions, 'nowMs'>> {
  readonly options: ExplorerOptions;
  /** Absent: it is an exploration. */
  readonly load?: Load | undefined;
  readonly horizonMs: number;
  /** See `Exploration`. */
  readonly timersMs?: number | undefined;
  readonly commit?: string | undefined;
  readonly code?: string | undefined;
  /** The trials of a stopped exploration that need not be made again. */
  readonly done?: readonly Trial[];
  readonly proofs?: readonly Proof[] | undefined;
  readonly repeat: Repeat;
}

export interface WiredExploration {
  readonly recorder: Recorder;
  readonly instances: Instances;
  /** If no further trial can be judged, a doubt says why. */
  explore(): Promise<void>;
}

const nothing = (): void => undefined;

export function wireExploration({ options, horizonMs, commit, code, done = [], ...wiring }: Wiring): WiredExploration {
  const { rulings, repeat, load, note = nothing, noteFinding = note, onEntry = nothing } = wiring;
  const { acceptFile, shard, ages, compareLibraries, clock } = options;
  const { ignored, rejected } = rulings;
  const recorder = new Recorder({ note, noteFinding, onEntry, nowMs: () => msOf(clock.now()) });
  const shards = shard && {
    made: [shard.index],
    of: shard.of,
    ...(wiring.source.isOfShard && { byTests: true as const }),
  };
  // What such a trial has shown must be seen again, unless the accept file has settled it since.
  const held = done.flatMap(({ suspects = [], ...trial }) => (suspects.every(rulings.isIgnored) ? trial : []));
  recorder.add({
    is: 'began',
    settings: {
      horizonMs,
      acceptFile,
      ignored,
      rejected,
      ...defined({ shards, commit, timersMs: wiring.timersMs }),
      ...(load && { isUnderLoad: true }),
    },
    held,
    ...defined({ code, proofs: wiring.proofs?.filter(({ trial }) => held.some(({ name }) => name === trial)) }),
  });
  const timeLeftMs = (): number => (limitsOf(options).budgetMs ?? Number.POSITIVE_INFINITY) - msOf(clock.now());
  const ownWaits = new Set<string>();
  const outwaited: InstancesOptions['outwaited'] = {
    has: (queue) => ownWaits.has(queue) || options.isTaken?.(`outwaited ${queue}`) === true,
    add(queue) {
      ownWaits.add(queue);
      options.claim?.(`outwaited ${queue}`);
    },
  };
  const own = { load, ages, timeLeftMs, outwaited, recorder, comparesLibraries: compareLibraries };
  const instances = new Instances({ ...wiring, ...own, usualDelays: new UsualDelays() });
  async function explore(): Promise<void> {
    try {
      await exploreLane(instances, options, repeat, load);
    } catch (error) {
      if (!(error instanceof Halt)) throw error;
      recorder.doubt(error.message);
    } finally {
      wiring.invariants?.close();
      recorder.add({ is: 'closed', notCompared: instances.notCompared });
    }
  }
  return { recorder, instances, explore };
}
