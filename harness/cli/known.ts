/**
 * What the command says about itself. To put this together, everything must be loaded. So the build does that once, and
 * puts the result in the place of this file.
 */
import { defined } from '../../core/util/defined.ts';
import type { Flag, Known } from './command.ts';

let known: Promise<Known> | undefined;

export function loadKnown(): Promise<Known> {
  known ??= describeEverything();
  return known;
}

async function describeEverything(): Promise<Known> {
  const [{ commandLoaders }, { registry }, { loadCatalogue }, { completionScripts }, { formats, modelNames }] =
    await Promise.all([
      import('./commands.ts'),
      import('../registry.ts'),
      import('./catalogue.ts'),
      import('./completion-scripts.ts'),
      import('../commands/check/settings.ts'),
    ]);
  const commands = await Promise.all(Object.values(commandLoaders).map((load) => load()));
  return {
    commands: commands.map(({ run: _run, flags, ...description }) => ({ ...description, flags: flags.map(plainFlag) })),
    catalogue: await loadCatalogue(registry),
    models: modelNames,
    formats,
    linearizableWorkloads: registry.workloads
      .filter(({ checkers }) => checkers.includes('linearizable'))
      .map(({ name }) => name),
    completionScripts: completionScripts(),
  };
}

/** A flag that comes from a setting also has a schema. */
const plainFlag = ({ name, group, kind, placeholder, description, defaultText }: Flag): Flag => ({
  name,
  group,
  kind,
  description,
  ...defined({ placeholder, defaultText }),
});
