/** What one storm has done to the links: the one that was amplified most, and the layers of retries that explain it. */

import {
  amplificationOf,
  isInner,
  type LinkLoad,
  type RoleLink,
  type Seconds,
  sumIn,
} from '../../core/evidence/link-load.ts';
import type { StormFacts } from '../../core/evidence/storm.ts';

export interface Amplified {
  readonly link: RoleLink;
  readonly factor: number;
  readonly span: Seconds;
}

/** Below this, a caller doesn't count as a layer of retries. */
const layerLeast = 1.5;

/** Each span begins with the fault, so that work which was only put off adds nothing. */
export function worstLinkOf({ usual, failing, watchedUntil }: StormFacts, load: LinkLoad): Amplified | undefined {
  const spans = Array.from({ length: Math.max(0, watchedUntil - failing.to) + 1 }, (_, at) => ({
    ...failing,
    to: failing.to + at,
  }));
  const all = load.links
    .filter(isInner)
    .flatMap((link) => spans.map((span) => ({ link, span, factor: amplificationOf(link, load, usual, span) })));
  return all.sort((a, b) => b.factor - a.factor)[0];
}

export const factorInWords = (factor: number): string => String(Number(factor.toFixed(factor < 10 ? 1 : 0)));

/** Such as `rates got 16 times its usual requests: api tries 4 times, and pricing 4 times for each`. */
export function amplifiedInWords(worst: Amplified, usual: Seconds, load: LinkLoad): string {
  const { link, factor, span } = worst;
  const layers = [worst];
  for (let top = worst; ; layers.unshift(top)) {
    const [above] = load.links
      .filter((one) => isInner(one) && one.to === top.link.from && !layers.some((layer) => layer.link === one))
      .map((one) => ({ link: one, span, factor: amplificationOf(one, load, usual, span) }))
      .sort((a, b) => b.factor - a.factor);
    if (above === undefined || above.factor < layerLeast) break;
    top = above;
  }
  const retrying = layers
    .map((layer, at) => ({ caller: layer.link.from, tries: Math.round(layer.factor / (layers[at - 1]?.factor ?? 1)) }))
    .filter(({ tries }) => tries > 1);
  const what =
    sumIn(link.failedConnects, span) > sumIn(link.failed, span) ? 'requests, as attempts to connect,' : 'requests';
  const got = `${link.to} got ${factorInWords(factor)} times its usual ${what}`;
  if (layers.length === 1 || retrying.length === 0) return `${got} from ${link.from}`;
  const parts = retrying.map(({ caller, tries }, at) =>
    at === 0 ? `${caller} tries ${tries} times` : `${caller} ${tries} times for each`,
  );
  return `${got.replace(/,$/, '')}: ${parts.join(', and ')}`;
}
