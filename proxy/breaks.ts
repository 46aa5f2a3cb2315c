/** Breaks connections for faults: those that are open, and new ones. */

import type { ConnectionFault, EdgeName, OpenConnection } from '../core/contracts/links.ts';
import type { CallerConnection, Directions } from './protocol.ts';

/** What a broken connection has among its `faults`. */
const labels = { whole: 'reset', oneWay: 'half-closed', idle: 'closed-idle' } as const;

export interface Breakable {
  readonly edge: EdgeName;
  readonly port: number;
  readonly number: number;
  readonly directions: Directions;
  /** What faults have done to it. */
  readonly faults: Set<string>;
  readonly connection: Pick<CallerConnection, 'reset' | 'end'>;
  hasCarriedBytes(): boolean;
  isIdle(): boolean;
}

const isBroken = (faults: ReadonlySet<string>): boolean => Object.values(labels).some((label) => faults.has(label));

/** Closes the idle ones in both directions, as a load balancer does at its idle time-out. Returns how many. */
export function closeIdle(open: readonly Breakable[]): number {
  const idle = open.filter((one) => !isBroken(one.faults) && one.isIdle());
  for (const { faults, connection } of idle) {
    faults.add(labels.idle);
    connection.end('response');
    connection.end('request');
  }
  return idle.length;
}

export class Breaks {
  /** With the functions that lift the limits which connections have not reached yet. */
  readonly #active = new Map<ConnectionFault, (() => void)[]>();

  add(fault: ConnectionFault, open: Iterable<Breakable>): () => void {
    const added = { ...fault };
    this.#active.set(added, []);
    for (const connection of open)
      this.#apply(added, connection, { isNew: false, isInUse: connection.hasCarriedBytes() });
    return () => {
      for (const lift of this.#active.get(added) ?? []) lift();
      this.#active.delete(added);
    };
  }

  /** For a connection that has just been accepted. */
  opened(connection: Breakable, isLinkInUse: boolean): void {
    for (const fault of this.#active.keys())
      if (this.#apply(fault, connection, { isNew: true, isInUse: isLinkInUse })) return;
  }

  #apply(
    fault: ConnectionFault,
    { edge, port, number, directions, faults, connection }: Breakable,
    use: Pick<OpenConnection, 'isNew' | 'isInUse'>,
  ): boolean {
    const open = { edge, port, number, ...use };
    if (isBroken(faults) || !fault.chooses(open)) return false;
    const strike = (): void => {
      faults.add(labels[fault.oneWay ? 'oneWay' : 'whole']);
      if (fault.oneWay) connection.end(fault.direction);
      else connection.reset();
      fault.broke(open);
    };
    if (fault.afterBytes === 0) strike();
    else this.#active.get(fault)?.push(directions[fault.direction].limit(fault.afterBytes, strike));
    return true;
  }
}
