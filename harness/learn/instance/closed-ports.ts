/**
 * Finds the services that have stopped listening. A file watcher such as nodemon outlives the program that it runs, so
 * no driver reports that end.
 */
import { isReady } from '../../system/index.ts';

/** `urls`: by node. Resolves with a function that names those nodes which listen now, and then refuse a connection. */
export async function watchPorts(
  urls: ReadonlyMap<string, string>,
  signal: AbortSignal,
): Promise<() => Promise<readonly string[]>> {
  const those = async (nodes: readonly string[], wanted: 'open' | 'ECONNREFUSED'): Promise<readonly string[]> => {
    const stateOf = (node: string): Promise<string | undefined> =>
      isReady(urls.get(node) ?? '', 'tcp', signal).then(
        () => 'open',
        (error: unknown) => (error as NodeJS.ErrnoException).code,
      );
    const states = await Promise.all(nodes.map(stateOf));
    return nodes.filter((_, at) => states[at] === wanted);
  };
  const servers = await those([...urls.keys()], 'open');
  return () => those(servers, 'ECONNREFUSED');
}
