/** Lets `--nemesis` name each kind of failure that a plan can have. */
import type { Nemesis } from '../../../../nemesis/index.ts';
import { failureKinds, raceKinds } from '../../../plan/index.ts';

const ends = { request: 'a request', from: 'its sender', to: 'its receiver' };
const doubleClick = { name: 'double-click', inWords: () => "each of the customer's writes is sent twice at once" };

/** Green decides the brightness, and with this much of it a colour shows on light and on dark pages. */
const colourAt = (at: number): string =>
  `#${(0xb0 - ((at * 37) % 96)).toString(16)}78${(0x50 + ((at * 59) % 96)).toString(16)}`;

/** `others` keep their names, since they also work without a customer. */
export const nemesesOfFailures = (others: readonly Nemesis[]): readonly Nemesis[] =>
  [doubleClick, ...failureKinds, ...raceKinds]
    .filter(({ name }) => !others.some((other) => other.name === name))
    .map(({ name, inWords }, at) => ({
      name,
      description: `In trials of a command or of journeys: ${inWords(ends)}.`,
      provenBy: 'the traffic of its trial',
      options: {},
      colour: colourAt(at),
      isOnlyPlanned: true,
      once: true,
      actsOnCalls: () => true,
      typicalDurationMs: () => 0,
      inject: () => Promise.reject(new Error(`${name} has only trials, and must not be scheduled`)),
    }));
