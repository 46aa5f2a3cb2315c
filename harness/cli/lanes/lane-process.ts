/**
 * One further lane: a process that resumes a run which the first lane has written for it. Its
 * messages come over stdout, because only the standard streams survive if it starts itself again in namespaces.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { entranceFor } from '../../../drivers/networks/enter.ts';
import { type LaneMessage, laneMessageIn } from '../../trials/index.ts';

export class LaneProcess {
  readonly closed: Promise<void>;
  /** Resolves once its namespaces are made. */
  readonly isWaiting: Promise<unknown>;
  readonly messages: LaneMessage[] = [];
  isClosed = false;
  /** Of stderr. It is quoted if the lane fails. */
  lastLine = '';
  readonly #child: ChildProcessWithoutNullStreams;

  /** A shell that waits to become the lane. `isApart`: in namespaces of its own. */
  constructor(environment: NodeJS.ProcessEnv, isApart: boolean) {
    const main = fileURLToPath(new URL('../main.js', import.meta.url));
    const script = 'echo; read -r run && exec "$0" "$1" test --resume "$run"';
    const shell = ['sh', '-c', script, process.execPath, main];
    const entrance = isApart ? entranceFor(shell) : { argv: shell, environment: {} };
    const [program = '', ...args] = entrance.argv;
    // Linux may share the CPU between sessions first. In one session, all proxies would wait behind each node.
    this.#child = spawn(program, args, { env: { ...environment, ...entrance.environment }, detached: true });
    const markClosed = (): void => {
      this.isClosed = true;
    };
    this.closed = once(this.#child, 'close').then(markClosed, markClosed);
    this.#child.stdin.on('error', () => undefined);
    this.isWaiting = Promise.race([once(this.#child.stdout.resume(), 'data'), this.closed]);
  }

  get exitCode(): number | null {
    return this.#child.exitCode;
  }

  /** `onOver`: it has ended its trials at a finding, and only has to clean up. */
  start(folder: string, isVerbose: boolean, note: (text: string) => void, onOver: () => void): void {
    createInterface(this.#child.stdout).on('line', (line) => {
      const message = laneMessageIn(line);
      if (message !== undefined) this.messages.push(message);
      if (message?.is === 'over') onOver();
      if (message?.is === 'sighted' || message?.is === 'confirmed') note(message.text);
    });
    createInterface(this.#child.stderr).on('line', (line) => {
      this.lastLine = line || this.lastLine;
      if (line && isVerbose) note(line);
    });
    this.#child.stdin.write(`${folder}\n`);
  }

  /** It ends when its input does. */
  stop(): void {
    this.#child.stdin.end();
    this.#child.stderr.resume();
  }

  /** Its guardian then ends its nodes. */
  kill(): void {
    const { pid } = this.#child;
    if (this.isClosed || pid === undefined) return;
    this.lastLine = 'it was still running when the budget was used up, and was killed';
    try {
      process.kill(-pid, 'SIGKILL');
    } catch {
      // It has just ended.
    }
    // A process that it has started may hold its output open.
    this.#child.stdout.destroy();
    this.#child.stderr.destroy();
  }
}
