/** The page on the package's exports, from their declarations and doc comments. */
import ts from 'typescript';
import {
  checker,
  commentOf,
  fileOf,
  memberLine,
  membersOf,
  mentionedBy,
  program,
  resolved,
  signatureOf,
} from './declarations.ts';
import { code, codes, paragraphs, prose, table } from './markdown.ts';
import { entryPoints } from './program.ts';

/** A type that shares more members with an earlier one only names them. */
const mostRepeated = 15;

/** Users only pass these on, so their members are no API. */
const opaque = ['Workload', 'Nemesis', 'Naming', 'ComposeProject', 'Services', 'Exploration', 'CheckOptions'];

interface Chapter {
  readonly title: string;
  readonly introduction: string;
  readonly entries: readonly { readonly name: string; readonly symbol: ts.Symbol }[];
}

function chapterOf([title, file]: readonly [string, string]): Chapter {
  const source = program.getSourceFile(file) as ts.SourceFile;
  const [, comment = ''] = /^\/\*\*(.*?)\*\//s.exec(source.text) ?? [];
  const purpose = comment
    .replaceAll(/\s*\n \*/g, '')
    .replace(/^.*?: | Released names must not change\./g, '')
    .trim();
  const rank = (symbol: ts.Symbol): number => (symbol.flags & ts.SymbolFlags.Value ? 0 : 1);
  const entries = checker
    .getExportsOfModule(checker.getSymbolAtLocation(source) as ts.Symbol)
    .map((one) => ({ name: one.name, symbol: resolved(one) }))
    .sort((a, b) => rank(a.symbol) - rank(b.symbol) || a.name.localeCompare(b.name, 'en'));
  return { title, introduction: prose(purpose.replace(/^./, (first) => first.toUpperCase())), entries };
}

const chapters = [...entryPoints].map(chapterOf);

/** Each with its file. */
export function exportsWithoutComment(): readonly string[] {
  return [...new Set(chapters.flatMap(({ entries }) => entries.map(({ symbol }) => symbol)))]
    .filter((symbol) => commentOf(symbol) === '')
    .map((symbol) => `${symbol.name} ${fileOf(symbol)}`);
}

function supportingTypes(): Chapter {
  const exported = chapters.flatMap(({ entries }) => entries.map(({ symbol }) => symbol));
  const named = exported.flatMap(mentionedBy).filter(({ name }) => !opaque.includes(name));
  // One step further, only what a caller fills in.
  const options = named.flatMap(mentionedBy).filter(({ name }) => name.endsWith('Options'));
  const entries = [...new Set([...named, ...options])]
    .filter((symbol) => ![...opaque, ...exported.map(({ name }) => name)].includes(symbol.name))
    .map((symbol) => ({ name: symbol.name, symbol }))
    .sort((a, b) => a.name.localeCompare(b.name, 'en'));
  return {
    title: 'Supporting types',
    introduction: "The exports name these types, but you can't import them.",
    entries,
  };
}

export function apiPage(): string {
  const headings: string[] = [];
  /** Code hosts number the anchors of equal headings. */
  const nextAnchor = (heading: string): string => {
    const slug = heading.toLowerCase().replace('/', '').replace(' ', '-');
    const earlier = headings.filter((one) => one === slug).length;
    headings.push(slug);
    return earlier === 0 ? `#${slug}` : `#${slug}-${earlier}`;
  };
  const links = new Map<ts.Symbol, string>();
  const placed = [...chapters, supportingTypes()].map((chapter) => {
    const anchor = nextAnchor(chapter.title);
    // An export of several entry points is described under the first.
    const own = chapter.entries.filter(({ symbol }) => !links.has(symbol));
    for (const { name, symbol } of own) links.set(symbol, `[${code(name)}](${nextAnchor(name)})`);
    return { ...chapter, anchor, own };
  });
  const described = [...links.keys()].filter(({ name }) => name === 'UserConfig');
  const memberList = (symbol: ts.Symbol): string => {
    const members = membersOf(symbol);
    const sharedWith = (other: ts.Symbol): readonly ts.Symbol[] => {
      const declarations = checker
        .getDeclaredTypeOfSymbol(other)
        .getProperties()
        .map((one) => one.declarations?.[0]);
      return members.filter((one) => declarations.includes(one.declarations?.[0]));
    };
    const first = described.find((other) => sharedWith(other).length > mostRepeated) ?? symbol;
    if (members.length > mostRepeated) described.push(symbol);
    const shared = first === symbol ? [] : sharedWith(first);
    const rest = shared.length === 0 ? [] : [`- As in ${links.get(first)}: ${codes(shared.map(({ name }) => name))}`];
    return [...members.filter((one) => !shared.includes(one)).map(memberLine), ...rest].join('\n');
  };
  const section = ({ name, symbol }: Chapter['entries'][number]): string => {
    const mentioned = mentionedBy(symbol).flatMap((one) => links.get(one) ?? []);
    return paragraphs(
      `### ${name}`,
      `\`\`\`ts\n${signatureOf(name, symbol)}\n\`\`\``,
      commentOf(symbol),
      memberList(symbol),
      mentioned.length > 0 && `Types: ${mentioned.join(', ')}`,
    );
  };
  return paragraphs(
    '# API',
    'The package consists of ES modules, and brings its types. The signatures here leave out `readonly`.',
    table(
      ['import from', 'purpose'],
      placed
        .slice(0, -1)
        .map(({ title, anchor, introduction }) => [`[${code(title)}](${anchor})`, introduction.replace(/\. .*/, '.')]),
    ),
    ...placed.flatMap(({ title, introduction, entries, own }) => [
      `## ${title}`,
      introduction,
      entries.map(({ symbol }) => links.get(symbol)).join(' · '),
      ...own.map(section),
    ]),
  );
}
