/** The harness's end of the agent in `tracer-script.ts`. */
import type { RelayStream } from '../relay/relay.ts';
import { tracerScript } from './tracer-script.ts';

/** `container`: as in a pod's status, with the name of the runtime. */
export function tracerCommand(container: string, silenceMs: number): readonly string[] {
  const id = /[\w-]{12,}$/.exec(container)?.[0];
  if (id === undefined) throw new Error(`"${container}" is no id of a container`);
  return ['perl', '-e', tracerScript, id, String(silenceMs / 1000)];
}

export class Tracer {
  readonly #end = Promise.withResolvers<string>();
  /** Resolves with a reason. It ends with its container, and when the cluster is lost. */
  readonly ended = this.#end.promise;
  readonly #stream: RelayStream;
  readonly #waiting: ((answer: string | undefined) => void)[] = [];
  #hasEnded = false;

  constructor(stream: RelayStream) {
    this.#stream = stream;
    let rest = '';
    const read = (bytes: Buffer): void => {
      const lines = `${rest}${bytes.toString()}`.split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) this.#waiting.shift()?.(line);
    };
    stream.read(read, (reason) => this.close(reason));
  }

  /** `state` gets `paused` or `running`, the others `ok` or what went wrong. `undefined`: it has ended. */
  ask(command: 'probe' | 'state' | 'pause' | 'resume' | 'kill'): Promise<string | undefined> {
    if (this.#hasEnded) return Promise.resolve(undefined);
    this.#stream.write(Buffer.from(`${command}\n`));
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  close(reason = 'it was closed'): void {
    this.#hasEnded = true;
    this.#stream.close();
    this.#end.resolve(reason);
    for (const answer of this.#waiting.splice(0)) answer(undefined);
  }
}
