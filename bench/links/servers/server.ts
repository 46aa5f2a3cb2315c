/** A real server, and how a client library writes to it. */
import type { Stage } from '../stage.ts';

export const host = '127.0.0.1';
export const payload = 'x'.repeat(100);

export interface Connection {
  /** Resolves once the server has confirmed the write. Each has another `number`. */
  write(number: number): Promise<unknown>;
  close(): Promise<unknown>;
}

export interface Server {
  readonly name: string;
  readonly protocol: string;
  /** Its clients usually send many requests on one connection without waiting. */
  readonly pipelines?: true;
  /** If not, it says what to install. */
  isInstalled(): boolean;
  /** No server waits for its disk, which would hide the cost of a proxy. */
  start(port: number, stage: Stage): Promise<void>;
  connect(port: number): Promise<Connection>;
}
