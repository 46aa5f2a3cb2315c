/**
 * How a run under way is doing, from the files that it writes: how much of the load has passed, its rate, and the
 * faults that are active.
 */
import { existsSync } from 'node:fs';
import { open, readFile } from 'node:fs/promises';
import path from 'node:path';
import { NEMESIS, parseOperation } from '../../../core/history/index.ts';
import { formatCount, formatDuration, formatRate } from '../../../reports/index.ts';
import { runFiles } from '../../runs/index.ts';
import { isExploration, partsOf, progressOf } from './exploring.ts';

export interface LiveState {
  /** How much of the load has passed, from 0 to 1. */
  readonly share: number;
  readonly text: string;
}

export interface LiveRun {
  state(): Promise<LiveState>;
}

const rateWindowNs = 5e9;
const chunkBytes = 4 * 1024 * 1024;

/** Reads only what was written since the last time. */
export function followRun(directory: string): LiveRun {
  const history = path.join(directory, runFiles.history);
  const counts = { ok: 0, fail: 0, info: 0 };
  const active = new Set<string>();
  let recent: number[] = [];
  let [firstNs, lastNs] = [Number.POSITIVE_INFINITY, 0];
  let offset = 0;
  let rest = Buffer.alloc(0);

  function take(line: string): void {
    const { process, type, time, value } = parseOperation(JSON.parse(line));
    lastNs = Math.max(lastNs, time);
    if (process === NEMESIS) {
      const { fault, phase } = (value ?? {}) as { readonly fault?: unknown; readonly phase?: unknown };
      if (phase === 'inject') active.add(String(fault));
      else active.delete(String(fault));
      return;
    }
    firstNs = Math.min(firstNs, time);
    if (type === 'invoke') return;
    counts[type] += 1;
    recent.push(time);
  }

  async function readNews(): Promise<void> {
    const file = await open(history, 'r').catch(() => undefined);
    if (file === undefined) return;
    try {
      const buffer = Buffer.alloc(chunkBytes);
      for (;;) {
        const { bytesRead } = await file.read(buffer, 0, buffer.length, offset);
        if (bytesRead === 0) return;
        offset += bytesRead;
        const text = Buffer.concat([rest, buffer.subarray(0, bytesRead)]);
        // The last line may still be incomplete.
        const end = text.lastIndexOf(0x0a) + 1;
        rest = Buffer.from(text.subarray(end));
        for (const line of text.toString('utf8', 0, end).split('\n')) if (line !== '') take(line);
      }
    } finally {
      await file.close();
    }
  }

  return {
    async state() {
      // A page may ask before the run has begun its journal.
      if (isExploration(directory)) return { share: 0, text: await progressOf(directory) };
      const totalMs = await plannedMs(directory);
      await readNews();
      recent = recent.filter((time) => time > lastNs - rateWindowNs);
      if (!Number.isFinite(firstNs)) return { share: 0, text: 'Starting the nodes' };
      const elapsedMs = (lastNs - firstNs) / 1e6;
      const seconds = Math.min(rateWindowNs, Math.max(1e9, lastNs - firstNs)) / 1e9;
      const faults = active.size === 0 ? 'no fault now' : `now: ${[...active].join(', ')}`;
      const { ok, fail, info } = counts;
      // A plan lasts until its trials are done, whatever its schedule says.
      const isPlan = existsSync(path.join(directory, runFiles.attempts));
      const time = isPlan
        ? formatDuration(elapsedMs)
        : `${formatDuration(Math.min(elapsedMs, totalMs))} of ${formatDuration(totalMs)}`;
      const outcomes = `${formatCount(ok)} ok, ${formatCount(fail)} failed, ${formatCount(info)} unknown`;
      const hasLanes = (await partsOf(directory)).some((part) => path.basename(part) === 'latest');
      return {
        share: isPlan ? 0 : Math.min(1, elapsedMs / totalMs),
        text: `${hasLanes ? 'First lane: ' : ''}${time} · ${faults} · ${formatRate(recent.length / seconds)} · ${outcomes}. Violations are judged at the end.`,
      };
    },
  };
}

async function plannedMs(directory: string): Promise<number> {
  const text = await readFile(path.join(directory, runFiles.schedule), 'utf8').catch(() => '{}');
  const plan = JSON.parse(text) as Readonly<Record<string, unknown>>;
  const parts = ['warmUpMs', 'cleanBeforeMs', 'faultsMs', 'cleanAfterMs'].map((name) => Number(plan[name] ?? 0));
  return Math.max(
    1,
    parts.reduce((sum, part) => sum + part, 0),
  );
}
