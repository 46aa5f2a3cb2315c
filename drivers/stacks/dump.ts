/** Asks a JVM or a Go program for the stacks of its threads. It runs where `runtimes.ts` does. */
import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { constants } from 'node:os';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Runtime } from '../../core/contracts/stacks.ts';
import { procText, runtimeAmong } from './runtimes.ts';

const answerWithinMs = 5000;

/** `pids`: the processes of one node. Only one that is of this runtime now gets a signal. See `StackReader.dump`. */
export async function dumpAmong(pids: readonly number[], runtime: Runtime): Promise<string> {
  const found = runtimeAmong(pids);
  if (found?.runtime !== runtime) return '';
  const { pid } = found;
  if (runtime === 'jvm') return dumpJvm(pid);
  // SIGQUIT does the same, but many services catch it for a graceful shutdown.
  process.kill(pid, 'SIGABRT');
  await until(() => !existsSync(`/proc/${pid}/exe`));
  return '';
}

async function until(holds: () => boolean): Promise<void> {
  const deadline = performance.now() + answerWithinMs;
  while (!holds() && performance.now() < deadline) await sleep(10);
}

/** Speaks HotSpot's attach protocol, as `jcmd` would. That is missing in a JRE, and takes a second to start. */
async function dumpJvm(pid: number): Promise<string> {
  const status = procText(pid, 'status');
  const ownPid = /^NSpid:.*\s(\d+)$/m.exec(status)?.[1] ?? pid;
  const root = `/proc/${pid}/root`;
  const socket = `${root}/tmp/.java_pid${ownPid}`;
  if (!existsSync(socket)) {
    // Without a handler, as under -Xrs, the signal would end the JVM.
    const caught = BigInt(`0x${/^SigCgt:\s*(\w+)/m.exec(status)?.[1] ?? 0}`);
    if ((caught & (1n << BigInt(constants.signals.SIGQUIT - 1))) === 0n) return '';
    const trigger = `${root}/tmp/.attach_pid${ownPid}`;
    writeFileSync(trigger, '', { flag: 'wx' });
    try {
      process.kill(pid, 'SIGQUIT');
      await until(() => existsSync(socket));
    } finally {
      rmSync(trigger, { force: true });
    }
  }
  const jcmd = (command: string): Promise<string> => {
    const connection = connect({ path: socket, signal: AbortSignal.timeout(answerWithinMs) });
    connection.write(`1\0jcmd\0${command}\0\0\0`);
    return text(connection);
  };
  // Only this dump has virtual threads. A JVM before Java 21 has neither.
  const file = `/tmp/seamproof-threads-${randomUUID()}`;
  try {
    await jcmd(`Thread.dump_to_file ${file}`);
    return existsSync(root + file) ? readFileSync(root + file, 'utf8') : await jcmd('Thread.print');
  } finally {
    rmSync(root + file, { force: true });
  }
}
