/** A service whose customer fills the disk of the runs, which is the working directory. */
import { rmSync, writeFileSync } from 'node:fs';
import { defineJourney, defineTarget } from 'seamproof';

export default defineTarget({
  name: 'idle',
  nodes: { api: 1 },
  clientRole: 'api',
  horizon: '1s',
  start: (_node, { nodeExecutable, port }) => ({
    argv: [nodeExecutable, '-e', `require('http').createServer((_, one) => one.end()).listen(${port}, '127.0.0.1')`],
  }),
});

let isFilled = false;

/** Leaves so many bytes free. */
function fill(leftBytes: number): void {
  if (isFilled) return;
  isFilled = true;
  writeFileSync('kept-free', Buffer.alloc(leftBytes));
  try {
    writeFileSync('filler', Buffer.alloc(2 ** 24));
  } catch {
    rmSync('kept-free');
  }
}

export const printing = defineJourney({
  name: 'printing',
  async run(t) {
    fill(0);
    console.log('a line'.repeat(2000));
    await t.fetch('/', { method: 'POST' });
  },
});

export const quiet = defineJourney({
  name: 'quiet',
  async run(t) {
    fill(900_000);
    await t.fetch('/', { method: 'POST' });
  },
});
