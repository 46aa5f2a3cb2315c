/**
 * Parses a user's YAML in time that grows with its length. The library's own checks don't: it compares each key with
 * all earlier ones, and searches the whole document for each alias inside an anchor.
 */
import { type Document, isAlias, isCollection, isNode, isPair, isScalar, LineCounter, parseDocument } from 'yaml';

const aliasesMax = 10_000;
/** With each alias in place of its anchor. A few lines of nested aliases can stand for billions. */
const valuesMax = 500_000;

/** Throws for a mistake, with its place. `merge`: whether `<<` merges mappings. */
export function parseYaml(text: string, { merge = false } = {}): Document {
  const lineCounter = new LineCounter();
  const document = parseDocument(text, {
    merge,
    lineCounter,
    uniqueKeys: false,
    prettyErrors: false,
    logLevel: 'error',
  });
  const refuse = (problem: string, offset = 0): never => {
    const { line, col } = lineCounter.linePos(offset);
    throw new Error(`${problem} at line ${line}, column ${col}`);
  };
  if (document.errors[0] !== undefined) refuse(document.errors[0].message, document.errors[0].pos[0]);
  const anchors = new Map<string, { values: number }>();
  let aliases = 0;
  const valuesIn = (node: unknown): number => {
    if (!isNode(node)) return 0;
    if (isAlias(node)) {
      if (++aliases > aliasesMax) refuse(`more than ${aliasesMax} aliases`, node.range?.[0]);
      return anchors.get(node.source)?.values ?? refuse(`no anchor &${node.source} before its alias`, node.range?.[0]);
    }
    // An alias inside its own anchor never ends.
    const size = { values: Number.POSITIVE_INFINITY };
    if (node.anchor !== undefined) anchors.set(node.anchor, size);
    const keys = new Set<unknown>();
    let values = 1;
    for (const item of isCollection(node) ? node.items : []) {
      if (isPair(item) && isScalar(item.key)) {
        if (keys.has(item.key.value)) refuse('Map keys must be unique', item.key.range?.[0]);
        keys.add(item.key.value);
      }
      values += isPair(item) ? valuesIn(item.key) + valuesIn(item.value) : valuesIn(item);
    }
    if (values > valuesMax) refuse(`aliases expand to more than ${valuesMax} values`, node.range?.[0]);
    size.values = values;
    return values;
  };
  valuesIn(document.contents);
  return document;
}

/** Of a document from `parseYaml`, which has counted its aliases. */
export const plainDataOf = (document: Document): unknown => document.toJS({ maxAliasCount: -1 });
