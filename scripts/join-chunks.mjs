/**
 * Makes the bundler put the modules that a quick command loads into one file. Node.js needs most of a millisecond for each file, however small.
 *
 * The bundler joins modules that the same entry points need. So each entry point that needs one module of a group is made to import all of them.
 */
import path from 'node:path';

/**
 * `metafile`: of a first build. `leaders`: entry points. Each one's group has the modules that it loads at once, without those of earlier groups.
 * Returns entry point → the modules that it has to import in addition.
 */
export function importsThatJoin({ outputs }, leaders) {
  const loads = new Map(
    Object.keys(outputs)
      .filter((file) => outputs[file].entryPoint !== undefined)
      .map((file) => [outputs[file].entryPoint, modulesLoadedBy(file, outputs)]),
  );
  const grouped = new Set(loads.keys());
  const additions = new Map();
  for (const leader of leaders) {
    const group = [...loads.get(leader)].filter((module) => !grouped.has(module));
    for (const module of group) grouped.add(module);
    for (const [entry, modules] of loads) {
      // An entry point that the group itself imports would close a circle.
      const isWithin = entry !== leader && loads.get(leader).has(entry);
      if (!isWithin && group.some((module) => modules.has(module))) additions.set(entry, [...(additions.get(entry) ?? []), ...group]);
    }
  }
  return additions;
}

function modulesLoadedBy(first, outputs) {
  const files = new Set([first]);
  for (const file of files) {
    for (const { path: imported, kind, external } of outputs[file].imports)
      if (kind === 'import-statement' && !external) files.add(imported);
  }
  return new Set([...files].flatMap((file) => Object.keys(outputs[file].inputs)));
}

/** The lines to add to the end of a module. */
export const joiningImports = (root, modules = []) =>
  modules.map((module) => `\nimport ${JSON.stringify(path.join(root, module))};`).join('');

/** The bundler would drop these imports without `sideEffects`. It asks whichever import of a module it meets first, so all have to say it. */
export function joined(root, additions) {
  const files = new Set([...additions.values()].flat().map((module) => path.join(root, module)));
  return {
    name: 'joined',
    setup(builder) {
      builder.onResolve({ filter: /\.ts$/ }, ({ path: name, resolveDir }) => {
        const file = path.resolve(resolveDir, name);
        return files.has(file) ? { path: file, sideEffects: true } : undefined;
      });
    },
  };
}
