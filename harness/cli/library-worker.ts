/** The process behind `start`, `run` and `explore`. It does what the command does, with settings in place of flags. */

import { openChannel, type Remote } from '../../core/util/channel.ts';
import {
  type Elsewhere,
  type Launcher,
  type RunReport,
  type StartedSystem,
  startSystem,
  testsWorkload,
} from '../api/index.ts';
import { flagOf, refuseUnknownKeys, settingKeys, type UserConfig } from '../config/index.ts';
import { registry } from '../registry.ts';
import { claimStrayError } from '../system/index.ts';
import type { Performer } from '../workloads/index.ts';
import type { Arguments, Command, CommandContext } from './command.ts';
import { testCommand } from './commands/test.ts';
import { configOf } from './config-of.ts';
import { describeFailure } from './failure.ts';
import { loadKnown } from './known.ts';
import { createObserver } from './observer.ts';
import { runWithOwnLoopback } from './own-loopback.ts';
import { runInOwnNetworks } from './own-networks.ts';
import { openTerminal } from './terminal.ts';

/** After that, the run's guardian stops what is left. */
const endWithinMs = 30_000;

const terminal = { ...openTerminal(process.stdout, process.stderr, process.env), isTty: false };
const known = await loadKnown();
const ending = new AbortController();
let printed = '';
let runDirectory: string | undefined;
let elsewhere: Elsewhere | undefined;
let system: StartedSystem | undefined;
let underWay: Promise<unknown> = Promise.resolve();

const context: CommandContext = {
  io: {
    ...terminal,
    stdout(text) {
      printed += text;
    },
    signal: ending.signal,
    announceRunDirectory(directory) {
      runDirectory = directory;
    },
    observe: (settings, nowNs) => createObserver(terminal, settings, nowNs),
  },
  environment: process.env,
  workingDirectory: process.cwd(),
  known,
  registry,
  loadRegistry: () => Promise.resolve(registry),
  loadCatalogue: () => Promise.resolve(known.catalogue),
  runAgain({ wrap, environment }) {
    elsewhere = { entrance: wrap([]), environment };
    return Promise.resolve(0);
  },
};

function flagsOf(settings: UserConfig): Arguments {
  refuseUnknownKeys('the options', settings);
  const all: UserConfig = { quiet: settings.verbose !== true, ...settings };
  return Object.fromEntries(settingKeys.map((key) => [flagOf(key), all[key]]));
}

/** Errors get the words that the command has for them. */
function explained<Result>(work: () => Promise<Result>): Promise<Result> {
  const done = work().catch((error: unknown) => {
    throw new Error(terminal.masked(describeFailure(error, { verbose: true, runDirectory }).text.trim()));
  });
  underWay = done.catch(() => undefined);
  return done;
}

async function reportOf(
  command: Command,
  { reporter = ['html'], ...settings }: UserConfig,
  flags: object = {},
): Promise<RunReport | Elsewhere> {
  await command.run({ ...flagsOf({ ...settings, reporter, json: true, repeat: 1 }), ...flags }, context);
  return elsewhere ?? (JSON.parse(printed) as RunReport);
}

const launcher: Launcher = {
  run: (settings, flags) => explained(() => reportOf(testCommand, settings, flags)),
  explore: (settings, flags) =>
    explained(async () => reportOf((await import('./commands/explore.ts')).exploreCommand, settings, flags)),
  start: (settings, again) =>
    explained(async () => {
      const own = { ...context, registry: { ...registry, workloads: [...registry.workloads, testsWorkload] } };
      const { name } = testsWorkload;
      const config = await configOf(
        flagsOf({ name, reporter: ['html'], ...settings, workload: name, nemesis: 'none', control: false }),
        own,
      );
      if ((await runInOwnNetworks([config], own)) === undefined) await runWithOwnLoopback(config, own, false);
      if (elsewhere !== undefined) return elsewhere;
      system = await startSystem(config, own.registry, context.io, { performer, again });
      return system.started;
    }),
  stop: () => explained(async () => (await system?.stop()) ?? { problem: undefined }),
};

const performer: Remote<Performer> = openChannel(
  {
    send: (message) => process.send?.(message, undefined, {}, () => undefined),
    onMessage: (listener) => process.on('message', listener),
    onClose: (listener) => process.on('disconnect', () => listener('the process of the tests has ended')),
  },
  (name) => [launcher, ...(system?.served ?? [])].find((methods) => name in methods) ?? {},
);

function end(reason: Error, exitCode: number): void {
  ending.abort(reason);
  const exit = (): never => process.exit(exitCode);
  setTimeout(exit, endWithinMs);
  void underWay.then(() => system?.stop()).then(exit, exit);
}

process.on('disconnect', () => end(new Error('the process of the tests has ended'), 0));
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => end(new Error(`interrupted by ${name}`), 1));
process.on('uncaughtException', (error) => {
  if (claimStrayError(error)) return;
  const { text, exitCode } = describeFailure(error, { verbose: true, runDirectory });
  terminal.stderr(text);
  end(error, exitCode);
});
