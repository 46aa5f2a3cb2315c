/** Takes a response apart into fields that can be compared between customers: JSON by path, and text by line. */

import type { Reads } from '../../customers/index.ts';
import type { HttpResponse } from '../../workloads/index.ts';
import { withNamesOfIds } from '../effects/index.ts';

export interface Leaf {
  /** The elements of an array share the segment `*`, because their order often means nothing. */
  readonly path: readonly string[];
  readonly value: string;
}

export interface Reading {
  /** 0: there was no response. */
  readonly status: number;
  readonly leaves: readonly Leaf[];
}

const times = [
  /\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:?\d\d)?)?/,
  /\b\d?\d:\d\d(?::\d\d)?(?: ?[ap]m\b)?/,
  /\b[12]\d{9}(?:\d{3})?(?:\.\d+)?\b/,
  /\b(?:\d+|an?) (?:second|minute|hour|day)s? ago\b/,
];
const uuid = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/;
const fresh = new RegExp([uuid, ...times].map(({ source }) => source).join('|'), 'gi');

export function readingOf(response: Pick<HttpResponse, 'status' | 'body'> | undefined, ids: Reads['ids']): Reading {
  if (response === undefined) return { status: 0, leaves: [] };
  const { status, body } = response;
  if (body.includes(0)) return { status, leaves: [{ path: ['bytes'], value: String(body.length) }] };
  const text = withNamesOfIds(new TextDecoder().decode(body), ids);
  return { status, leaves: leavesOfJson(text) ?? leavesOfText(text) };
}

function leavesOfJson(text: string): readonly Leaf[] | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return leavesOf(value, typeof value === 'object' && !Array.isArray(value) ? [] : ['body']);
  } catch {
    return undefined;
  }
}

function leavesOf(value: unknown, path: readonly string[]): readonly Leaf[] {
  if (value === null) return [];
  if (Array.isArray(value)) return value.flatMap((element) => leavesOf(element, [...path, '*']));
  if (typeof value !== 'object') return [{ path, value: String(value).replace(fresh, '*') }];
  return Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, [...path, key.replace(fresh, '*')]));
}

/** A line is named by its words without digits, so that a line with an id is the same field for each customer. */
function leavesOfText(text: string): readonly Leaf[] {
  const lines = (text.trimStart().startsWith('<') ? visibleTextOf(text) : text).split('\n');
  return lines.flatMap((line) => {
    const value = line.replace(fresh, '*').replace(/\s+/g, ' ').trim();
    const words = value.split(' ').map((word) => (/\d/.test(word) ? '*' : word));
    return value === '' ? [] : { path: ['text', words.join(' ')], value };
  });
}

/** Without attributes, which have tokens against CSRF and the like. */
const visibleTextOf = (html: string): string =>
  html.replace(/<!--.*?-->|<(script|style|template|svg)\b.*?<\/\1>/gis, '').replace(/<[^>]*>/g, '\n');
