/** The library gives them one after the other or as pairs, by its version. */
export function pairsOf(reply: unknown): readonly (readonly [unknown, unknown])[] {
  if (!Array.isArray(reply)) throw new Error('expected a list of pairs from Redis');
  return Array.isArray(reply[0])
    ? reply
    : reply.flatMap((first, at) => (at % 2 === 0 ? [[first, reply[at + 1]] as const] : []));
}
