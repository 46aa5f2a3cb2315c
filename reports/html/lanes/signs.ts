/** The signs of the page. Each goes with one colour and one meaning, so that nobody needs to see the colour. */
import type { Verdict } from '../../../core/history/index.ts';
import { html, type Markup } from '../markup.ts';
import { type Frame, place } from './frame.ts';

const outlines: Readonly<Record<Verdict, string>> = {
  valid: 'M2.5 8.5l3.7 3.7L13.5 4',
  invalid: 'M3 3l10 10M13 3L3 13',
  unknown: 'M5 5.5a3 3 0 1 1 4.3 2.7C8.4 8.7 8 9.2 8 10M8 13.2v.1',
};

/** ✓, ✗ or ?, as large as the text around it. With a `label`, screen readers read it out. */
export function mark(verdict: Verdict, label?: string): Markup {
  const role = label === undefined ? html`aria-hidden="true"` : html`role="img" aria-label="${label}"`;
  return html`<svg class="mark is-${verdict}" viewBox="0 0 16 16" ${role}><path d="${outlines[verdict]}"/></svg>`;
}

const cross = 'M-4.5-4.5L4.5 4.5M4.5-4.5L-4.5 4.5';
const triangle = 'M-5 0L0-8L5 0z';

/** A violation at this moment. */
export function crossAt(frame: Frame, at: number, y: number): Markup {
  return html`<svg ${place(frame, at)} y="${y}" overflow="visible" width="1" height="1"><path class="cross" d="${cross}"/></svg>`;
}

/** A signal crossed its threshold. */
export function triangleAt(frame: Frame, at: number, y: number): Markup {
  return html`<svg ${place(frame, at)} y="${y}" overflow="visible" width="1" height="1"><path class="hit" d="${triangle}"/></svg>`;
}

const swatches = {
  served: html`<svg viewBox="0 0 12 12" aria-hidden="true"><rect class="served" width="12" height="12"/></svg>`,
  unserved: html`<svg viewBox="0 0 12 12" aria-hidden="true"><rect class="unserved" x="1" y="1" width="10" height="10"/></svg>`,
  failing: html`<svg viewBox="0 0 12 12" aria-hidden="true"><rect class="failing" x="1" y="1" width="10" height="10"/></svg>`,
  retried: html`<svg viewBox="0 0 12 12" aria-hidden="true"><rect class="retried" width="12" height="12"/></svg>`,
  usual: html`<svg viewBox="0 0 12 12" aria-hidden="true"><path class="usual" d="M0 6H12"/></svg>`,
  fault: html`<svg viewBox="0 0 12 12" aria-hidden="true"><rect class="hatch" width="12" height="12"/><rect class="onset" width="2" height="12"/></svg>`,
  violation: html`<svg viewBox="-6 -6 12 12" aria-hidden="true"><path class="cross" d="${cross}"/></svg>`,
  signal: html`<svg viewBox="-6 -9 12 12" aria-hidden="true"><path class="hit" d="${triangle}"/></svg>`,
} as const;

export function key(entries: readonly (readonly [keyof typeof swatches, string])[]): Markup {
  return html`<p class="small quiet keys">${entries.map(([swatch, text]) => html`<span class="key">${swatches[swatch]}${text}</span> `)}</p>`;
}

/** The pattern of faults. Each page has it once. */
export const definitions = html`<svg width="0" height="0" aria-hidden="true" class="defs"><defs><pattern id="hatch" patternUnits="userSpaceOnUse" width="6" height="6" patternTransform="rotate(45)"><line class="hatch-line" x1="0" y1="0" x2="0" y2="6"/></pattern></defs></svg>`;
