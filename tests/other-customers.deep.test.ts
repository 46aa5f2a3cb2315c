/** A k6 script, a Hurl file and a Postman collection as the customer, with the commands of the manual. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { copyOfPayouts } from './test-support/examples.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { repairPayouts } from './test-support/repair-payouts.ts';
import { startHarness } from './test-support/whole-run.ts';

const k6 = `import http from 'k6/http';
export const options = { thresholds: { http_req_failed: ['rate==0'] } };
export default () => void http.post(__ENV.SEAMPROOF_URL + '/orders', JSON.stringify({ cart: __ENV.SEAMPROOF_ID }));
`;

const hurl = `POST {{url}}/orders
{ "cart": "{{id}}" }
HTTP 200
`;

const postman = JSON.stringify({
  info: { name: 'order' },
  item: [
    {
      request: { method: 'POST', url: '{{url}}/orders', body: { mode: 'raw', raw: '{ "cart": "{{id}}" }' } },
      event: [{ listen: 'test', script: { exec: ["pm.test('ordered', () => pm.response.to.be.success);"] } }],
    },
  ],
});

const customers = [
  {
    program: 'k6',
    harness: 'test',
    file: 'order.js',
    text: k6,
    line: 'k6 run --no-usage-report --iterations 1 order.js',
  },
  {
    ...{ program: 'hurl', harness: 'test', file: 'order.hurl', text: hurl },
    line: 'hurl --variable url=$SEAMPROOF_URL --variable id=$SEAMPROOF_ID order.hurl',
  },
  {
    ...{ program: 'newman', harness: 'explore', file: 'order.json', text: postman },
    line: 'newman run --bail --env-var url=$SEAMPROOF_URL --env-var id=$SEAMPROOF_ID order.json',
  },
];

for (const { program, harness, file, text, line } of customers)
  it.runIf(hasOwnNetworksAnd('psql', program))(`${program} finds a double, and passes its repair`, async () => {
    const directory = copyOfPayouts();
    writeFileSync(path.join(directory, file), text);
    const flags = [harness, '--driver', 'local', '--lanes', '1', '--horizon', '2s', '--only', 'api>db INSERT orders'];
    const words = [...flags, '--nemesis', 'lost-response', '--', 'sh', '-c', line];
    const broken = await startHarness(directory, words).finished;
    expect([broken.code, broken.stdout]).toEqual([1, expect.stringMatching(/DOUBLED.*payouts/)]);
    repairPayouts(directory);
    const repaired = await startHarness(directory, words).finished;
    expect(repaired.code, repaired.stdout).toBe(0);
  });
