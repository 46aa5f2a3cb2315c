/** The ports that the nodes of a target serve. */
import { z } from 'zod';
import type { NodePorts } from '../../drivers/index.ts';

/** A port on which a node listens, and what is spoken there. */
export interface Port {
  readonly port: number;
  /**
   * What is spoken there, see `harness list protocols`. Default: it is recognised from the first bytes. `bytes`:
   * nothing is read.
   */
  readonly protocol?: string;
  /**
   * `true`: the port speaks TLS. Clients and probes of the harness use it, and between nodes it passes unread. The
   * proxies also open it if they get the paths of the server's key and certificate, or with `run`: then the server must
   * use the files that `tls` of its placement names.
   */
  readonly tls?: boolean | 'run' | { readonly key: string; readonly cert: string };
}

/**
 * One port, or several with names of their own. The first is the one that clients call, and whose URLs `peers` returns.
 */
export type Ports = Port | Readonly<Record<string, Port>>;

const tls = z.union(
  [z.boolean(), z.literal('run'), z.strictObject({ key: z.string(), cert: z.string() })],
  "expected true, 'run', or the paths { key, cert }",
);

const port = z.strictObject(
  { port: z.int().min(1).max(65_535), protocol: z.string().optional(), tls: tls.optional() },
  "expected a port such as { port: 5432, protocol: 'postgres' }",
);

/** Ports by role. */
export const portsSchema = z.record(z.string(), z.union([port, z.record(z.string().regex(/^[A-Za-z][\w-]*$/), port)]));

/** The name of a port that has none. */
const onlyPort = 'main';

export function portsByName(ports: Ports): Readonly<Record<string, Port>> {
  return isOne(ports) ? { [onlyPort]: ports } : ports;
}

export function portNumbers(ports: Ports | undefined): NodePorts | undefined {
  if (ports === undefined) return undefined;
  return Object.fromEntries(Object.entries(portsByName(ports)).map(([name, { port: number }]) => [name, number]));
}

/** The port that clients and probes call. */
export function mainPortOf(ports: Ports | undefined): Port | undefined {
  return ports === undefined ? undefined : Object.values(portsByName(ports))[0];
}

/** May a probe send HTTP to the main port? Where nothing is declared, that is the best guess. */
export function expectsHttp(ports: Ports | undefined): boolean {
  return (mainPortOf(ports)?.protocol ?? 'http1') === 'http1';
}

function isOne(ports: Ports): ports is Port {
  return typeof ports.port === 'number';
}
