/** A compiler program that sees the package as a user does, by the names of its entry points. */
import path from 'node:path';
import ts from 'typescript';
import manifest from '../../package.json' with { type: 'json' };

export const root = path.resolve(import.meta.dirname, '../..');

/** `seamproof/target` → its source file. The sources need no build, and are checked only as far as they are used. */
export const entryPoints: ReadonlyMap<string, string> = new Map(
  Object.entries(manifest.exports).map(([name, { types }]) => [
    path.posix.join(manifest.name, name),
    path.join(root, types.replace('dist/', '').replace('.d.ts', '.ts')),
  ]),
);

/** `files` exist only in memory. */
export function programWith(files: ReadonlyMap<string, string> = new Map()): ts.Program {
  const options: ts.CompilerOptions = {
    strict: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    target: ts.ScriptTarget.ES2025,
    module: ts.ModuleKind.NodeNext,
    lib: ['lib.es2025.d.ts'],
    types: ['node'],
    paths: Object.fromEntries([...entryPoints].map(([name, file]) => [name, [file]])),
  };
  const host = Object.assign(ts.createCompilerHost(options), {
    getCurrentDirectory: () => root,
    directoryExists: undefined,
    fileExists: (file: string) => files.has(file) || ts.sys.fileExists(file),
    readFile: (file: string) => files.get(file) ?? ts.sys.readFile(file),
  });
  return ts.createProgram([...entryPoints.values(), ...files.keys()], options, host);
}
