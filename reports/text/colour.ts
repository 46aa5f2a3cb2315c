/**
 * Colours for the terminal. Colour never carries a meaning alone: a mark or a word always says the same.
 */
import type { Verdict } from '../../core/history/index.ts';
import { letThrough } from './escape.ts';

export type Tone = 'good' | 'bad' | 'doubt' | 'quiet' | 'strong';

/** The ANSI codes that begin and end green, red, yellow, dim and bold text. */
const codes = { good: [32, 39], bad: [31, 39], doubt: [33, 39], quiet: [2, 22], strong: [1, 22] } as const;

export type Paint = (tone: Tone, text: string) => string;

export function painter(colour: boolean): Paint {
  if (!colour) return (_tone, text) => text;
  return (tone, text) => {
    const [begin, end] = codes[tone];
    return `${letThrough(`\u001b[${begin}m`)}${text}${letThrough(`\u001b[${end}m`)}`;
  };
}

/**
 * Whether to colour text. `NO_COLOR` decides if it is set and not empty (https://no-color.org), then `FORCE_COLOR` (`0`
 * and `false` mean no). Otherwise only a terminal gets colours.
 */
export function wantsColour(environment: Readonly<Record<string, string | undefined>>, isTerminal: boolean): boolean {
  if ((environment['NO_COLOR'] ?? '') !== '') return false;
  const forced = environment['FORCE_COLOR'];
  if (forced !== undefined) return forced !== '0' && forced !== 'false';
  return isTerminal && environment['TERM'] !== 'dumb';
}

export const verdictMark: Readonly<Record<Verdict, string>> = { valid: '✓', invalid: '✗', unknown: '?' };
export const verdictTone: Readonly<Record<Verdict, Tone>> = { valid: 'good', invalid: 'bad', unknown: 'doubt' };
