/** The kinds of attempts. A new one is a file here, and a line in this list. */

import type { Attempt } from '../types.ts';
import { afterPause } from './after-pause.ts';
import { aimed } from './aimed.ts';
import { betweenCustomers } from './between.ts';
import type { AttemptKind } from './kind.ts';
import { lag } from './lag.ts';
import { leak } from './leaks.ts';
import { leave } from './leave.ts';
import { overlappingRetry } from './overlapping-retry.ts';
import { pause } from './pause.ts';
import { periodic } from './periodic.ts';
import { declaredRace, overlap, repeatedRequest } from './races.ts';
import { slow } from './slow.ts';

/** The first that is for an attempt makes it. */
const kinds: readonly AttemptKind[] = [
  periodic,
  lag,
  leak,
  leave,
  afterPause,
  pause,
  slow,
  overlappingRetry,
  betweenCustomers,
  overlap,
  repeatedRequest,
  declaredRace,
];

export const kindOf = (attempt: Attempt): AttemptKind => kinds.find(({ isFor }) => isFor(attempt)) ?? aimed;
