/** The reads and writes of lists that matter for the levels in which a client's own order counts. */
import { WRITE } from '../../core/history/transactions/table.ts';
import { CLIENT, Edges, WRITE_READ, WRITE_WRITE } from './edges.ts';
import { appendBefore, appendFrom, readLength } from './list-edges.ts';
import { type ListHistory, NOT_SHOWN } from './lists.ts';
import type { Tangle } from './subgraph.ts';
import { type WeakHistory, WeakHistoryBuilder } from './weak-history.ts';

interface ExternalRead {
  readonly node: number;
  readonly key: number;
  readonly length: number;
  /** The append that the list ends with, or -1. */
  readonly append: number;
}

/**
 * Only transactions on cycles can break these levels, and those whose writes they read. The others are left out:
 * whoever reads an old state although it knew of a newer one is on a cycle with the transaction that wrote the newer
 * one.
 */
export function weakListHistory(history: ListHistory, tangle: Tangle, previousOfAll: Int32Array): WeakHistory {
  const { table, transactionOf, position } = history;
  const { transactions, nodeOf, edges } = tangle;
  const reads: ExternalRead[] = [];
  const appends: { readonly node: number; readonly key: number }[] = [];
  /** Key → transactions with appends that no read shows. */
  const unseen = new Map<number, number[]>();
  const ownAppend = new Int32Array(table.keys.count).fill(-1);
  for (let node = 0; node < transactions; node++) {
    const transaction = tangle.original[node] as number;
    const first = table.firstOperation[transaction] as number;
    const end = first + (table.operationCount[transaction] as number);
    for (let operation = first; operation < end; operation++) {
      const key = table.key[operation] as number;
      if (history.unclear.has(key) || table.versions.contradictions.has(key)) continue;
      if (table.kind[operation] === WRITE) {
        ownAppend[key] = transaction;
        appends.push({ node, key });
        if (position[operation] === NOT_SHOWN) addTo(unseen, key, node);
        continue;
      }
      const length = readLength(table, operation);
      if (length >= 0 && ownAppend[key] !== transaction)
        reads.push({ node, key, length, append: appendBefore(history, key, length) });
    }
  }

  const original = [...tangle.original.subarray(0, transactions)];
  const outside = new Map<number, number>();
  const nodeOfWriter = (append: number): number => {
    const transaction = transactionOf[append] as number;
    const known = nodeOf[transaction] as number;
    const node = known >= 0 ? known : (outside.get(transaction) ?? original.push(transaction) - 1);
    if (known < 0) outside.set(transaction, node);
    return node;
  };
  const writers = reads.map(({ append }) => (append < 0 ? -1 : nodeOfWriter(append)));
  const count = original.length;

  const certain = new Edges(count + 1);
  for (let edge = 0; edge < edges.count; edge++) {
    const kind = edges.kind[edge] as number;
    if ((kind & (WRITE_WRITE | WRITE_READ | CLIENT)) !== 0)
      certain.add(edges.from[edge] as number, edges.to[edge] as number, kind);
  }
  const builder = new WeakHistoryBuilder(count);
  const ended = new Set<number>();
  for (let node = 0, read = 0, append = 0; node < count; node++) {
    for (; appends[append]?.node === node; append++) builder.write(appends[append]?.key as number);
    for (; reads[read]?.node === node; read++) {
      const { key, length } = reads[read] as ExternalRead;
      const writer = writers[read] as number;
      if (writer === node) continue;
      builder.read(key, writer < 0 ? count : writer);
      // The writer may be on another cycle or on none. Then its place in the order of writes is not among the edges
      // above.
      if (writer < 0) continue;
      const next = appendFrom(history, key, length);
      const later =
        next < 0 ? (ended.has(key) ? [] : (unseen.get(key) ?? [])) : [nodeOf[transactionOf[next] as number] as number];
      if (next < 0) ended.add(key);
      for (const one of later) if (one >= 0 && one !== writer) certain.add(writer, one, WRITE_WRITE);
    }
    builder.endTransaction();
  }
  const previous = Int32Array.from(original, (transaction, node) => {
    const before = previousOfAll[transaction] as number;
    return node >= transactions || before < 0 ? -1 : (nodeOf[before] as number);
  });
  return builder.end(table, Int32Array.from(original), certain, previous);
}

function addTo(groups: Map<number, number[]>, key: number, item: number): void {
  const group = groups.get(key);
  if (group === undefined) groups.set(key, [item]);
  else group.push(item);
}
