/**
 * Measures how the time to judge a crowd grows with its customers: from two snapshots to the findings.
 *
 * Try it: npm run bench:effects
 */
import { Shop } from '../tests/test-support/crowded-shop.ts';

const rounds = 5;

/** One customer in a hundred pays twice. */
function msToJudge(customers: number): number {
  const shop = new Shop();
  for (let at = 0; at < customers; at += 1) shop.buy({ payments: at % 100 === 0 ? 2 : 1 });
  const beganAt = performance.now();
  const { length } = shop.look().customers.filter(({ finding }) => finding);
  if (length !== customers / 100) throw new Error(`${length} findings for ${customers} customers`);
  return performance.now() - beganAt;
}

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;

msToJudge(1000);
const pairs: (readonly [number, number])[] = [];
while (pairs.length < rounds) pairs.push([msToJudge(1000), msToJudge(10_000)]);
const [few, many] = [median(pairs.map(([one]) => one)), median(pairs.map(([, one]) => one))];
console.log(`1,000 customers: ${few.toFixed(0)} ms; 10,000: ${many.toFixed(0)} ms; ratio ${(many / few).toFixed(1)}`);
