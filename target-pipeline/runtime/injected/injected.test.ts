import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { buildSync } from 'esbuild';
import { afterEach, describe, expect, it } from 'vitest';
import type { Clock } from '../port.ts';
import { createRealFaultSwitch } from '../real.ts';
import { createVirtualWorld } from '../virtual.ts';
import { correctClock, createSkewedClock } from './clock.ts';
import { createFaultyDisk, healthyDisk } from './disk.ts';

const bytes = (text: string): Uint8Array => Buffer.from(text);

describe('a clock with faults', () => {
  const createClock = () => {
    const actual = { wallMs: 1_000_000, monotonicMs: 500 };
    const pass = (ms: number): void => {
      actual.wallMs += ms;
      actual.monotonicMs += ms;
    };
    const clock = createSkewedClock({
      wallMs: () => actual.wallMs,
      monotonicMs: () => actual.monotonicMs,
    } satisfies Clock);
    return { actual, pass, clock };
  };

  it('shows the correct time before a fault and after its end', () => {
    const { actual, pass, clock } = createClock();
    pass(1234);
    expect(clock.wallMs()).toBe(actual.wallMs);
    clock.setFault({ ...correctClock, offsetMs: -30_000, wallRate: 0.5 });
    pass(10_000);
    expect(clock.wallMs()).toBe(actual.wallMs - 30_000 - 5000);
    clock.setFault(correctClock);
    pass(1);
    expect(clock.wallMs()).toBe(actual.wallMs);
  });

  it('never makes its monotonic time jump when the rate changes', () => {
    const { pass, clock } = createClock();
    const before = clock.monotonicMs();
    clock.setFault({ offsetMs: 60_000, wallRate: 1, monotonicRate: 2 });
    expect(clock.monotonicMs()).toBe(before);
    pass(1000);
    expect(clock.monotonicMs()).toBe(before + 2000);
    clock.setFault(correctClock);
    expect(clock.monotonicMs()).toBe(before + 2000);
    pass(1000);
    expect(clock.monotonicMs()).toBe(before + 3000);
  });
});

describe('a disk with faults', () => {
  const createDisk = async () => {
    const world = createVirtualWorld({ seed: 1 });
    const { runtime, disk: virtual } = world.node('replica-1');
    const disk = createFaultyDisk(runtime.disk, (ms) => runtime.timers.sleep(ms));
    const file = await disk.openAppend('log');
    const text = async (): Promise<string> =>
      Buffer.from((await runtime.disk.readFile('log')) ?? new Uint8Array()).toString();
    return { world, disk, file, text, virtual };
  };

  it('writes half of the bytes and fails with ENOSPC while it is full, and works again afterwards', async () => {
    const { disk, file, text } = await createDisk();
    disk.setFault({ ...healthyDisk, full: true });
    await expect(file.append(bytes('1234'))).rejects.toMatchObject({ code: 'ENOSPC' });
    expect(disk.effects().refusedAppends).toBe(1);
    disk.setFault(healthyDisk);
    await file.append(bytes('56'));
    expect(await text()).toBe('1256');
  });

  it('delays every sync while it is slow', async () => {
    const { world, disk, file, virtual } = await createDisk();
    disk.setFault({ ...healthyDisk, syncDelayMs: 300 });
    const synced = file.sync();
    await world.advance(299);
    expect(virtual.syncs).toBe(0);
    await world.advance(1);
    await world.until(synced);
    expect(virtual.syncs).toBe(1);
    expect(disk.effects().delayedSyncs).toBe(1);
  });

  it('writes nothing while syncs are held back, counts the unsynced bytes, and writes them afterwards', async () => {
    const { world, disk, file, text } = await createDisk();
    await file.append(bytes('durable '));
    await file.sync();
    disk.setFault({ ...healthyDisk, holdSyncs: true });
    await file.append(bytes('and '));
    const synced = file.sync();
    await file.append(bytes('more'));
    await world.advance(60_000);
    expect(await text()).toBe('durable ');
    expect(file.size()).toBe('durable and more'.length);
    expect(disk.effects().unsyncedBytes).toBe('and more'.length);
    disk.setFault(healthyDisk);
    await world.until(synced);
    await file.append(bytes('!'));
    expect(await text()).toBe('durable and more!');
    expect(disk.effects().unsyncedBytes).toBe(0);
  });

  it('does not hold back a sync of bytes appended before the fault, so that the owner of the file continues to append', async () => {
    const { world, disk, file, virtual } = await createDisk();
    await file.append(bytes('before'));
    disk.setFault({ ...healthyDisk, holdSyncs: true });
    await world.until(file.sync(), 1);
    expect(virtual.syncs).toBe(1);
  });

  it('writes the held bytes when the file is read or closed', async () => {
    const { disk, file, text } = await createDisk();
    disk.setFault({ ...healthyDisk, holdSyncs: true });
    await file.append(bytes('kept'));
    expect(Buffer.from((await disk.readFile('log')) ?? []).toString()).toBe('kept');
    await file.append(bytes(', too'));
    await file.close();
    expect(await text()).toBe('kept, too');
  });
});

describe('the real disk while syncs are held back', () => {
  const directories: string[] = [];
  afterEach(async () => {
    for (const directory of directories.splice(0)) await rm(directory, { recursive: true });
  });

  it('contains only the synced bytes after the process is killed', async () => {
    const directory = await mkdtemp(path.join(tmpdir(), 'faulty-disk-'));
    directories.push(directory);
    const script = path.join(directory, 'writer.mjs');
    const source = `
      import { createFaultyDisk } from ${JSON.stringify(path.resolve(import.meta.dirname, 'disk.ts'))};
      import { realDisk } from ${JSON.stringify(path.resolve(import.meta.dirname, '../real/disk.ts'))};
      const disk = createFaultyDisk(realDisk, () => Promise.resolve());
      const file = await disk.openAppend(${JSON.stringify(path.join(directory, 'log'))});
      await file.append(Buffer.from('synced'));
      await file.sync();
      disk.setFault({ full: false, syncDelayMs: 0, holdSyncs: true });
      await file.append(Buffer.from(' not synced'));
      process.kill(process.pid, 'SIGKILL');
    `;
    buildSync({
      stdin: { contents: source, resolveDir: directory, loader: 'ts' },
      bundle: true,
      platform: 'node',
      format: 'esm',
      outfile: script,
    });
    expect(spawnSync(process.execPath, [script]).signal).toBe('SIGKILL');
    expect(await readFile(path.join(directory, 'log'), 'utf8')).toBe('synced');
  });

  it('has no effects before a fault is set', () => {
    expect(createRealFaultSwitch().state().disk).toEqual({ refusedAppends: 0, delayedSyncs: 0, unsyncedBytes: 0 });
  });
});
