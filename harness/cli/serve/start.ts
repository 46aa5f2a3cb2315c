/** Starts the server on the port that was asked for, or on the first free one. */
import { UsageError } from '../../config/index.ts';
import type { Registry } from '../../runs/index.ts';
import type { RunsServer } from './server.ts';

const firstPort = 4590;
const triedPorts = 20;

export async function startServer(
  directory: string,
  port: number | undefined,
  registry: Registry,
): Promise<RunsServer> {
  const { serveRuns } = await import('./server.ts');
  const ports = port === undefined ? Array.from({ length: triedPorts }, (_, more) => firstPort + more) : [port];
  for (const candidate of ports) {
    try {
      return await serveRuns(directory, candidate, registry);
    } catch (error) {
      if (!(error instanceof Error && 'code' in error && (error.code === 'EADDRINUSE' || error.code === 'EACCES')))
        throw error;
    }
  }
  throw new UsageError({
    code: 'invalid-value',
    happened:
      port === undefined
        ? `ports ${firstPort} to ${firstPort + triedPorts - 1} are all in use`
        : `port ${port} can't be used`,
    expected: 'a free port',
    advice: '--port 0, which takes any free port',
  });
}
