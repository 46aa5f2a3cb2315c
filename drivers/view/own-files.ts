/**
 * A view for the command of a further lane. Copies of one script may all keep their cookies in one file, so what it
 * writes to the usual places stays its own, and ends with the run.
 */
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import path from 'node:path';
import { real } from '../../core/util/paths.ts';
import { openMountNamespace } from './mount-namespace.ts';
import { mountOverlays, type Place } from './overlays.ts';

export interface OwnFiles {
  /** The words that start a command in it, in the working directory of the harness. */
  readonly enter: readonly string[];
  close(): Promise<void>;
}

interface Options {
  readonly runId: string;
  readonly runDirectory: string;
}

export async function openOwnFiles({ runId, ...options }: Options): Promise<OwnFiles> {
  const runDirectory = real(path.resolve(options.runDirectory));
  const layers = path.join(runDirectory, 'data', '.layers-of-command');
  const placed = (kind: Place['kind'], folders: readonly string[]): readonly Place[] =>
    folders.filter((one) => one !== '/' && existsSync(one)).map((one) => ({ path: real(one), kind }));
  const places = [
    ...placed('own', [process.cwd(), homedir(), tmpdir(), '/tmp', '/var/tmp', '/dev/shm']),
    ...placed('original', [runDirectory]),
  ];
  const namespace = await openMountNamespace(runId);
  const close = async (): Promise<void> => {
    namespace.close();
    await rm(layers, { recursive: true, force: true }).catch(() => undefined);
  };
  await mountOverlays(namespace, places, layers, [runDirectory]).catch(async (error: unknown) => {
    await close();
    throw error;
  });
  return { enter: [...namespace.enter, 'env', '-C', process.cwd()], close };
}
