/**
 * Takes a response apart into fields such as `success=false`, so that it can be compared with those of other customers.
 * Numbers and ids become `*`. Other text may be a secret, so it is kept only in a field that tells the outcome.
 */
import { isObject, parsed } from '../graphql/index.ts';
import { masked } from '../masked.ts';
import { shortDigestOf } from './digest.ts';
import { callsIn } from './trpc.ts';

type Headers = Readonly<Record<string, string | undefined>>;

const fieldsMax = 40;
const depthMax = 6;
const textLengthMax = 80;
const ofOutcome =
  /(?:^|\.)(?:ok|success|state|status(?:_?code)?|outcome|message|msg|reason|errors?|err(?:no|or_?code|code))$/i;
/** These have the outcome as often as a token. */
const ofAnything = /(?:^|\.)(?:body|result|code|type)$/;
const prose = /^(?:[A-Za-z]?[a-z]{1,11}|[A-Z]{2,11}|\*)(?:[ ,.:_!]|$)/;

/** The outer fields come first. */
export function fieldsIn(body: string, headers: Headers): readonly string[] {
  const redirect = (headers['x-action-redirect'] ?? headers['location'])?.replace(/^\w+:\/\/[^/]*|[?#;].*/g, '');
  const fields = new Set(redirect === undefined ? [] : [`location=${masked(redirect, '/').text}`]);
  const value = contentOf(body, headers['content-type'] ?? '');
  let level: (readonly [string, unknown])[] = [[isObject(value) ? '' : 'body', value]];
  for (let depth = 0; depth <= depthMax; depth += 1)
    level = level.flatMap(([name, inner]) => {
      if (Array.isArray(inner)) return inner.slice(0, fieldsMax).map((one: unknown) => [name, one] as const);
      if (isObject(inner)) return Object.entries(inner).map(([key, one]) => [nameOf(name, key), one] as const);
      const shown = fields.size < fieldsMax ? shownOf(name, inner) : undefined;
      if (shown !== undefined) fields.add(`${name}=${shown}`);
      return [];
    });
  return [...fields];
}

/** A key may be an id. */
const nameOf = (outer: string, key: string): string =>
  `${outer && `${outer}.`}${/^[_a-z-]{1,30}$/i.test(key) ? key : '*'}`;

function contentOf(body: string, type: string): unknown {
  if (type.startsWith('text/x-component')) return resultOfAction(body);
  const isShortText = body.length <= 4 * textLengthMax && !/[<\0]/.test(body);
  return callsIn(body) ?? parsed(body) ?? (isShortText ? body.trim() : undefined);
}

/**
 * A server action of Next.js answers in rows of `id:JSON`. Row 0 names the row of its result, which begins with `E` if
 * it has thrown. The other rows are the page.
 */
function resultOfAction(body: string): unknown {
  const [, id = '1'] = /^0:(?:\[|\{.*?"a":)"\$@([\da-f]+)"/m.exec(body) ?? [];
  const [, thrown, json = ''] = new RegExp(`^${id}:(?![DW])(E)?(.*)`, 'm').exec(body) ?? [];
  return thrown === undefined ? parsed(json.replaceAll('"$undefined"', 'null')) : { error: true };
}

function shownOf(name: string, value: unknown): string | undefined {
  if (typeof value === 'boolean') return String(value);
  if (typeof value === 'number') return ofOutcome.test(name) || name === 'code' ? String(value) : '*';
  if (typeof value !== 'string' || value === '') return undefined;
  const words = value.slice(0, 4 * textLengthMax).split(/\s+/);
  const text = words.map((word) => (/[\d@/]|.{25}/.test(word) ? '*' : word)).join(' ');
  const isShown = text === '*' || ofOutcome.test(name) || (ofAnything.test(name) && prose.test(text));
  return isShown ? text.slice(0, textLengthMax) : shortDigestOf(text);
}
