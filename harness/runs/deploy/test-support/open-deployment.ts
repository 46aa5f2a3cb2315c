/** Deploys a target as processes of this machine, until the test ends. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import { Secrets } from '../../../../core/secrets/index.ts';
import { defined } from '../../../../core/util/defined.ts';
import { openJournal } from '../../../../drivers/index.ts';
import { createLocalDriver } from '../../../../drivers/local-driver.ts';
import { createProxyPlane } from '../../../../proxy/index.ts';
import { http1 } from '../../../../proxy/protocols/http1/index.ts';
import type { ServiceLife, Target } from '../../../system/index.ts';
import { createRemarks } from '../../remarks.ts';
import { testDeployment } from '../../test-support/index.ts';
import { startRunClock } from '../../time.ts';
import { deploy } from '../deployment.ts';
import { watchNodeEnds } from '../node-ends.ts';

export interface Options {
  readonly basePort?: number;
  readonly lives?: ReadonlyMap<string, ServiceLife>;
  /** The clock that waits are measured with. Default: the real one. */
  readonly now?: () => number;
}

export async function openDeployment(target: Target, { basePort, lives = new Map(), now }: Options = {}) {
  const runDirectory = mkdtempSync(path.join(tmpdir(), 'seamproof-deployment-'));
  const driver = createLocalDriver({ runDirectory, journal: openJournal(runDirectory), ...defined({ basePort }) });
  const plane = createProxyPlane({ protocol: http1, now: () => 0, onRecord: () => undefined });
  const clock = { ...startRunClock(), ...defined({ now }) };
  const notes: string[] = [];
  const note = (text: string): void => void notes.push(text);
  const remarks = createRemarks(() => undefined);
  const idle = { activeFaults: new Set<string>(), recorder: { operations: [] } };
  const run = { ...idle, driver, target, clock, remarks, directory: runDirectory, observer: { note } };
  const ends = watchNodeEnds(run, target.nodes(testDeployment), lives);
  onTestFinished(async () => {
    await ends.stop();
    const left = await driver.dispose();
    await plane.close();
    rmSync(runDirectory, { recursive: true });
    if (left.length > 0) throw new Error(`not cleaned up: ${left.join(', ')}`);
  });
  const deployment = await deploy({
    ...{ target, driver, plane, runDirectory, ends, lives, note, now: clock.now, sleep: clock.sleep },
    remark: (text) => remarks.add({ text, preventsValid: false }),
    mistake: (text) => remarks.add({ text, preventsValid: true }),
    keepEvidence: (write) => write(),
    runsDirectory: runDirectory,
    secrets: new Secrets(),
    protocols: [],
    atEnd: onTestFinished,
    runId: '',
    isolate: () => Promise.resolve({ enter: [], variables: {} }),
    uses: new Map(),
    signal: new AbortController().signal,
    healthyMs: 30_000,
    deployment: testDeployment,
  });
  const healthy = (timeoutMs = 30_000) => deployment.healthy(new AbortController().signal, timeoutMs);
  return { deployment, driver, plane, healthy, notes, remarks, ends, runDirectory };
}
