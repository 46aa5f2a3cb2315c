/** The programs of the benchmark: servers, and the proxies before them. Each is a process of its own. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { freePorts } from '../../core/util/ports.ts';
import { becomes } from '../../drivers/process-group.ts';

const toxiproxyVersion = '2.13.0';
const builtProxy = path.join(import.meta.dirname, '../../dist/bench/links/proxy.js');

/** One way from the load to the server. */
export interface Way {
  readonly port: number;
  /** The process that stands between. */
  readonly pid?: number | undefined;
  /** How many requests the proxy has seen take effect so far. */
  countApplied?(): Promise<number>;
}

/** By their names in the table. */
export type Ways = ReadonlyMap<string, Way>;

interface Program {
  readonly pid: number | undefined;
  readonly input: NodeJS.WritableStream;
  nextLine(): Promise<string>;
}

export class Stage {
  readonly #toxiproxy = findToxiproxy();
  readonly #stops: (() => unknown)[] = [];

  /** A new directory, which any user may enter. */
  directory(): string {
    const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-links-'));
    chmodSync(directory, 0o755);
    this.defer(() => rmSync(directory, { recursive: true }));
    return directory;
  }

  start(program: string, given: readonly (string | number)[], isQuiet = false): Program {
    const child = spawn(program, given.map(String), { stdio: 'pipe', cwd: '/' });
    const ended = once(child, 'exit');
    this.defer(() => child.kill('SIGKILL') && ended);
    if (isQuiet) child.stderr.resume();
    else child.stderr.pipe(process.stderr);
    const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
    const nextLine = async (): Promise<string> => {
      const line = await lines.next();
      if (line.done === true) throw new Error(`${program} has ended`);
      return line.value;
    };
    return { pid: child.pid, input: child.stdin, nextLine };
  }

  /** `protocols`: that of each of our proxies, by the name of its way. */
  async waysTo(port: number, protocols: Readonly<Record<string, string>>): Promise<Ways> {
    const ways = new Map<string, Way>([['direct', { port }]]);
    for (const [name, protocol] of Object.entries(protocols)) {
      const { pid, input, nextLine } = this.start(process.execPath, [builtProxy, protocol, port]);
      const countApplied = async (): Promise<number> => {
        input.write('\n');
        return Number(await nextLine());
      };
      ways.set(name, { port: Number(await nextLine()), pid, countApplied });
    }
    if (this.#toxiproxy !== undefined) ways.set('Toxiproxy', await this.#startToxiproxy(this.#toxiproxy, port));
    return ways;
  }

  defer(stop: () => unknown): void {
    this.#stops.push(stop);
  }

  /** Ends what has been started so far, the last first. The stage can then be used again. */
  async close(): Promise<void> {
    for (const stop of this.#stops.splice(0).reverse()) await stop();
  }

  async #startToxiproxy(program: string, upstream: number): Promise<Way> {
    const [port = 0, api = 0] = await freePorts(2);
    const flags = ['-host', '127.0.0.1', '-port', api];
    // By default it logs each connection.
    const { pid } = this.start('env', ['LOG_LEVEL=fatal', program, ...flags], true);
    const body = JSON.stringify({ name: 'link', listen: `127.0.0.1:${port}`, upstream: `127.0.0.1:${upstream}` });
    const isCreated = (): Promise<boolean> =>
      fetch(`http://127.0.0.1:${api}/proxies`, { method: 'POST', body }).then(
        ({ ok }) => ok,
        () => false,
      );
    if (!(await becomes(isCreated, 30_000))) throw new Error('Toxiproxy did not start');
    return { port, pid };
  }
}

function findToxiproxy(): string | undefined {
  const goPath = process.env['GOPATH'] ?? path.join(homedir(), 'go');
  const places = [
    path.join(goPath, 'bin/server'),
    ...(process.env['PATH'] ?? '').split(path.delimiter).map((folder) => `${folder}/toxiproxy-server`),
  ];
  const found = places.find((place) => existsSync(place));
  if (found === undefined)
    console.warn(`Skipped Toxiproxy: go install github.com/Shopify/toxiproxy/v2/cmd/server@v${toxiproxyVersion}`);
  return found;
}
