/**
 * Sorts nodes by preference. All requests for one subject (a payment, a SKU or an order) prefer the same node. There
 * they wait for each other instead of competing for a register, and need no prepare. Each round starts with the next
 * node. Otherwise, while the preferred node is down, every round would waste its first attempt and depend on retries.
 */
export function inPreferredOrder(nodes: readonly string[], subject: string, round: number): readonly string[] {
  let hash = 0;
  for (const char of subject) hash = (Math.imul(hash, 31) + char.charCodeAt(0)) | 0;
  const first = (Math.abs(hash) + round) % nodes.length;
  return [...nodes.slice(first), ...nodes.slice(0, first)];
}
