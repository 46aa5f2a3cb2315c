/** One further lane: a process of `harness explore` that resumes a run which the first lane has written for it. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { entranceFor } from '../../../drivers/networks/enter.ts';

type Environment = Readonly<Record<string, string | undefined>>;

export class LaneProcess {
  readonly closed: Promise<number | null>;
  /** Resolves once its namespaces are made. */
  readonly isWaiting: Promise<unknown>;
  isClosed = false;
  lastLine = '';
  readonly #child: ChildProcessWithoutNullStreams;

  /** A shell that waits to become the lane. `isApart`: in namespaces of its own. */
  constructor(environment: Environment, isApart: boolean) {
    const main = fileURLToPath(new URL('../main.js', import.meta.url));
    const shell = ['sh', '-c', 'echo; read -r run && exec "$0" "$1" explore --resume "$run"', process.execPath, main];
    const entrance = isApart ? entranceFor(shell) : { argv: shell, environment: {} };
    const [program = '', ...args] = entrance.argv;
    // Linux may share the CPU between sessions first. In one session, all proxies would wait behind each node.
    this.#child = spawn(program, args, { env: { ...environment, ...entrance.environment }, detached: true });
    this.closed = once(this.#child, 'close')
      .then(
        ([code]) => code as number | null,
        () => null,
      )
      .finally(() => {
        this.isClosed = true;
      });
    this.#child.stdin.on('error', () => undefined);
    this.isWaiting = Promise.race([once(this.#child.stdout.resume(), 'data'), this.closed]);
  }

  start(folder: string, onLine: (line: string) => void): void {
    createInterface(this.#child.stderr).on('line', (line) => {
      this.lastLine = line || this.lastLine;
      onLine(line);
    });
    this.#child.stdin.write(`${folder}\n`);
  }

  /** It ends when its input does. */
  stop(): void {
    this.#child.stdin.end();
    this.#child.stderr.resume();
  }
}
