/**
 * The reverse import graph of JavaScript, TypeScript and Python, from the text of the sources. It sees an import in a
 * `catch` block too, which no run without faults would load. It doesn't see one whose name is computed.
 */
import path from 'node:path';

const scriptExtension = /\.(?:[cm]?[jt]sx?|vue|svelte|astro|py)$/;

const importOfScript = /\b(?:from|import|require)[\s(]*['"`]([^'"`\n]+)['"`]/g;
const importOfPython = /^[ \t]*(?:from[ \t]+([\w.]+)[ \t]+)?import[ \t]+(\([^)]*\)|.*)/gm;

/** Without the extension, since `./keys.js` may mean `keys.ts`. */
const moduleOf = (file: string): string => file.replace(scriptExtension, '').replace(/\/(?:index|__init__)?$/, '');

/** As paths: `from ..shop import keys` gives `./../shop/` and `./../shop/keys`. */
function pythonImportsIn(text: string): readonly string[] {
  const asPath = (name: string): string =>
    name.replace(/^\.+|\./g, (dots, at) => (at === 0 ? `./${'../'.repeat(dots.length - 1)}` : '/'));
  return [...text.replace(/#.*|\\\r?\n/g, '').matchAll(importOfPython)].flatMap(([, from, list = '']) => {
    const names = list.split(',').flatMap((one) => /[\w.]+/.exec(one) ?? []);
    return from === undefined ? names.map(asPath) : ['', ...names].map((name) => `${asPath(from)}/${name}`);
  });
}

/** By file: those that import it. `files`: absolute paths. */
export function importersAmong(
  files: readonly string[],
  read: (file: string) => string,
): ReadonlyMap<string, readonly string[]> {
  const byName = Map.groupBy(files, (file) => path.basename(moduleOf(file)));
  function resolve(specifier: string, importer: string): readonly string[] {
    // The root of an alias such as `@/lib/keys`, or of Python's search path, is unknown. So any folder may be it.
    const end = moduleOf(
      specifier.startsWith('.')
        ? path.resolve(importer, '..', specifier)
        : `/${specifier.replace(/^[@~#$](?:[\w-]*\/)?/, '')}`,
    );
    return (byName.get(path.basename(end)) ?? []).filter(
      (file) => moduleOf(file).endsWith(end) && file.endsWith('.py') === importer.endsWith('.py'),
    );
  }
  const importers = new Map<string, string[]>(files.map((file) => [file, []]));
  for (const importer of files.filter((file) => scriptExtension.test(file))) {
    const text = read(importer);
    const specifiers = importer.endsWith('.py')
      ? pythonImportsIn(text)
      : [...text.matchAll(importOfScript)].map(([, specifier = '']) => specifier);
    for (const file of new Set(specifiers.flatMap((one) => resolve(one, importer))))
      importers.get(file)?.push(importer);
  }
  return importers;
}
