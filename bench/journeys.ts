/**
 * Measures how many journeys a second the harness drives, beside a loop of Node's own `fetch` that records nothing; and
 * how long a test with one aimed failure takes on a started system.
 *
 * Try it: npm run bench:journeys
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { run, start } from 'seamproof';
import { server, threeSteps } from './journeys/target.ts';

const [rounds, seconds, concurrency, tests] = [3, 10, 100, 21];
const target = new URL('journeys/target.ts', import.meta.url);
const runsDirectory = mkdtempSync(path.join(tmpdir(), 'seamproof-journeys-'));

async function byHarness(): Promise<number> {
  const { checkers } = await run({ target, runsDirectory, rate: 5000, time: seconds, concurrency, reporter: 'json' });
  return (checkers['journeys']?.examined['completed'] ?? 0) / seconds;
}

async function byFetch(): Promise<number> {
  const child = spawn(process.execPath, ['-e', server], { env: { PORT: '0' } });
  const port = Number(String(await once(child.stdout, 'data')));
  const until = performance.now() + seconds * 1000;
  let done = 0;
  const customer = async (): Promise<void> => {
    for (; performance.now() < until; done += 1)
      for (const step of ['login', 'cart', 'checkout'])
        await (await fetch(`http://127.0.0.1:${port}/${step}`, { method: 'POST', body: '{}' })).json();
  };
  await Promise.all(Array.from({ length: concurrency }, customer)).finally(() => child.kill());
  return done / seconds;
}

async function medianMs(test: () => Promise<unknown>): Promise<number> {
  const times: number[] = [];
  for (let round = 0; round < tests; round += 1) {
    const began = performance.now();
    await test();
    times.push(performance.now() - began);
  }
  return Math.round(times.sort((a, b) => a - b)[Math.floor(tests / 2)] ?? 0);
}

try {
  const rows: object[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const [harness, plain] = [await byHarness(), await byFetch()];
    rows.push({ 'journeys a second': harness, 'by plain fetch': plain, ratio: Number((harness / plain).toFixed(2)) });
  }
  console.table(rows);
  const system = await start(target, { runsDirectory });
  const aimed = async (): Promise<void> => {
    await system.link('client', 'api').on('POST /checkout').loseResponse();
    await system.perform(threeSteps);
    await system.endTest();
  };
  console.table({
    'the journey and its settling, ms': await medianMs(() => system.perform(threeSteps)),
    'a whole test with a lost response, ms': await medianMs(aimed),
  });
  await system.stop();
} finally {
  rmSync(runsDirectory, { recursive: true });
}
