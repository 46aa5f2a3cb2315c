/** Reads the lines of a Procfile. `--start` has the same form, in which the name is optional. */
import type { Process } from './process.ts';

export type Line = Pick<Process, 'name' | 'command'>;

/** As the name of a host. `client` is taken by the harness. */
export const nodeNameOf = (text: string): string =>
  (
    text
      .toLowerCase()
      .match(/[a-z][a-z\d]*|(?<=[a-z].*)\d+/g)
      ?.join('-') ?? 'app'
  ).replace(/^client$/, 'client-app');

function lineOf(text: string): Line | undefined {
  const [, name, command] = /^([\w-]+):\s*(\S.*)$/s.exec(text.trim()) ?? [];
  return name === undefined || command === undefined ? undefined : { name: nodeNameOf(name), command };
}

export const linesIn = (text: string): readonly Line[] => text.split('\n').flatMap((line) => lineOf(line) ?? []);

export const linesOfStart = (commands: readonly string[]): readonly Line[] =>
  commands.map((command, at) => lineOf(command) ?? { name: at === 0 ? 'web' : `app-${at + 1}`, command });

/** A worker may run under `--watch` too, so the word alone leaves nothing out. */
export function whyNoService({ name, command }: Line): string | undefined {
  if (/^(?:css|js|assets|styles|sass|tailwind(?:css)?|webpack(?:er)?|esbuild|vite)$/.test(name))
    return 'it builds assets';
  if (/^(?:stripe listen|ngrok|cloudflared)\b/.test(command)) return 'it is a tunnel';
  return /^(?:redis-server|postgres|mysqld|mongod|docker[ -]compose up)(?: |$)/.test(command)
    ? 'the run has its own stores'
    : undefined;
}

export const runsProcfile = (command: string): boolean =>
  /\b(?:foreman|overmind|hivemind|honcho|forego|goreman|nf start|heroku local|bin\/dev)\b/.test(command);
