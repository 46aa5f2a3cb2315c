/** The names of anomalies: Adya's and Elle's beside plain ones. */
import { CLIENT, FROM_HUB, INNER, READ_WRITE, TIME, WRITE_READ } from './edges.ts';
import type { PhenomenonName } from './phenomena.ts';

type CycleName = 'G0' | 'G1c' | 'G-single' | 'G-nonadjacent' | 'G2-item';
/** `-process`: the order of a client is part of the cycle. `-realtime`: real time is. */
export type AnomalyName =
  PhenomenonName | CycleName | `${CycleName}-${'process' | 'realtime'}` | 'write-conflict' | 'stale-read';

const plain: Readonly<Record<CycleName | PhenomenonName | 'write-conflict' | 'stale-read', string>> = {
  G0: 'dirty write',
  G1a: 'aborted read',
  G1b: 'intermediate read',
  G1c: 'circular information flow',
  'G-single': 'read skew',
  'G-nonadjacent': 'long fork',
  'G2-item': 'write skew',
  'lost-update': 'lost update',
  'dirty-update': 'update of an aborted write',
  internal: "a transaction doesn't see its own write",
  'future-read': 'a transaction sees its own later write',
  'incompatible-order': 'reads that contradict each other',
  'duplicate-elements': 'one write shown twice',
  'garbage-read': 'read of a value that nobody wrote',
  'write-conflict': 'overlapping writes',
  'stale-read': 'read of older data than the client already knew of',
};

export function plainName(name: AnomalyName): string {
  const [, base = name, order] = /^(.*?)-(process|realtime)$/.exec(name) ?? [];
  const words = plain[base as keyof typeof plain];
  return order === undefined ? words : `${words} against ${order === 'process' ? "a client's order" : 'real time'}`;
}

/** What the anomaly means for an application. */
const meanings: Readonly<Record<string, string>> = {
  G0: 'The writes of two transactions were mixed, so the data can be a combination that neither of them wanted.',
  G1c: 'Each of them acted on what the other one had done.',
  'G-single': 'One transaction saw a part of what another one did, and missed the rest.',
  'lost-update':
    'Both read the same value and then wrote, so neither knew of the other. A program that writes back what it computed from its read erases what the first one did.',
  'G-nonadjacent': 'Two readers saw two independent writes in opposite orders.',
  'G2-item': 'Neither saw what the other one changed, so what they wrote may rest on data that were no longer true.',
};

export function meaningOf(name: AnomalyName): string {
  return meanings[name.replace(/-(process|realtime)$/, '')] ?? '';
}

/** `write skew (G2-item)` */
export function titleOf(name: AnomalyName): string {
  const words = plainName(name);
  return words.replaceAll(' ', '-') === name ? words : `${words} (${name})`;
}

/** `kinds`: why each step of a cycle must come before the next. */
export function nameOfCycle(kinds: readonly number[]): AnomalyName {
  const steps = kinds.filter((kind) => kind !== INNER && kind !== FROM_HUB);
  const isAnti = steps.map((kind) => kind === READ_WRITE);
  const count = isAnti.filter(Boolean).length;
  const adjacent = isAnti.some((anti, at) => anti && isAnti[(at + 1) % isAnti.length] === true);
  const base: CycleName =
    count === 0
      ? steps.includes(WRITE_READ)
        ? 'G1c'
        : 'G0'
      : count === 1
        ? 'G-single'
        : adjacent
          ? 'G2-item'
          : 'G-nonadjacent';
  return steps.includes(TIME) ? `${base}-realtime` : steps.includes(CLIENT) ? `${base}-process` : base;
}
