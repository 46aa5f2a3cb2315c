/** What the controls of `trials/noise-controls.ts` have shown to come without any failure. */
import type { Effect } from '../../../baseline/index.ts';

export interface Noise {
  /** By journey: what customers have begun to leave since the baseline was learned. It is taken out of every look. */
  readonly drift: Map<string, readonly Effect[]>;
  /** As `table.column`: numbers that a mere delay makes grow. */
  readonly durations: Set<string>;
  /** The differences that have had their control. */
  readonly tried: Set<string>;
}

export const noNoise = (): Noise => ({ drift: new Map(), durations: new Set(), tried: new Set() });
