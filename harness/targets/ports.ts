/** The ports that the nodes of a target serve. */
import { z } from 'zod';
import type { NodePorts } from '../../drivers/index.ts';

export interface Port {
  readonly port: number;
  /**
   * What is spoken there, see `harness list protocols`. Default: it is recognised from the first bytes. `bytes`:
   * nothing is read.
   */
  readonly protocol?: string;
}

/**
 * One port, or several with names of their own. The first is the one that clients call, and whose URLs `peers` returns.
 */
export type Ports = Port | Readonly<Record<string, Port>>;

const port = z.strictObject(
  { port: z.int().min(1).max(65_535), protocol: z.string().optional() },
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

function isOne(ports: Ports): ports is Port {
  return typeof ports.port === 'number';
}
