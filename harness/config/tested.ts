/** Says what a run tests, for its first and last lines. */
import path from 'node:path';
import { defaults } from './defaults.ts';
import { quoted } from './replay-command.ts';
import type { ResolvedConfig } from './resolved.ts';
import { targetName } from './target-file.ts';

export function describeTested({ target, command }: ResolvedConfig): string {
  const system = target === defaults.target ? "Seamproof's reference pipeline" : targetName(path.resolve(target));
  return command === undefined ? system : `${system}, with the command ${command.map(quoted).join(' ')}`;
}
