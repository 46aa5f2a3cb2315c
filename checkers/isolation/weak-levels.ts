/**
 * Decides AWDIT's read committed, read atomic and causal (Biswas and Enea's axioms). If a transaction read a key from
 * one writer although it knew of another one, that other one must have written earlier. A level holds if all that must
 * be so has no cycle.
 */

import { componentsOf } from '../cycles/index.ts';
import type { Collected, Implied } from './collected.ts';
import { IntList } from './columns.ts';
import { CLIENT, Edges, IMPLIED, WRITE_READ } from './edges.ts';
import { type Graph, graphOf } from './graph.ts';
import { Chains, NO_MATTER, type WeakHistory, writes } from './weak-history.ts';

/** The transactions that each one knew of are kept for all at once. */
const mostClocks = 60_000_000;

type WeakLevel = 'awdit-read-committed' | 'read-atomic' | 'causal';

export function judgeWeakLevels(history: WeakHistory, collected: Collected): void {
  const { levels } = collected;
  const known = graphOf(history.certain, CLIENT | WRITE_READ);
  const order = topologicalOrder(known, history.count);
  if (order === undefined) {
    levels.breaks('awdit-read-committed');
    collected.addWeakCycle('awdit-read-committed', history, history.certain, []);
    return;
  }
  const chains = new Chains(history);
  if (chains.count * history.count > mostClocks)
    collected.leaveOpen('causal', 'there are too many clients to follow what each one knew');
  else if (decide('causal', history, collected, (add) => causal(history, chains, known, order, add))) return;
  if (decide('read-atomic', history, collected, (add) => readAtomic(history, chains, add))) return;
  decide('awdit-read-committed', history, collected, (add) => readCommitted(history, add));
}

type Add = (from: number, to: number, reader: number, key: number) => void;

/** True if the level holds, and so all below. */
function decide(level: WeakLevel, history: WeakHistory, collected: Collected, infer: (add: Add) => void): boolean {
  if (!collected.levels.isOpen(level)) return false;
  const initial = history.count;
  const all = copyOf(history.certain);
  const implied: Implied[] = [];
  infer((from, to, reader, key) => {
    all.add(from, to, IMPLIED);
    // Nobody writes before the initial state.
    if (to === initial) all.add(initial, from, IMPLIED);
    if (implied.length < 1_000_000) implied.push({ from, to, reader, key });
  });
  if (componentsOf(graphOf(all)).count === 0) {
    collected.levels.holds(level);
    return true;
  }
  collected.levels.breaks(level);
  collected.addWeakCycle(level, history, all, implied);
  return false;
}

function copyOf(edges: Edges): Edges {
  const copy = new Edges(edges.nodes, edges.count + 1024);
  copy.from.set(edges.from.subarray(0, edges.count));
  copy.to.set(edges.to.subarray(0, edges.count));
  copy.kind.set(edges.kind.subarray(0, edges.count));
  copy.count = edges.count;
  return copy;
}

/** `undefined`: there is a cycle. */
function topologicalOrder({ nodes, start, to }: Graph, count: number): Int32Array | undefined {
  const before = new Int32Array(nodes);
  for (const target of to) before[target] = (before[target] as number) + 1;
  const order = new IntList(count);
  for (let node = 0; node < count; node++) if (before[node] === 0) order.push(node);
  for (let at = 0; at < order.length; at++) {
    const node = order.items[at] as number;
    for (let edge = start[node] as number; edge < (start[node + 1] as number); edge++) {
      const target = to[edge] as number;
      before[target] = (before[target] as number) - 1;
      if (before[target] === 0) order.push(target);
    }
  }
  return order.length === count ? (order.view as Int32Array) : undefined;
}

