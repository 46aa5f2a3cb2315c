/**
 * Rewrites imports from a folder's `index.ts` to the files that define the names. The bundler would otherwise load
 * everything that an `index.ts` mentions, and `harness --version` would wait for the parts that test databases.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';

const texts = new Map();

function textOf(file) {
  if (!texts.has(file)) texts.set(file, readFileSync(file, 'utf8'));
  return texts.get(file);
}

/** `a, type B, c as d` → the names of values, as they are called there and here. */
const namesIn = (list) =>
  list
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '' && !item.startsWith('type '))
    .map((item) => item.split(/\s+as\s+/))
    .map(([there, here = there]) => ({ there, here }));

/**
 * Finds the file that defines what `file` exports as `name`. `undefined`: not found, so the import has to stay as it
 * is.
 */
function definitionOf(file, name) {
  const text = textOf(file);
  if (new RegExp(`^export (?:async )?(?:function\\*?|const|let|class) ${name}\\b`, 'm').test(text))
    return { file, name };
  for (const [, list, from] of text.matchAll(/^export (\*|\{[^}]*\}) from '(\.[^']*)';/gm)) {
    const next = path.resolve(path.dirname(file), from);
    const found = list === '*' ? { there: name } : namesIn(list.slice(1, -1)).find(({ here }) => here === name);
    const definition = found && definitionOf(next, found.there);
    if (definition !== undefined) return definition;
  }
  return undefined;
}

export function withDirectImports(text, importer) {
  return text.replace(/^import \{([^}]*)\} from '(\.[^']*\/index\.ts)';/gm, (whole, list, from) => {
    const index = path.resolve(path.dirname(importer), from);
    const imports = namesIn(list).map(({ there, here }) => ({ here, definition: definitionOf(index, there) }));
    if (imports.some(({ definition }) => definition === undefined)) return whole;
    return imports
      .map(
        ({ here, definition }) => `import { ${definition.name} as ${here} } from ${JSON.stringify(definition.file)};`,
      )
      .join(' ');
  });
}
