/** Type-checks the `ts` blocks of pages. CONTRIBUTING.md says how a block may leave things out. */
import path from 'node:path';
import ts from 'typescript';
import * as exported from '../../harness/api/exports/index.ts';
import { blocksIn, type CodeBlock } from './markdown.ts';
import { programWith, root } from './program.ts';

const implicit: Readonly<Record<string, string>> = {
  ...Object.fromEntries(Object.keys(exported).map((name) => [name, `import { ${name} } from 'seamproof';`])),
  assert: "import assert from 'node:assert';",
  expect: "import { expect } from 'vitest';",
  test: "declare const test: import('seamproof/vitest').SeamproofTest<unknown>;",
  system: "declare const system: import('seamproof').SystemUnderTest;",
  t: "declare const t: import('seamproof').RunContext & import('seamproof').CheckContext;",
};

const propertiesOfTarget = `
  declare function partOfTarget<Session = import('seamproof').ClientPlace>(
    part: Partial<import('seamproof').TargetDefinition<Session>>): void;
  partOfTarget({ $BLOCK });`;

const anyTarget = `
  export default {} as import('seamproof').TargetDefinition;
  export declare const checkout: import('seamproof').Journey;`;

/** What a block needs before and after it to be a module. */
function surroundingsOf({ text, context }: CodeBlock): readonly string[] {
  const isProperties = /^(?:\s*\/\/.*\n)*\s*(?:\w+:|\.\.\.)/.test(text);
  const frame = context.includes('$BLOCK') ? context : `${context}\n${isProperties ? propertiesOfTarget : '$BLOCK'}`;
  const isDeclared = (name: string): boolean =>
    new RegExp(`\\b(?:import [\\w\\s,{]*|(?:const|let|using|function) )\\b${name}\\b`).test(context + text);
  const missing = /from 'seamproof/.test(text) ? [] : Object.entries(implicit).filter(([name]) => !isDeclared(name));
  return [...missing.map(([, line]) => line), frame].join('\n').split('$BLOCK');
}

/** `pages`: their texts by name. Each error begins with its page and line. */
export function typeErrorsIn(pages: ReadonlyMap<string, string>): readonly string[] {
  const files = new Map<string, string>();
  const modules = [...pages].flatMap(([page, text]) => {
    files.set(path.join(root, page, 'target.ts'), anyTarget);
    const blocks = blocksIn(text).filter(({ language }) => ['ts', 'typescript'].includes(language));
    return blocks.map((block) => {
      const [before = '', after = ''] = surroundingsOf(block);
      const file = path.join(root, page, `${block.line}.ts`);
      files.set(file, before + block.text + after);
      if (block.file !== undefined) files.set(path.join(root, page, block.file), before + block.text + after);
      return { page, block, file, offset: before.length };
    });
  });
  const program = programWith(files);
  return modules.flatMap(({ page, block, file, offset }) => {
    const source = program.getSourceFile(file);
    return [...program.getSyntacticDiagnostics(source), ...program.getSemanticDiagnostics(source)].map(
      ({ start = 0, messageText }) => {
        const line = block.line + block.text.slice(0, Math.max(0, start - offset)).split('\n').length - 1;
        return `${page}:${line}: ${ts.flattenDiagnosticMessageText(messageText, ' ')}`;
      },
    );
  });
}