/** A later read within the same transaction must not be older than what an earlier one showed. */
function readCommitted(history: WeakHistory, add: Add): void {
  const { count, firstRead, readKey, readFrom, written } = history;
  /** Key → the next read of it, as the position in the columns. */
  const next = new Int32Array(history.keys).fill(-1);
  /** Writer → where this transaction first read from it. */
  const firstFrom = new Int32Array(count + 1).fill(-1);
  /** Read → the next one of the same key that saw another writer. */
  const nextOther = new Int32Array(readKey.length).fill(-1);
  for (let reader = 0; reader < count; reader++) {
    const first = firstRead[reader] as number;
    const end = firstRead[reader + 1] as number;
    for (let read = end - 1; read >= first; read--)
      if (readFrom[read] !== NO_MATTER) firstFrom[readFrom[read] as number] = read;
    for (let read = end - 1; read >= first; read--) {
      const writer = readFrom[read] as number;
      if (writer === NO_MATTER) continue;
      const compare = (key: number): void => {
        let later = next[key] as number;
        if (later >= first && readFrom[later] === writer) later = nextOther[later] as number;
        if (later >= first) add(writer, readFrom[later] as number, reader, key);
      };
      if (writer < count && firstFrom[writer] === read) {
        const from = written.start[writer] as number;
        const to = written.start[writer + 1] as number;
        if (to - from <= end - read) for (let at = from; at < to; at++) compare(written.items[at] as number);
        else
          for (let later = read + 1; later < end; later++)
            if (writes(history, writer, readKey[later] as number)) compare(readKey[later] as number);
      }
      const following = next[readKey[read] as number] as number;
      if (following >= first)
        nextOther[read] = readFrom[following] === writer ? (nextOther[following] as number) : following;
      next[readKey[read] as number] = read;
    }
  }
}

/** Whoever sees one write of a transaction, or is its client, must see all of them or newer ones. */
function readAtomic(history: WeakHistory, chains: Chains, add: Add): void {
  const { count, firstRead, readKey, readFrom, written, previous } = history;
  const lastRead = new Int32Array(history.keys).fill(-1);
  const readBefore = new Int32Array(readKey.length).fill(-1);
  const seenBy = new Int32Array(count + 1).fill(-1);
  for (let reader = 0; reader < count; reader++) {
    const first = firstRead[reader] as number;
    const end = firstRead[reader + 1] as number;
    for (let read = first; read < end; read++) {
      const key = readKey[read] as number;
      readBefore[read] = (lastRead[key] as number) >= first ? (lastRead[key] as number) : -1;
      lastRead[key] = read;
      addOfClient(read);
    }
    for (let read = first; read < end; read++) {
      const writer = readFrom[read] as number;
      if (writer === NO_MATTER || writer === count || seenBy[writer] === reader) continue;
      seenBy[writer] = reader;
      const from = written.start[writer] as number;
      const to = written.start[writer + 1] as number;
      if (to - from <= end - first) {
        for (let at = from; at < to; at++)
          for (
            let other = lastRead[written.items[at] as number] as number;
            other >= first;
            other = readBefore[other] as number
          )
            compare(writer, other);
      } else
        for (let other = first; other < end; other++)
          if (writes(history, writer, readKey[other] as number)) compare(writer, other);
    }

    function compare(writer: number, read: number): void {
      const from = readFrom[read] as number;
      if (from !== writer && from !== NO_MATTER) add(writer, from, reader, readKey[read] as number);
    }

    function addOfClient(read: number): void {
      for (let before = previous[reader] as number; before >= 0;) {
        const chain = chains.chain[before] as number;
        const writer = chains.latestWriter(readKey[read] as number, chain, chains.position[before] as number);
        if (writer >= 0) {
          compare(writer, read);
          return;
        }
        before = chains.before[chain] as number;
      }
    }
  }
}

/** Whoever sees a write also sees everything that its transaction knew of. */
function causal(history: WeakHistory, chains: Chains, known: Graph, order: Int32Array, add: Add): void {
  const { count, firstRead, readKey, readFrom } = history;
  const width = chains.count;
  /** Transaction × chain → how many of its first transactions it knows of. */
  const clocks = new Int32Array(count * width);
  for (const transaction of order) {
    const own = transaction * width;
    const chain = chains.chain[transaction] as number;
    for (let edge = known.start[transaction] as number; edge < (known.start[transaction + 1] as number); edge++) {
      const target = (known.to[edge] as number) * width;
      for (let at = 0; at < width; at++)
        if ((clocks[own + at] as number) > (clocks[target + at] as number))
          clocks[target + at] = clocks[own + at] as number;
      const position = chains.position[transaction] as number;
      if (position > (clocks[target + chain] as number)) clocks[target + chain] = position;
    }
  }
  for (let reader = 0; reader < count; reader++) {
    const reach = (chain: number): number => clocks[reader * width + chain] as number;
    for (let read = firstRead[reader] as number; read < (firstRead[reader + 1] as number); read++) {
      const from = readFrom[read] as number;
      if (from === NO_MATTER) continue;
      const key = readKey[read] as number;
      chains.latestWriters(key, reach, (writer) => {
        if (writer === from) return;
        // What the writer of the value knew of comes before it anyway.
        if (
          from < count &&
          (clocks[from * width + (chains.chain[writer] as number)] as number) >= (chains.position[writer] as number)
        )
          return;
        add(writer, from, reader, key);
      });
    }
  }
}
