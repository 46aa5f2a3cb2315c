/** Reads the lines of a Procfile. `--start` has the same form, in which the name is optional. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { readStartupFile } from '../../../core/util/user-file.ts';
import { type Process, portIn, withScripts } from './process.ts';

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

/** Throws for a line that it can't read, because a run without that process would test another system. */
export function linesIn(file: string): readonly Line[] {
  if (!existsSync(file)) throw new Error(`there is no file ${file}`);
  return readStartupFile(file)
    .split('\n')
    .flatMap((text, at) => {
      const line = /^\s*(?:#|\/\/|$)/.test(text) ? [] : lineOf(text);
      if (line !== undefined) return line;
      throw new Error(
        `line ${at + 1} of ${path.basename(file)} is not \`name: command\`; correct it, or put # before it`,
      );
    });
}

/** As in Foreman. */
const portStep = 100;

/** Gives each of `lines` a `PORT`. A worker may never open it, so it is the node's port only if an option names it. */
export function withOwnPorts(all: readonly Process[], lines: readonly Process[], webPort: number): readonly Process[] {
  const taken = new Set(all.map(({ port }) => port));
  return all.map((one) => {
    if (!lines.includes(one)) return one;
    let free = webPort;
    while (taken.has(free)) free += portStep;
    const own = one.port ?? free;
    taken.add(own);
    const command = withScripts(one.command, one.directory).replace(/"?\$(?:PORT\b|\{PORT\b[^}]*\})/g, String(own));
    return { ...one, port: one.port ?? portIn(command), variables: { ...one.variables, PORT: String(own) } };
  });
}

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
