import { defined } from '../../../core/util/defined.ts';
import { runExploration } from '../../commands/explore/index.ts';
import type { Command } from '../command.ts';
import { exploreFlags } from '../explore/flags.ts';
import { judgeAgain } from '../explore/judge-again.ts';
import { recheckSettingsOf } from '../explore/recheck.ts';
import { exploreSettingsOf } from '../explore/settings.ts';
import { ofStoredRun } from '../findings/flags.ts';
import { exitCodeAfter } from '../interrupted-exit.ts';
import { endWithFirstLane, lanesWanted, withBeginning } from '../lanes/command.ts';
import { lanesFor } from '../lanes/lanes.ts';
import { runWithOwnLoopback } from '../own-loopback.ts';
import { runInOwnNetworks } from '../own-networks.ts';
import { printPlan } from '../system/print-plan.ts';

export const exploreCommand: Command = {
  name: 'explore',
  positionals: '',
  takesCommand: true,
  summary: 'Try every failure at every request of a journey, and find effects that are doubled or lost',
  flags: exploreFlags,
  mainFlags: [
    'target',
    'start',
    'prepare',
    'test',
    'without',
    'driver',
    'horizon',
    'budget',
    'only',
    'fail-fast',
    'recheck',
    'review',
  ],
  examples: [
    { line: 'harness explore --target ./target.ts', explanation: 'explore the journeys of a target' },
    { line: 'harness explore -- ./place-order.sh', explanation: 'beside a compose file: any command as the journey' },
    { line: 'harness explore --review', explanation: 'decide about the findings that the last exploration left open' },
    { line: 'harness explore --recheck all', explanation: 'after your fixes: say which findings are gone' },
    {
      line: 'harness explore --bug fresh-key-per-retry --fail-fast',
      explanation: 'find a seeded bug of the reference pipeline',
    },
  ],
  ownsNodes: true,
  async run(args, given) {
    const context = withBeginning(given);
    const { io, registry, beganAt } = context;
    if (args['recheck'] === undefined && ofStoredRun.some((flag) => args[flag] === true))
      return judgeAgain(args, context);
    const lanes = lanesWanted(args);
    const settings = await (args['recheck'] === undefined ? exploreSettingsOf : recheckSettingsOf)(args, context);
    const { config, options } = settings;
    await printPlan(config, context);
    const others = options.lane === undefined ? lanesFor('explore', config, lanes, context) : undefined;
    const elsewhere =
      (await runInOwnNetworks([config], context)) ??
      (options.lane === undefined
        ? await runWithOwnLoopback({ ...config, ...defined({ command: options.command }) }, context)
        : undefined);
    if (elsewhere !== undefined) return elsewhere;
    if (options.claims !== undefined) endWithFirstLane(context);
    return exitCodeAfter((await runExploration(settings, registry, io, others, beganAt)).exitCode, io.signal);
  },
};
