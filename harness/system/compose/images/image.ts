import { statSync } from 'node:fs';
import type { GivenCommand } from '../../definition.ts';
import type { Port } from '../../ports.ts';
import type { Placement } from '../../target.ts';
import { type Service, sourceOf, wordsRun } from '../services.ts';
import { withPaths } from '../shell.ts';

/**
 * How the program of this machine stands in for a well-known image, where nodes are processes. Its version is that of
 * this machine.
 */
export interface Image {
  /** `folders`: where Debian keeps it outside of PATH. `debian`: its package. */
  readonly program: { readonly program: string; readonly folders?: string; readonly debian: string };
  /** The port that others call, whether the compose file names it or not. */
  readonly port: Required<Pick<Port, 'port' | 'protocol'>>;
  /** Another port that the service chooses instead. */
  portOf?(service: Service): number | undefined;
  /** What a command passes to the server. `undefined`: it starts another program. */
  optionsIn(command: readonly string[]): readonly string[] | undefined;
  /** Absent: a script, like an entry in `commands`, makes it a service like any other. */
  readonly inScript?: {
    /** The name of the server. `start` must then put the options of the service last. */
    readonly program: string;
    /** Finds the start of the server. */
    readonly start: RegExp;
    /** Options that name folders of the container, and are left out. */
    readonly dropped?: RegExp;
  };
  /** Does the stand-in do what a mount at this path is for? `source`: see `Mount`. */
  applies(target: string, source: string | undefined): boolean;
  /** The image's STOPSIGNAL. Default: SIGTERM. */
  readonly stopSignal?: NodeJS.Signals;
  /** Variables that the image reads and the stand-in doesn't, as `NAME=value`. */
  readonly unreadVariables?: RegExp;
  /** Why the stand-in would be another system than the image, for this service. */
  obstacleTo?(service: Service): string | undefined;
  prepare?(service: Service, placement: Placement): GivenCommand;
  start(service: Service, placement: Placement): GivenCommand;
  /** Absent: it is ready once it accepts connections. */
  ready?(url: string, signal: AbortSignal, service: Service): Promise<boolean>;
}

/** Runs a script that needs `program`. Arguments after the script are `$1`, `$2` and so on. */
export function scriptWith(
  { program, folders, debian }: Image['program'],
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

/** What follows the name of the server. The images also take options without that name, if the first is `option`. */
export function optionsAfter(server: string, command: readonly string[], option = /^-/): readonly string[] | undefined {
  const words = command[0]?.endsWith('docker-entrypoint.sh') === true ? command.slice(1) : command;
  const [first] = words;
  if (first === undefined || option.test(first)) return words;
  return first.split('/').at(-1) === server ? words.slice(1) : undefined;
}

/** The first group of `option` in the command; else the first port of the file, if a file of settings may choose it. */
export function chosenPort(service: Service, option: RegExp, usual: number): number | undefined {
  const { ports } = service;
  const line = wordsRun(service).join(' ');
  const given = Number(option.exec(line)?.[1]);
  if (given > 0 && given < 65_536) return given;
  return /\.conf\b/.test(line) && !ports.includes(usual) ? ports[0] : undefined;
}

/** Replaces the paths of mounted files, alone or as in `config_file=/etc/my.conf`, by those on this machine. */
export function withMountedFiles(service: Service, words: readonly string[]): readonly string[] {
  const mounted = (inside: string): string => {
    const source = inside.startsWith('/') ? sourceOf(service, inside) : undefined;
    return source !== undefined && statSync(source, { throwIfNoEntry: false })?.isFile() === true ? source : inside;
  };
  return words.map((word, at) => withPaths(word, mounted, words[at - 1]));
}
