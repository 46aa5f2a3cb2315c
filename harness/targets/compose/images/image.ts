import type { GivenCommand } from '../../definition.ts';
import type { Port } from '../../ports.ts';
import type { Placement } from '../../target.ts';
import type { Service } from '../services.ts';

/**
 * How the program of this machine stands in for a well-known image, where nodes are processes. Its version is that of
 * this machine.
 */
export interface Image {
  /** The port that others call, whether the compose file names it or not. */
  readonly port: Required<Pick<Port, 'port' | 'protocol'>>;
  prepare?(service: Service, placement: Placement): GivenCommand;
  start(service: Service, placement: Placement): GivenCommand;
  /** Absent: it is ready once it accepts connections. */
  ready?(url: string, signal: AbortSignal): Promise<boolean>;
}

/**
 * Runs a script that needs `program`. Arguments after the script are `$1`, `$2` and so on. `folders`: where Debian
 * keeps it outside of PATH.
 */
export function scriptWith(
  { program, folders, debian }: { readonly program: string; readonly folders?: string; readonly debian: string },
  script: string,
  ...given: readonly string[]
): readonly string[] {
  const find =
    folders === undefined
      ? ''
      : `PATH="$(ls -d ${folders} 2>/dev/null | sort -V | tail -n 1):$PATH"; PATH="\${PATH#:}"`;
  const need = `command -v ${program} >/dev/null || { echo "there is no ${program}; install it (Debian: ${debian})"; exit 127; }`;
  return ['sh', '-euc', [find, need, script].join('\n'), 'sh', ...given];
}

/** What follows the name of the program in `command`. The images also take options without that name. */
export function optionsIn({ command }: Service, program: string): string {
  return command.replace(new RegExp(`^'?${program}'?(?:\\s+|$)`), '');
}
