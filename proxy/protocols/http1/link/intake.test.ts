import { expect, test } from 'vitest';
import { Intake } from './intake.ts';

const head = (path: string): string => `GET ${path} HTTP/1.1\r\nHost: a\r\n\r\n`;

test('each request knows when its first byte came, however long it waits for the ones before it', () => {
  let now = 1;
  const intake = new Intake(() => now);
  const next = () => {
    const taken = intake.next();
    if (taken.state !== 'complete') return taken.state;
    if (taken.end < taken.bytes.length) intake.giveBack(taken.bytes.subarray(taken.end));
    return [taken.head.path, taken.receivedAt];
  };
  intake.push(Buffer.from(`${head('/1')}${head('/2')}${head('/3')}GET `));
  now = 2;
  expect(next()).toEqual(['/1', 1]);
  now = 3;
  intake.push(Buffer.from(`/4 HTTP/1.1\r\n\r\n${head('/5')}`));
  now = 4;
  expect([next(), next(), next(), next(), next()]).toEqual([['/2', 1], ['/3', 1], ['/4', 1], ['/5', 3], 'incomplete']);
  intake.push(Buffer.from(head('/6')));
  expect(next()).toEqual(['/6', 4]);
});
