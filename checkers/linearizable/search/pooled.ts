/**
 * A bump allocator that cuts small typed arrays from a larger buffer. The engine allocates each typed array outside its
 * heap, and for a short history that takes longer than the search. No part is used twice, so each array begins with
 * zeros. Don't transfer its buffer to another thread: other arrays share it.
 */
const poolBytes = 64 * 1024;
const largestPart = poolBytes / 8;

let pool = new ArrayBuffer(0);
let used = 0;

/** Returns where the part begins in `pool`. */
function reserve(bytes: number): number {
  if (used + bytes > pool.byteLength) {
    pool = new ArrayBuffer(poolBytes);
    used = 0;
  }
  const from = used;
  used += (bytes + 3) & ~3;
  return from;
}

export function pooledInts(length: number): Int32Array<ArrayBuffer> {
  if (4 * length > largestPart) return new Int32Array(length);
  const from = reserve(4 * length);
  return new Int32Array(pool, from, length);
}

export function pooledBytes(length: number): Uint8Array<ArrayBuffer> {
  if (length > largestPart) return new Uint8Array(length);
  const from = reserve(length);
  return new Uint8Array(pool, from, length);
}
