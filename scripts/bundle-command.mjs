/**
 * Bundles the command, the package's exports and the worker threads, because Node.js needs most of a second to load a
 * thousand small files. They are bundled together. So an error that a user's target throws has the same class as in the
 * command.
 */
import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { build } from 'esbuild';
import { withDirectImports } from './direct-imports.mjs';
import { shippedZod } from './shipped-zod.mjs';

const isEntry = (file) =>
  /^harness[/]cli[/]main\.ts$|^harness[/]api[/]exports[/]\w+\.ts$|(?:^|[-/])worker\.ts$/.test(file);
const chunks = 'chunks';
/** A run that goes on during a build still loads its own files. */
const keepMs = 24 * 3_600_000;
/**
 * Its function describes all commands and names. The bundle contains the result instead, so that `--help` needn't load
 * them.
 */
const known = 'harness/cli/known.ts';

/**
 * Code looks for workers and other files beside its own. In the bundle, `import.meta.url` is still the URL that the
 * compiled file would have.
 */
function inOwnPlace(text, file, root) {
  if (/import\.meta(?!\.url\b)/.test(text)) throw new Error(`${file}: only import.meta.url works in the bundle`);
  const compiled = path.relative(root, file).split(path.sep).join('/').replace(/\.ts$/, '.js');
  return text.replaceAll(
    'import.meta.url',
    `import.meta.url.replace(/^(.*\\/dist\\/).*$/, ${JSON.stringify(`$1${compiled}`)})`,
  );
}

/** `unmoved`: a source file whose place in `dist/` the bundle takes, so that its `import.meta` is right already. */
const sources = (root, unmoved) => ({
  name: 'sources',
  setup(builder) {
    // `harness check` needs one small function of it, and loading the whole package takes a fifth of a short check.
    builder.onResolve({ filter: /^@exodus\/bytes\// }, ({ path: name }) => ({
      path: fileURLToPath(import.meta.resolve(name)),
      sideEffects: false,
    }));
    builder.onLoad({ filter: /\.ts$/ }, ({ path: file }) => {
      const text = withDirectImports(readFileSync(file, 'utf8'), file);
      return { contents: file === unmoved ? text : inOwnPlace(text, file, root), loader: 'ts' };
    });
  },
});

/** Node.js parses JSON faster than the same value as code, and `--version` doesn't need it at all. */
const knownModule = (value) =>
  `let known;\nexport const loadKnown = async () => (known ??= JSON.parse(${JSON.stringify(JSON.stringify(value))}));`;

const knownValue = (root, value) => ({
  name: 'known-value',
  setup(builder) {
    builder.onLoad({ filter: /[\\/]known\.ts$/ }, ({ path: file }) =>
      path.relative(root, file) === path.normalize(known) ? { contents: knownModule(value), loader: 'js' } : undefined,
    );
  },
});

const options = (root) => ({
  absWorkingDir: root,
  bundle: true,
  platform: 'node',
  format: 'esm',
  target: 'node26',
  packages: 'external',
  alias: { zod: shippedZod },
  legalComments: 'none',
  logLevel: 'warning',
});

function entryPoints(root) {
  const files = ['checkers', 'harness'].flatMap((folder) =>
    readdirSync(path.join(root, folder), { recursive: true }).map((file) =>
      path.posix.join(folder, file.split(path.sep).join('/')),
    ),
  );
  return files.filter(isEntry);
}

async function valueOfKnown(root) {
  const file = path.join(root, `dist/known-${process.pid}.mjs`);
  try {
    await build({ ...options(root), entryPoints: [known], outfile: file, plugins: [sources(root)] });
    const { loadKnown } = await import(pathToFileURL(file).href);
    const value = await loadKnown();
    if (!isDeepStrictEqual(JSON.parse(JSON.stringify(value)), value))
      throw new Error(`${known} returns more than plain JSON`);
    return value;
  } finally {
    rmSync(file, { force: true });
  }
}

/** These answer within a few hundredths of a second, which a single package would double. */
const quick = [
  'harness/cli/command-line.ts',
  'harness/cli/help.ts',
  'harness/cli/completion.ts',
  'harness/cli/commands/check.ts',
];

/** Throws an error if a quick part of the command has to load a package first. */
function refusePackages({ outputs }) {
  for (const entry of quick) {
    const files = new Set(Object.keys(outputs).filter((file) => outputs[file].entryPoint === entry));
    if (files.size === 0) throw new Error(`${entry} is in no file of its own, so nothing shows what it loads`);
    for (const file of files) {
      for (const { path: imported, kind, external } of outputs[file].imports) {
        if (kind !== 'import-statement' || imported.startsWith('node:')) continue;
        if (external)
          throw new Error(
            `${entry} loads the package ${imported} at once; import it where it is needed: await import('${imported}')`,
          );
        files.add(imported);
      }
    }
  }
}

/**
 * Bundles one module with all that it imports. It finds workers and other files in `dist/`, as the command does.
 *
 * @param {string} root
 * @param {string} entry such as `bench/proxy.ts`
 * @returns {Promise<string>} the file that it wrote, such as `dist/bench/proxy.js`
 */
export async function bundleModule(root, entry) {
  const outfile = `dist/${entry.replace(/\.ts$/, '.js')}`;
  const plugins = [sources(root, path.join(root, entry))];
  await build({ ...options(root), entryPoints: [entry], outfile, minifySyntax: true, plugins });
  return outfile;
}

/** Resolves with the files that it wrote. */
export async function bundleCommand(root) {
  const outdir = path.join(root, 'dist');
  const knownPlugin = knownValue(root, await valueOfKnown(root));
  const { metafile } = await build({
    ...options(root),
    entryPoints: entryPoints(root),
    outbase: root,
    outdir,
    chunkNames: `${chunks}/[name]-[hash]`,
    splitting: true,
    // It puts the values of constants in their places. The bundle declares all with `var`, so Node.js would look each
    // up whenever it is used.
    minifySyntax: true,
    metafile: true,
    plugins: [knownPlugin, sources(root)],
  });
  refusePackages(metafile);
  const written = new Set(Object.keys(metafile.outputs).map((file) => path.basename(file)));
  for (const name of readdirSync(path.join(outdir, chunks))) {
    const file = path.join(outdir, chunks, name);
    if (!written.has(name) && statSync(file).mtimeMs < Date.now() - keepMs) rmSync(file);
  }
  return Object.keys(metafile.outputs);
}
