/** Runs the user's own `docker compose`. */
import { errorExcerpt } from '../../../core/util/error-excerpt.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { runIdVariable } from '../../process-table.ts';
import { connectEngine } from '../engine.ts';
import type { Model } from './model.ts';

export interface ComposeSettings {
  /** The engine that the harness uses. */
  readonly address: string;
  readonly directory: string;
  readonly variables: Readonly<Record<string, string>>;
  /** By this, the guardian of a killed run finds compose, and ends it before it removes what compose has made. */
  readonly runId: string;
}

export interface ComposeResult {
  readonly failed: boolean;
  readonly stdout: string;
  /** Both outputs. */
  readonly all: string;
}

const linesShown = 12;

/** A model is passed on standard input, because it contains secrets. */
export async function runCompose(
  { address, directory, variables, runId }: ComposeSettings,
  words: readonly string[],
  signal: AbortSignal,
  model?: Model,
): Promise<ComposeResult> {
  const { execa } = await import('execa');
  const project =
    model === undefined ? [] : ['--project-directory', directory, '--project-name', model.name, '--file', '-'];
  const child = execa('docker', ['compose', '--ansi', 'never', ...project, ...words], {
    cwd: directory,
    env: { ...variables, DOCKER_HOST: address, DOCKER_CONTEXT: undefined, [runIdVariable]: runId },
    input: model === undefined ? '' : JSON.stringify(model),
    all: true,
    reject: false,
    // The plugin is a child of `docker`, and must end with it.
    detached: true,
  });
  const end = (): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
    } catch {
      // It has ended by itself.
    }
  };
  if (signal.aborted) end();
  signal.addEventListener('abort', end);
  const { failed, stdout, all = '' } = await child.finally(() => signal.removeEventListener('abort', end));
  return { failed, stdout, all };
}

/** Resolves with its version. Throws an `InfrastructureError` if there is none. */
export async function requireCompose(): Promise<string> {
  const { execa } = await import('execa');
  const { failed, stdout, code } = await execa('docker', ['compose', 'version', '--short'], {
    reject: false,
    timeout: 30_000,
  });
  if (!failed) return stdout.trim();
  throw new InfrastructureError(
    'deploy',
    code === 'ENOENT' ? 'there is no command `docker`' : 'the command `docker` has no plugin `compose`',
    'install Docker with its compose plugin, version 2 or newer; or use --driver local, which needs neither',
  );
}

export async function canStartProjects(): Promise<boolean> {
  return (await Promise.allSettled([connectEngine(), requireCompose()])).every(({ status }) => status === 'fulfilled');
}

/** Indented, for the advice of an error. */
export function lastLines(output: string): string {
  return errorExcerpt(output, linesShown)
    .map((line) => `\n  ${line.slice(0, 300)}`)
    .join('');
}
