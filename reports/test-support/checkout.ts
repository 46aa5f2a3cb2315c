/** The files of a small run with journeys. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import type { Subject } from '../../core/evidence/journeys.ts';
import type { ReportInput } from '../types.ts';
import { smallInput, smallResult } from './small.ts';

export const journey = 'qk3f9a2m0001c';
export const subject: Subject = { title: `checkout ${journey}`, journey, words: [] };
export const own = { journeys: [journey] } as const;
export const lost = { outcome: 'dropped', faults: ['response-dropped'] } as const;

/** A write that takes half a millisecond. Its time is also its id. */
export function request(atMs: number, edge: string, name: string, more: Partial<TrafficRecord> = {}): TrafficRecord {
  const [from = '', to = ''] = edge.split('->');
  const [method = '', asked = ''] = name.split(' ');
  const receivedAt = atMs * 1e6;
  const { endedAt = receivedAt + 5e5 } = more;
  const times = { receivedAt, forwardedAt: receivedAt, respondedAt: endedAt, endedAt };
  const usual = { purpose: 'work', effect: 'applied', status: 200, outcome: 'completed', faults: [] } as const;
  return {
    id: atMs,
    edge,
    from,
    to,
    method,
    path: asked,
    name,
    requestBytes: 1,
    responseBytes: 1,
    ...times,
    ...usual,
    ...more,
  };
}

export const jsonLines = (values: readonly unknown[]): string =>
  values.map((one) => `${JSON.stringify(one)}\n`).join('');

export function directoryWith(files: Readonly<Record<string, string | Buffer>>): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-story-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(path.join(directory, 'logs'));
  for (const [name, content] of Object.entries(files)) writeFileSync(path.join(directory, name), content);
  return directory;
}

/** A run that charged twice. `text` stands wherever a story shows what the system or the user wrote. */
export function chargedTwice(verdict: 'invalid' | 'unknown', text: string): ReportInput {
  const runDirectory = directoryWith({
    'traffic.jsonl': jsonLines([
      request(1, 'api->db', 'SELECT carts', own),
      request(2, 'api->db', 'INSERT orders', own),
      request(3, 'api->pay', text, { ...own, ...lost, to: text }),
      request(4, 'api->pay', text, { ...own, to: text, faults: [text] }),
    ]),
    'logs/api.log': `${journey} ${text}`,
  });
  const data = { clause: 'check', subject: { ...subject, title: text }, stack: `at check (target.ts:7)\n${text}` };
  const evidence = [
    { kind: verdict === 'invalid' ? 'violation' : 'context', summary: 'Charged twice.', data },
  ] as const;
  return smallInput({ journeys: smallResult({ verdict, evidence }) }, { run: { runDirectory } });
}
