/** What is left out of every comparison, beyond the masks and what the user has ignored. */

import type { Rulings } from '../../../checkers/effects/index.ts';
import type { Masks } from '../effects/index.ts';
import type { Noise } from '../instance/index.ts';
import type { Learned } from './baseline.ts';

interface LeftOut {
  readonly name: string;
  readonly why: string;
}

/** `unread`: what the readers of the stores have left out. */
export function notComparedIn(
  { masks, rulings, noise }: { readonly masks: Masks; readonly rulings: Rulings; readonly noise: Noise },
  journeys: readonly Learned[],
  unread: readonly LeftOut[],
): readonly LeftOut[] {
  const reasons = new Map([...masks.reasons, ...unread.map(({ name, why }) => [name, why] as const), ...noise.reasons]);
  return [
    ...[...masks.libraries].map((name) => ({ name: `the data of ${name}`, why: 'only the state of its jobs counts' })),
    ...[...reasons].flatMap(([name, why]) => (rulings.isIgnored(name) || masks.isOfLibrary(name) ? [] : { name, why })),
    ...journeys.flatMap(({ reads, filledOnce = [] }) => [
      ...filledOnce.map((name) => ({ name: `the first rows of ${name}`, why: 'only the first customer adds them' })),
      ...(reads?.bookkeeping ?? []).map((name) => ({ name, why: 'a plain read changes it' })),
      ...(reads?.usual.notCompared ?? []),
    ]),
    ...[...noise.errorLogs].map((name) => ({ name, why: 'only failures add rows to it, each with a stack trace' })),
    ...[...noise.durations].map((name) => ({ name, why: 'it grows with any delay, like a duration' })),
  ];
}
