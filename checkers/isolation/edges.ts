/**
 * Which transaction must come before which, and why. Edges are numbers in columns, since a long history has millions of
 * them.
 */
import { grown } from '../../core/history/transactions/staged.ts';

/** Both wrote a key, one after the other. */
export const WRITE_WRITE = 1;
/** The second read what the first wrote. */
export const WRITE_READ = 2;
/** The first read a key before the second wrote it: an anti-dependency. */
export const READ_WRITE = 4;
/** The second follows the first in the order of their client. */
export const CLIENT = 8;
/** The first had ended before the second began. */
export const TIME = 16;
/**
 * Both wrote a key, in an order that no read shows: it follows from the level in question and from what transactions
 * had seen.
 */
export const IMPLIED = 32;
/** From a hub that stands for many anti-dependencies to their ends. */
export const FROM_HUB = 64;
/** Within one transaction: it begins before it commits. */
export const INNER = 128;

export class Edges {
  count = 0;
  from: Int32Array<ArrayBuffer>;
  to: Int32Array<ArrayBuffer>;
  kind: Uint8Array<ArrayBuffer>;
  /** Number of nodes. Those that are no transactions come last. */
  nodes: number;

  constructor(nodes: number, room = 64) {
    this.nodes = nodes;
    this.from = new Int32Array(room);
    this.to = new Int32Array(room);
    this.kind = new Uint8Array(room);
  }

  add(from: number, to: number, kind: number): void {
    const at = this.count++;
    if (at === this.from.length) {
      this.from = grown(this.from);
      this.to = grown(this.to);
      this.kind = grown(this.kind);
    }
    this.from[at] = from;
    this.to[at] = to;
    this.kind[at] = kind;
  }
}
