/** Decodes the Huffman code of HPACK (RFC 7541, 5.2 and Appendix B). */
import { Malformed } from '../malformed.ts';

/**
 * How many bits the code of each byte has; the last is the symbol for the end of a string. The codes follow from this,
 * because they are numbered by length, and by symbol where lengths are equal.
 */
const codeLengths = [
  13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 30, 28, 28, 28, 28, 28, 28,
  28, 28, 28, 6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6, 5, 5, 5, 6, 6, 6, 6, 6, 6, 6, 7, 8, 15, 6, 12, 10,
  13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19, 13, 14, 6, 15, 5, 6, 5, 6,
  5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5, 6, 7, 6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13, 28, 20, 22, 20, 20, 22, 22, 22, 23,
  22, 23, 23, 23, 23, 23, 24, 23, 24, 24, 22, 23, 24, 23, 23, 23, 23, 21, 22, 23, 22, 23, 23, 24, 22, 21, 20, 22, 22,
  23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23, 21, 21, 22, 21, 23, 22, 23, 23, 20, 22, 22, 22, 23, 22, 22, 23, 26, 26,
  20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25, 19, 21, 26, 27, 27, 26, 27, 24, 21, 21, 26, 26, 28, 27, 27,
  27, 20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25, 25, 24, 24, 26, 23, 26, 27, 26, 26, 27, 27, 27, 27, 27, 28, 27, 27,
  27, 27, 27, 26, 30,
];
const endOfString = 256;

/** A node of the code's tree: what follows a bit 0 and a bit 1. A number is the symbol whose code ends there. */
type Node = readonly [zero: Node | number, one: Node | number];

/**
 * The tree as a table that takes 4 bits at a time. No code is shorter, so at most one symbol ends within them. For each
 * node and each value of the 4 bits: the node after them, and the symbol that ended, or -1.
 */
const nodeAfter: number[] = [];
const symbolWithin: number[] = [];
/**
 * Nodes at which a string may end. Its last byte is filled up with ones, as the code for the end of a string has them.
 */
const isPadding: boolean[] = [];

fillTables();

function fillTables(): void {
  const root = tree();
  const nodes = [root];
  const indexes = new Map([[root, 0]]);
  for (const start of nodes) {
    for (let bits = 0; bits < 16; bits += 1) {
      let node = start;
      let symbol = -1;
      for (const bit of [8, 4, 2, 1]) {
        const next = node[(bits & bit) === 0 ? 0 : 1];
        if (typeof next === 'number') symbol = next;
        node = typeof next === 'object' ? next : root;
      }
      const index = indexes.get(node) ?? nodes.length;
      if (index === nodes.length) nodes.push(node);
      indexes.set(node, index);
      nodeAfter.push(index);
      symbolWithin.push(symbol);
    }
  }
  let padding: Node | number = root;
  for (let bits = 0; bits < 8 && typeof padding === 'object'; bits += 1) {
    isPadding[indexes.get(padding) ?? 0] = true;
    padding = padding[1];
  }
}

/** Read from left to right, the leaves of the tree are in the order of their codes. */
function tree(): Node {
  const symbols = [...codeLengths.keys()].sort((one, other) => lengthOf(one) - lengthOf(other) || one - other).values();
  let symbol = symbols.next().value ?? endOfString;
  const below = (depth: number): Node => [side(depth), side(depth)];
  const side = (depth: number): Node | number => {
    if (lengthOf(symbol) > depth) return below(depth + 1);
    const leaf = symbol;
    symbol = symbols.next().value ?? endOfString;
    return leaf;
  };
  return below(1);
}

function lengthOf(symbol: number): number {
  return codeLengths[symbol] ?? 0;
}

/** Each byte becomes one character. */
export function decodeHuffman(bytes: Buffer): string {
  // The shortest code has 5 bits.
  const text = Buffer.allocUnsafe(Math.ceil((bytes.length * 8) / 5));
  let length = 0;
  let node = 0;
  const read = (bits: number): void => {
    const step = node * 16 + bits;
    const symbol = symbolWithin[step] ?? endOfString;
    if (symbol === endOfString) throw new Malformed('a string contains its own end');
    if (symbol >= 0) {
      text[length] = symbol;
      length += 1;
    }
    node = nodeAfter[step] ?? 0;
  };
  for (const byte of bytes) {
    read(byte >>> 4);
    read(byte & 15);
  }
  if (isPadding[node] !== true) throw new Malformed('a string is not padded with ones');
  return text.toString('latin1', 0, length);
}
