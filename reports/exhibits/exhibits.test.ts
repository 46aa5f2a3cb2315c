import { expect, it } from 'vitest';
import { linkOf, stormOver } from '../../checkers/test-support/link-storm.ts';
import type { ProofExample } from '../../core/evidence/proof-examples.ts';
import { explorationOf } from '../../core/evidence/test-support/exploration.ts';
import { firstSignalsIn } from '../coverage/first-signals.ts';
import { reportModel } from '../html/model.ts';
import { smallInput, smallResult } from '../test-support/small.ts';
import { exhibitsIn } from './index.ts';

const request = { from: 'worker-1', to: 'bank', name: 'POST /pay', response: '409 <b>stale</b>' };
const examples: ProofExample[] = [
  {
    ...{ is: 'stale write', pausedMs: 6000, isRefused: true, logLine: '<script>rejected' },
    stale: { ...request, differing: { 'x-token': '2' } },
    successor: { ...request, from: 'worker-2', response: '200', differing: { 'x-token': '3' } },
  },
  {
    ...{ is: 'repeated call', table: 'refunds', row: { cents: '1250' }, of: 'compensation' },
    calls: [0, 500].map((afterMs) => ({ ...request, idempotencyKey: 'refund:7', afterMs })),
  },
];

async function textOf(own: ProofExample[], evidence = {}, checkers = {}) {
  const effects = { horizonMs: 1, customers: [], findings: [], doubts: [], compared: [], summed: [], examples: own };
  const input = smallInput(checkers, { evidence: { ...evidence, effects: { ...effects, judged: explorationOf([]) } } });
  const markup = await exhibitsIn(reportModel(input, {}));
  return (
    markup &&
    String(markup)
      .replace(/<[^>]+>/g, ' ')
      .replace(/\s+/g, ' ')
  );
}

it('shows both requests of each example, and keeps their text as text', async () => {
  const text = await textOf(examples);
  expect(text).toMatch(
    /worker-2, the successor .*x-token 3 .*worker-1, after its pause .*x-token 2 response 409 &lt;b/,
  );
  expect(text).toContain('The log of bank &lt;script&gt;rejected');
  expect(text).toMatch(/key refund:7 .*500 ms later, again .*key refund:7 .*The one row in refunds cents 1250/);
});

it('says that a sender has fenced itself, and not that its write was refused', async () => {
  const text = await textOf([{ ...examples[0], fate: 'never sent', loggedBy: 'worker-1' } as ProofExample]);
  expect(text).toMatch(/ended its transaction without a write.*The log of worker-1/);
  expect(text).not.toContain('refused');
});

it('shows nothing of a run without examples', async () => expect(await textOf([])).toBeUndefined());

it('shows the storm that the checker has named, and a tile for each queue', async () => {
  const { faults, linkLoad } = stormOver([linkOf('api', 'rates', 3)]);
  const data = { fault: 'retry-storm-1', from: 'api', to: 'rates', factor: 3, recoverySeconds: 2 };
  const storms = smallResult({ evidence: [{ kind: 'context', summary: '', data }] });
  const lag = { node: 'proxies', name: 'queue_lag_seconds', labels: { queue: 'broker/orders' } };
  const signals = [0.2, 1.5].map((value, at) => ({ ...lag, time: (11 + at) * 1e9, value }));
  const text = await textOf([], { faults, linkLoad, signals }, { storms });
  expect(text).toContain(
    'api → rates got 3.0 times its usual requests; 5 are allowed, or 12 from one layer of retries. Customers were served again after 2 s',
  );
  expect(text).toMatch(/Queue lag peak 1.50 s broker\/ ?orders/);
});

it('gives faults that begin together one sentence, since an alarm may come from either', () => {
  const seen = [
    ['lost-response', 1, [], null],
    ['lost-request', 1.4, ['repeated_keys_total'], 100],
    ['kill', 9, [], null],
  ] as const;
  const evidence = seen.map(([nemesis, at, first, firstMs]) => ({
    ...({ kind: 'context', summary: '' } as const),
    data: { nemesis, injectedAt: at * 1e9, first: [...first], firstMs },
  }));
  expect(firstSignalsIn(smallInput({ signals: smallResult({ evidence }) })).map(({ sentence }) => sentence)).toEqual([
    'lost-request and lost-response: repeated_keys_total would have caught it first, after 500 ms.',
    'kill: no signal would have caught it.',
  ]);
});
