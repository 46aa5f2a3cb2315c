import { explorationPlan } from '../../config/index.ts';
import type { Command } from '../command.ts';
import { runCommand, testCommand } from './test.ts';

export const exploreCommand: Command = {
  ...testCommand,
  name: 'explore',
  summary: 'Try every failure at every request of a journey, and find effects that are doubled or lost',
  flags: testCommand.flags.map((flag) => (flag.name === 'nemesis' ? { ...flag, defaultText: explorationPlan } : flag)),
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
  run: (args, context) => runCommand(args, context, explorationPlan),
};
