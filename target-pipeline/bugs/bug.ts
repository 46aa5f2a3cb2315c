import type { Components } from '../components.ts';

export type { Admission } from '../store/index.ts';

/**
 * A seeded bug: a mistake known from real systems. A run can build it into the pipeline, to test that the checkers find
 * it.
 */
export interface Bug {
  readonly name: string;
  /** One sentence for `harness list bugs`: what the pipeline does wrong. */
  readonly description: string;
  /** The faults that make the bug visible, written as for `--nemesis`. */
  readonly nemesis: string;
  /** The workload that makes the bug visible. */
  readonly workload: string;
  /** Other options that the run needs, by the name of their flag: `{ time: '45', rate: '60' }`. */
  readonly settings?: Readonly<Record<string, string>>;
  /** The checker that must find the bug. */
  readonly caughtBy: string;
  /** Returns the components of `node` with the bug built in. */
  apply(components: Components, node: string): Components;
}
