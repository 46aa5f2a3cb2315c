/** `harness serve` shows the runs on this machine in a browser. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { defaults, environmentNameOf, exitCodes, UsageError } from '../../config/index.ts';
import type { Command } from '../command.ts';
import { exitCodeAfter } from '../interrupted-exit.ts';
import { startServer } from '../serve/start.ts';

export const serveCommand: Command = {
  name: 'serve',
  positionals: '[runs-directory]',
  summary: 'Show the runs on this machine in a browser: reports, comparisons, trends, and the run under way',
  flags: [
    {
      name: 'port',
      group: 'Server',
      kind: 'value',
      placeholder: 'number',
      description: 'Port on 127.0.0.1',
      defaultText: 'the first free one from 4590',
    },
  ],
  examples: [{ line: 'harness serve', explanation: 'show the runs in ./runs' }],
  run: async (args, { io, registry, environment, workingDirectory }) => {
    const given = args['runs-directory'] ?? environment[environmentNameOf('runsDirectory')];
    const directory = path.resolve(
      workingDirectory,
      typeof given === 'string' && given !== '' ? given : defaults.runsDirectory,
    );
    if (!existsSync(directory)) {
      throw new UsageError({
        code: 'run-not-found',
        happened: `there is no ${directory}`,
        expected: 'a directory with runs',
        advice: 'harness test --nemesis pause-leader --time 10',
      });
    }
    const server = await startServer(directory, portIn(args['port']), registry);
    io.stdout(`${server.url}\n`);
    if (io.isTty) io.stderr('Press Ctrl-C to end.\n');
    if (!io.signal.aborted)
      await new Promise((resolve) => io.signal.addEventListener('abort', resolve, { once: true }));
    await server.close();
    return exitCodeAfter(exitCodes.valid.code, io.signal);
  },
};

function portIn(given: unknown): number | undefined {
  if (given === undefined) return undefined;
  const port = Number(given);
  if (typeof given === 'string' && /^\d+$/.test(given) && port <= 65_535) return port;
  throw new UsageError({
    code: 'invalid-value',
    happened: `--port is ${JSON.stringify(given)}`,
    expected: 'one number from 0 to 65535',
  });
}
