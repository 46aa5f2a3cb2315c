/**
 * The operations that the page's script can show one by one: packed by columns and compressed, so that 100,000 of them
 * need about a megabyte. A longer run keeps those near faults and violations; `history.jsonl` has all.
 */

import { gzipSync } from 'node:zlib';
import { isServed, NEMESIS, type Operation, shortText } from '../../core/history/index.ts';
import { minOf } from '../../core/util/extremes.ts';
import { second } from '../aggregate/axis.ts';
import { shortenIds } from '../text/format.ts';
import type { ReportModel } from './model.ts';

export const maxOperations = 110_000;
const maxTextCharacters = 40;
/** Times are whole numbers of this many nanoseconds. */
const unitNs = 1e5;

interface Shown {
  readonly invocation: Operation;
  readonly completion: Operation | undefined;
  readonly from: number;
  readonly isNamed: boolean;
}

/**
 * Base64 of compressed JSON: columns, each as long as there are operations, and the texts that some of them point to.
 */
export function packOperations(model: ReportModel): { readonly packed: string; readonly omitted: number } {
  const all = pairs(model);
  const kept = all.length <= maxOperations ? all : nearestToFaults(all, model);
  const texts = new Map<string, number>();
  const textId = (text: string): number => {
    const id = texts.get(text) ?? texts.size;
    texts.set(text, id);
    return id;
  };
  const rows = rowsOf(kept);
  let before = 0;
  let highestKey = 0;
  const columns = {
    /** Since the operation before. */
    from: kept.map(({ from }) => {
      const at = Math.round(from / unitNs);
      const step = at - before;
      before = at;
      return step;
    }),
    /** Until a client was free. */
    waited: kept.map(({ from, invocation }) => Math.round((invocation.time - from) / unitNs)),
    took: kept.map(({ from, completion }) =>
      completion === undefined ? -1 : Math.round((completion.time - from) / unitNs),
    ),
    row: rows,
    /** 1: served, 2: named by a violation. */
    flags: kept.map(({ completion, isNamed }) => Number(isServed(completion)) + 2 * Number(isNamed)),
    name: kept.map(({ invocation }) => textId(invocation.f)),
    /** The step from the highest number so far. Most keys are new or recent, and small steps compress better. */
    key: kept.map(({ invocation, completion }) => {
      const step = textId(clipped(invocation.key ?? completion?.key ?? '')) - highestKey;
      highestKey += Math.max(0, step);
      return step;
    }),
    result: kept.map(({ completion }) => textId(resultOf(completion))),
    node: kept.map(({ invocation, completion }) => textId(invocation.node ?? completion?.node ?? '')),
    texts: [...texts.keys()],
  };
  return {
    packed: gzipSync(JSON.stringify(columns), { level: 9 }).toString('base64'),
    omitted: all.length - kept.length,
  };
}

/** Sorted by the time at which they were meant to begin. */
function pairs({ input, story }: ReportModel): readonly Shown[] {
  const named = new Set(story.groups.flatMap(({ example }) => example.operations ?? []));
  const shown: Shown[] = [];
  const open = new Map<number, number>();
  for (const operation of input.evidence.history) {
    const { process, type, time, intended, index } = operation;
    if (process === NEMESIS) continue;
    if (type === 'invoke') {
      open.set(process, shown.length);
      shown.push({
        invocation: operation,
        completion: undefined,
        from: Math.min(intended ?? time, time),
        isNamed: named.has(index),
      });
      continue;
    }
    const position = open.get(process);
    const begun = position === undefined ? undefined : shown[position];
    open.delete(process);
    if (position !== undefined && begun !== undefined)
      shown[position] = { ...begun, completion: operation, isNamed: begun.isNamed || named.has(index) };
  }
  return shown.sort((a, b) => a.from - b.from);
}

function nearestToFaults(all: readonly Shown[], { time, story }: ReportModel): readonly Shown[] {
  const spans = [
    ...(time?.frame.faults ?? []).map(({ from, to }) => [from * second, to * second] as const),
    ...story.groups.flatMap(({ times }) => times.slice(0, 100).map((at) => [at, at] as const)),
  ].sort(([a], [b]) => a - b);
  const distance = ({ from }: Shown): number =>
    minOf(spans.map(([begin, end]) => Math.max(begin - from, from - end, 0)));
  // Comparing every operation with every fault would take too long in a run of hours, so neighbours share a distance.
  const block = 200;
  const distances = all.map((one, position) => (position % block === 0 ? distance(one) : 0));
  const order = all.map((_, position) => position);
  order.sort((a, b) => (distances[a - (a % block)] ?? 0) - (distances[b - (b % block)] ?? 0) || a - b);
  const kept = new Set(order.slice(0, maxOperations));
  return all.filter((one, position) => one.isNamed || kept.has(position));
}

/**
 * A process keeps its row. When it has done its last operation, a new process can take the row, so there are no more
 * rows than clients.
 */
function rowsOf(operations: readonly Shown[]): readonly number[] {
  const last = new Map<unknown, number>();
  for (const [position, { invocation }] of operations.entries()) last.set(invocation.process, position);
  const rows = new Map<unknown, number>();
  const free: { readonly row: number; readonly since: number }[] = [];
  let count = 0;
  return operations.map(({ invocation: { process }, completion, from }, position) => {
    let row = rows.get(process);
    if (row === undefined) {
      const reusable = free.findIndex(({ since }) => since <= from);
      row = reusable < 0 ? count++ : (free.splice(reusable, 1)[0]?.row ?? 0);
      rows.set(process, row);
    }
    if (last.get(process) === position && completion !== undefined) free.push({ row, since: completion.time });
    return row;
  });
}

function resultOf(completion: Operation | undefined): string {
  if (completion === undefined) return 'no response';
  const { type, error, value } = completion;
  if (type === 'info') return `unknown${error === undefined ? '' : `: ${error.code}`}`;
  if (type === 'fail') return `failed${error === undefined ? '' : `: ${error.code}`}`;
  // What happened to an object says more than all its properties.
  const status = typeof value === 'object' && value !== null && 'status' in value ? value.status : undefined;
  if (typeof status === 'string') return clipped(status.toLowerCase());
  return value === null || value === undefined ? 'ok' : clipped(JSON.stringify(value));
}

function clipped(text: string): string {
  return shortText(shortenIds(text), maxTextCharacters);
}
