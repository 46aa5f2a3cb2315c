/** One command of an application, and what its words tell. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { readOptionalFile } from '../../../core/util/user-file.ts';

export type Variables = Readonly<Record<string, string>>;

export interface Process {
  readonly name: string;
  /** For a shell. */
  readonly command: string;
  readonly directory: string;
  /** The file or the flag that names it. */
  readonly source: string;
  /** What it gets beyond the environment of the harness. */
  readonly variables: Variables;
  readonly port?: number | undefined;
  /** Nothing names the port, so it is the usual one of its framework. */
  readonly isPortGuessed?: boolean;
  /** It is ready once this path responds. Absent: once its port is open. */
  readonly readyPath?: string | undefined;
  /** Without a port, it is ready once a line of its log matches. */
  readonly readyLine?: RegExp | undefined;
  readonly readyWithinMs?: number | undefined;
}

export type Command = Pick<Process, 'command' | 'directory'>;

/** For hints. Empty unless it is a small file that can be read. */
export function textOf(file: string): string {
  try {
    return readOptionalFile(file, 'manifest');
  } catch {
    return '';
  }
}

export function scriptsIn(directory: string): ReadonlyMap<string, string> {
  const text = readOptionalFile(path.join(directory, 'package.json'), 'manifest');
  try {
    const { scripts = {} } = JSON.parse(text) as { scripts?: Variables };
    return new Map(Object.entries(scripts));
  } catch {
    return new Map();
  }
}

/** With the text of each script of package.json in place of its call. Only for reading, never for running. */
export function withScripts(command: string, directory: string, depth = 3): string {
  return command.replace(/\b(?:npm|pnpm|yarn|bun)(?: run)? ([\w:.-]+)/g, (call, name: string) => {
    const script = scriptsIn(directory).get(name);
    return script === undefined || depth === 0 ? call : withScripts(script, directory, depth - 1);
  });
}

/** Where it runs, also after `cd backend`, or with `../backend` among its words. */
export function foldersOf({ command, directory }: Command): readonly string[] {
  const named = command.match(/(?<=\bcd )(?:\.\/)?\w[\w./-]*|(?<![\w./])(?:\.\.\/)+[\w-]+/g) ?? [];
  return [directory, ...named.map((one) => path.resolve(directory, one))].filter((one) => existsSync(`${one}/`));
}

export const asPort = (text: string | number | undefined): number | undefined =>
  Number.isInteger(Number(text)) && Number(text) > 0 && Number(text) < 65_536 ? Number(text) : undefined;

const portOption =
  /(?:--port[= ]|(?:--|-D)(?:server|quarkus\.http|micronaut\.server)\.port=|\s-p ?|runserver |(?:[ =]|tcp:\/\/)(?:0\.0\.0\.0|127\.0\.0\.1|localhost)?:)(\d{2,5})\b/g;

/** `PORT=4000` comes first, so that a user can always say it. Options count only in the last of several commands. */
export function portIn(command: string): number | undefined {
  const last = command.split(/&&|;/).at(-1) ?? '';
  return asPort(/\bPORT=(\d+)/.exec(command)?.[1] ?? [...last.matchAll(portOption)].at(-1)?.[1]);
}

const usualPorts: readonly (readonly [RegExp, number])[] = [
  [/\b(?:runserver|uvicorn|gunicorn|daphne|fastapi|artisan)\b/, 8000],
  [/\bflask\b/, 5000],
  [/\bvite\b/, 5173],
];

export const usualPortOf = (command: string): number => usualPorts.find(([sign]) => sign.test(command))?.[1] ?? 3000;

export const isLoopback = ({ hostname }: URL): boolean =>
  /^(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])$/i.test(hostname);
