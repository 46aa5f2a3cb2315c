/** Finds out who has opened a connection on loopback. It needs only `lsof` and the process table, as macOS has them. */
import { execFile } from 'node:child_process';
import type { AcceptedConnection } from '../core/contracts/driver.ts';
import { systemProcessTable } from './process-table.ts';

export type Caller =
  | { readonly is: 'node'; readonly node: string }
  /** `harness`: also what it has started, such as the test. `unknown`: it has gone already, or is another user's. */
  | { readonly is: 'harness' | 'stranger' | 'unknown' };

const listWithinMs = 30_000;

/** Process ids by `<own port>><port of the peer>`. */
function listOwners(): Promise<ReadonlyMap<string, number>> {
  return new Promise((resolve, reject) =>
    execFile('lsof', ['-nPw', '-iTCP', '-Fpn'], { timeout: listWithinMs, maxBuffer: 2 ** 26 }, (error, output) => {
      // It ends with 1 if it finds nothing.
      if (error !== null && error.code !== 1) return reject(error);
      const owners = new Map<string, number>();
      for (const ofProcess of output.split(/^p/m))
        for (const [, own, peer] of ofProcess.matchAll(/^n.*:(\d+)->.*:(\d+)$/gm))
          owners.set(`${own}>${peer}`, Number.parseInt(ofProcess, 10));
      resolve(owners);
    }),
  );
}

/** Rejects if there is no `lsof`. `pidOf`: the first process of a node, while it runs. */
export async function openCallers(
  runId: string,
  nodes: readonly string[],
  pidOf: (node: string) => Promise<number | undefined>,
): Promise<(connection: AcceptedConnection) => Promise<Caller>> {
  const table = systemProcessTable();
  let last = listOwners();
  let next: typeof last | undefined;
  await last;
  // A pool opens many connections at once. They share a listing, which must begin after all of them.
  const listAgain = (): typeof last => {
    next = undefined;
    last = listOwners();
    return last;
  };
  return async ({ remotePort, localPort }) => {
    next ??= last.then(listAgain, listAgain);
    const owner = (await next).get(`${remotePort}>${localPort}`);
    const leaders = await Promise.all(nodes.map(pidOf));
    let isOfRun = false;
    // Puma and Chromium overwrite their environment, so their parents are asked too.
    for (let pid = owner; pid !== process.pid;) {
      if (pid !== undefined && pid <= 1) return { is: isOfRun ? 'harness' : 'stranger' };
      const view = pid === undefined ? undefined : await table.view(pid);
      if (view === undefined) return { is: 'unknown' };
      const node = nodes.find((one, at) => view.group === leaders[at] || view.belongsTo(runId, one));
      if (node !== undefined) return { is: 'node', node };
      isOfRun ||= view.belongsTo(runId);
      pid = view.parent;
    }
    return { is: 'harness' };
  };
}
