/**
 * Decides the levels for transactions on registers. Reads don't show the order of writes, so the strong levels need a
 * search for one; where it takes too long, they stay open. Read committed, read atomic and causal are decided exactly.
 */
import { type TransactionTable, WRITE } from '../../core/history/transactions/table.ts';
import { componentsOf } from '../cycles/index.ts';
import { Collected } from './collected.ts';
import { CLIENT, Edges, WRITE_READ } from './edges.ts';
import { graphOf } from './graph.ts';
import { implies } from './levels.ts';
import { previousOfClient } from './order-edges.ts';
import type { SearchLimits } from './order-search.ts';
import { certainEdges, readersOf } from './register-choices.ts';
import { explainContradiction, findContradiction } from './register-contradiction.ts';
import { type StrongLevel, search, strongLevels } from './register-search.ts';
import { addUnrecorded, INITIAL, type RegisterHistory, readRegisters } from './registers.ts';
import { tangleOf } from './subgraph.ts';
import { type WeakHistory, WeakHistoryBuilder } from './weak-history.ts';
import { judgeWeakLevels } from './weak-levels.ts';

export interface JudgedRegisters {
  readonly collected: Collected;
  readonly history: RegisterHistory;
  /** Reads of values that nobody wrote. */
  readonly unwritten: readonly number[];
}

export function judgeRegisters(table: TransactionTable, limits: SearchLimits): JudgedRegisters {
  let collected = new Collected();
  let history = readRegisters(table, collected.phenomena);
  const { unwritten } = history;
  if (unwritten.length > 0) {
    addUnrecorded(table, unwritten);
    collected = new Collected();
    history = readRegisters(table, collected.phenomena);
  }
  const { levels } = collected;
  collected.isLostUpdate = (one, other) => isLostUpdate(history, one, other);
  for (const read of unwritten) collected.phenomena.add('garbage-read', history.transactionOf[read] as number, read);
  collected.addPhenomena();
  const reads = certainEdges(history, history.committed, { byClient: false, byTime: false });
  const components = componentsOf(graphOf(reads, WRITE_READ));
  if (components.count > 0) {
    levels.breaks('read-committed');
    const tangle = tangleOf(reads, components, table.count);
    const graph = graphOf(tangle.edges, WRITE_READ);
    collected.addCycles('read-committed', tangle, graph, componentsOf(graph));
  }
  // Reads don't show the order of writes, so nothing can contradict it.
  levels.holds(levels.isOpen('read-committed') ? 'read-committed' : 'read-uncommitted');
  if (levels.isOpen('causal') || levels.isOpen('read-atomic') || levels.isOpen('awdit-read-committed'))
    judgeWeakLevels(weakHistory(history), collected);
  const readers = readersOf(history);
  const contradicted: { readonly strong: StrongLevel; readonly near: number }[] = [];
  for (const [at, strong] of strongLevels.entries()) {
    if (!levels.isOpen(strong.level) || (strong.byTime && !table.hasTimes)) continue;
    // A level that takes long must leave time for the others.
    const now = performance.now();
    const share = { ...limits, until: now + (limits.until - now) / (strongLevels.length - at) / 2 };
    const { answer, isExact, near } = search(history, readers, history.committed, strong, share);
    if (answer === 'yes') levels.holds(strong.level);
    else if (answer === 'no' && isExact) contradicted.push({ strong, near });
    else {
      const found = findContradiction(history, strong, { ...share, until: performance.now() + (share.until - now) });
      if (found >= 0) contradicted.push({ strong, near: found });
      else
        collected.leaveOpen(
          strong.level,
          "reads of registers don't show the order of writes, and the search for one took too long",
        );
    }
  }
  for (const { strong } of contradicted) levels.breaks(strong.level);
  // What breaks a weaker level explains the stronger ones too.
  const isWeakest = ({ level }: StrongLevel): boolean =>
    !contradicted.some(({ strong: other }) => other.level !== level && implies(level, other.level));
  for (const { strong, near } of contradicted.reverse())
    if (isWeakest(strong)) explainContradiction(history, strong, near, collected, limits);
  return { collected, history, unwritten };
}

/** Did both read a key from the same writer and then write it? */
function isLostUpdate({ table, source, transactionOf }: RegisterHistory, one: number, other: number): boolean {
  const found = (transaction: number): Map<number, number> => {
    const first = table.firstOperation[transaction] as number;
    const end = first + (table.operationCount[transaction] as number);
    const read = new Map<number, number>();
    const updated = new Map<number, number>();
    for (let operation = first; operation < end; operation++) {
      const key = table.key[operation] as number;
      const from = source[operation] as number;
      if (table.kind[operation] === WRITE) {
        const before = read.get(key);
        if (before !== undefined) updated.set(key, before);
      } else if (from >= INITIAL) read.set(key, from < 0 ? from : (transactionOf[from] as number));
    }
    return updated;
  };
  const updates = found(other);
  return [...found(one)].some(([key, from]) => updates.get(key) === from);
}

function weakHistory(history: RegisterHistory): WeakHistory {
  const { table, committed, source, transactionOf, writes } = history;
  const { count } = table;
  const builder = new WeakHistoryBuilder(count);
  const isWrite = new Uint8Array(table.operations);
  for (const write of writes.items) isWrite[write] = 1;
  for (let transaction = 0; transaction < count; transaction++) {
    const first = table.firstOperation[transaction] as number;
    const end = committed[transaction] === 1 ? first + (table.operationCount[transaction] as number) : first;
    for (let operation = first; operation < end; operation++) {
      const key = table.key[operation] as number;
      const from = source[operation] as number;
      if (isWrite[operation] === 1) builder.write(key);
      else if (from >= INITIAL) builder.read(key, from === INITIAL ? count : (transactionOf[from] as number));
    }
    builder.endTransaction();
  }
  const previous = previousOfClient(table, committed);
  const graph = graphOf(certainEdges(history, committed, { byClient: true, byTime: false }), CLIENT | WRITE_READ);
  const certain = new Edges(count + 1, graph.to.length + 1);
  for (let node = 0; node < count; node++)
    for (let at = graph.start[node] as number; at < (graph.start[node + 1] as number); at++)
      certain.add(node, graph.to[at] as number, graph.kind[at] as number);
  return builder.end(
    table,
    Int32Array.from({ length: count }, (_, at) => at),
    certain,
    previous,
  );
}
