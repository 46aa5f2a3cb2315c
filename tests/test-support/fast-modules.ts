/** Two rewrites of our modules under Vitest. They keep the meaning, and move no line, so the source maps still hold. */
import type { Plugin } from 'vitest/config';

/**
 * Reads each imported name once. Vitest would call a getter at every use, and one more for each `index.ts` on the way.
 * That is the same as long as no module exports a `let`, and imports have no cycles.
 */
function withConstantImports(code: string): string {
  const rewrite = (_: string, names: string, from: string, at: number): string =>
    `import * as module$${at} from ${from}; const ${names.replaceAll(' as ', ': ')} = module$${at};`;
  return code.replace(/^import (\{[^}\n]*\}) from ("\.[^"]*\.ts");$/gm, rewrite);
}

/**
 * On Node.js 20, `{ ...one, more }` takes nine times as long as `{ ...null, ...one, more }`, because V8 clones the
 * first object, and is slow to add properties to a clone. Only the compiler indents with tabs, so no string matches.
 */
const withoutClones = (code: string): string => code.replace(/\{(?=\n\t+\.\.\.)/g, '{ ...null,');

export const fastModules: Plugin = {
  name: 'fast-modules',
  // The patterns are those of the compiler's output.
  enforce: 'post',
  transform: (code, file) =>
    file.endsWith('.ts') ? { code: withoutClones(withConstantImports(code)), map: null } : undefined,
};
