/** What `harness` without a command answers: commands that a newcomer can run next. */
import { table } from '../../core/util/table.ts';
import { UsageError } from '../config/index.ts';
import { tutorialFrom } from './package-file.ts';

const steps = [
  ['npx harness init', 'begin beside your compose file'],
  ['npx harness explore --target ./target.ts', 'then try every failure at every request'],
  ['npx harness test --nemesis pause-leader --time 30', 'pause the leaders of the reference pipeline'],
  ['npx harness serve', 'look at the runs on this machine'],
  ['npx harness --help', 'all commands'],
] as const;

export function noCommand(): UsageError {
  return new UsageError({
    code: 'invalid-arguments',
    happened: 'no command was given',
    // `describeUsageError` puts a label of twelve characters before the first line.
    advice: [`the tutorial, "Find a bug in your own service": ${tutorialFrom(process.cwd())}`, ...table(steps)].join(
      `\n${' '.repeat(12)}`,
    ),
  });
}
