/** A proof shows one difficult situation that really occurred in the run, and the evidence of how it ended. */
import type { ViolationGroup } from '../../story/index.ts';
import type { Markup } from '../markup.ts';
import type { ReportModel } from '../model.ts';

export interface Proof {
  /** The id of its element, for links to it. */
  readonly id: string;
  readonly title: string;
  /** Returns `undefined` if the run has no evidence of such a situation. The proof is then left out. */
  render(model: ReportModel): Promise<Markup | undefined> | Markup | undefined;
  /**
   * The picture below the headline of a failed run. Returns `undefined` for violations that this proof knows nothing
   * about.
   */
  picture?(violation: ViolationGroup, model: ReportModel): Markup | undefined;
}
