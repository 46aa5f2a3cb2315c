/** Checks what every run needs from the machine that the harness runs on. */
import { existsSync } from 'node:fs';
import { mkdtemp, open, rm, statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { messageOf } from '../../../core/util/message-of.ts';
import { isNodeTooOld, oldestNode } from '../../../core/util/node-version.ts';
import { freePorts } from '../../../drivers/index.ts';
import type { Examination } from './examination.ts';

const portsOfARun = 50;
const scarceBytes = 1024 ** 3;
const timerMs = 20;
const timerRounds = 25;
/** If timers are later than this, leases and time-outs of a few seconds are not reliable. */
const lateMs = 200;

export async function examineMachine(runsDirectory: string): Promise<readonly Examination[]> {
  // The clock is checked first and alone, because the work of the other checks would delay its timers.
  const clock = await examineClock();
  const [ports, disk] = await Promise.all([examinePorts(), examineDisk(runsDirectory)]);
  return [examineNode(process.versions.node), examinePermissions(), ports, clock, disk];
}

export function examineNode(version: string): Examination {
  if (!isNodeTooOld(version)) return { subject: 'Node.js', state: 'good', detail: `version ${version}` };
  return {
    subject: 'Node.js',
    state: 'bad',
    detail: `version ${version}; ${oldestNode} or newer is needed`,
    advice: `install Node.js ${oldestNode} or newer`,
  };
}

function examinePermissions(): Examination {
  const id = process.getuid?.();
  const who = id === undefined ? 'this system has no user ids' : id === 0 ? 'root' : `user ${id}`;
  return {
    subject: 'permissions',
    state: 'good',
    detail: `${who}; may pause and end its own processes, which is all that the driver local needs`,
  };
}

async function examinePorts(): Promise<Examination> {
  try {
    await freePorts(portsOfARun);
    return { subject: 'ports', state: 'good', detail: `${portsOfARun} free ports on 127.0.0.1` };
  } catch (error) {
    return { subject: 'ports', state: 'bad', detail: messageOf(error), advice: 'end the programs that use them' };
  }
}

/** Measures how late timers are. Late timers mean that the machine is too busy for tests that depend on time. */
async function examineClock(): Promise<Examination> {
  let latestMs = 0;
  for (let round = 0; round < timerRounds; round += 1) {
    const before = performance.now();
    await delay(timerMs);
    latestMs = Math.max(latestMs, performance.now() - before - timerMs);
  }
  const detail = `timers of ${timerMs} ms were at most ${latestMs.toFixed(1)} ms late`;
  return latestMs < lateMs
    ? { subject: 'clock', state: 'good', detail }
    : {
        subject: 'clock',
        state: 'limited',
        detail,
        advice: 'use a machine that is less busy, or set a longer --lease',
      };
}

async function examineDisk(runsDirectory: string): Promise<Examination> {
  const place = existingParent(runsDirectory);
  const scratch = await mkdtemp(path.join(tmpdir(), 'seamproof-doctor-'));
  try {
    const { bavail, bsize } = await statfs(place);
    const file = await open(path.join(scratch, 'probe'), 'w');
    const before = performance.now();
    await file.write('x');
    await file.datasync();
    const syncMs = performance.now() - before;
    await file.close();
    const detail = `${(Number(bavail * bsize) / 1024 ** 3).toFixed(1)} GB free at ${place}; a write reaches the disk in ${syncMs.toFixed(1)} ms`;
    return bavail * bsize >= scarceBytes
      ? { subject: 'disk', state: 'good', detail }
      : { subject: 'disk', state: 'limited', detail, advice: 'delete old runs, or choose another --runs-directory' };
  } catch (error) {
    return {
      subject: 'disk',
      state: 'bad',
      detail: messageOf(error),
      advice: 'free some space, or choose another --runs-directory',
    };
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

function existingParent(directory: string): string {
  let place = path.resolve(directory);
  while (!existsSync(place)) place = path.dirname(place);
  return place;
}
