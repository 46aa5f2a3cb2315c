/** The scripts that make a shell complete the words of a command line. yargs has them. */
import yargs from 'yargs';
import { defined } from '../../core/util/defined.ts';
import type { Known } from './command.ts';

export function completionScripts(): Known['completionScripts'] {
  const { SHELL, ZSH_NAME } = process.env;
  delete process.env['ZSH_NAME'];
  try {
    return { bash: scriptFor('bash'), zsh: scriptFor('zsh'), fish: scriptFor('fish') };
  } finally {
    Object.assign(process.env, defined({ SHELL, ZSH_NAME }));
  }
}

/** yargs writes the script for `$SHELL`. */
function scriptFor(shell: string): string {
  process.env['SHELL'] = shell;
  let script = '';
  void yargs()
    .scriptName('harness')
    .completion('completion')
    .parse('completion', (_error: unknown, _args: unknown, output: string) => {
      script = `${output}\n`;
    });
  return script;
}
