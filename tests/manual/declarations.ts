/** Reads signatures, members and doc comments from the package's declarations. */
import path from 'node:path';
import ts from 'typescript';
import { type SettingKey, settings } from '../../harness/config/index.ts';
import { code, prose } from './markdown.ts';
import { programWith, root } from './program.ts';

export const program = programWith();
export const checker = program.getTypeChecker();
const printer = ts.createPrinter({ removeComments: true });
/** An inferred type above this length is a dump of data, such as that of a schema. */
const longestType = 240;

export const resolved = (symbol: ts.Symbol): ts.Symbol =>
  symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
const isOurs = (symbol: ts.Symbol): boolean => !/^$|node_modules/.test(fileOf(symbol));
export const fileOf = ({ declarations }: ts.Symbol): string =>
  path.relative(root, declarations?.[0]?.getSourceFile().fileName ?? root);
const tidy = (text: string): string =>
  text
    .replaceAll(/\breadonly |^export |;$/g, '')
    .replaceAll(/\s+/g, ' ')
    .replaceAll('; }', ' }')
    .replaceAll(/(?<=\[) | (?=\])/g, '')
    .replaceAll('"', "'");
const textOf = (node: ts.Node): string => tidy(printer.printNode(ts.EmitHint.Unspecified, node, node.getSourceFile()));

export function commentOf(symbol: ts.Symbol): string {
  if (fileOf(symbol) === 'harness/config/settings.ts' && Object.hasOwn(settings, symbol.name))
    return `${prose(settings[symbol.name as SettingKey].description)}.`;
  return prose(ts.displayPartsToString(symbol.getDocumentationComment(checker)));
}

/** As it was written, because the compiler would expand the names of types. */
function typeOf(symbol: ts.Symbol): string {
  const written = (symbol.declarations?.[0] as ts.PropertySignature | undefined)?.type;
  if (written !== undefined) return textOf(written);
  const inferred = checker.typeToString(checker.getTypeOfSymbol(symbol), undefined, ts.TypeFormatFlags.NoTruncation);
  const text = tidy(inferred).replace(/ \| undefined$/, '');
  return text.length > longestType
    ? text.replace(/^(\w*).*?(\[\])?$/, (_, name, list) => name || (list ? 'string[]' : '{ … }'))
    : text;
}

const genericsOf = ({ typeParameters }: Pick<ts.SignatureDeclaration, 'typeParameters'>): string =>
  typeParameters === undefined ? '' : `<${typeParameters.map(textOf).join(', ')}>`;

function callOf(name: string, node: ts.SignatureDeclaration, width = Infinity): string {
  const parameters = node.parameters.map((one) => {
    const type = one.type ? textOf(one.type) : checker.typeToString(checker.getTypeAtLocation(one));
    const label = ts.isIdentifier(one.name)
      ? one.name.text
      : (/[A-Z][a-z]+$/.exec(type)?.[0].toLowerCase() ?? 'options');
    return `${one.dotDotDotToken ? '...' : ''}${label}${one.questionToken || one.initializer ? '?' : ''}: ${type}`;
  });
  const around = (list: string): string =>
    `${name}${genericsOf(node)}(${list})${node.type ? `: ${textOf(node.type)}` : ''}`;
  const line = around(parameters.join(', '));
  return line.length <= width ? line : around(`\n  ${parameters.join(',\n  ')},\n`);
}

/** Without the implementation of overloads. */
function callsOf({ declarations = [] }: ts.Symbol): readonly ts.SignatureDeclaration[] {
  const calls = declarations.filter(ts.isFunctionLike).filter((node) => !ts.isAccessor(node));
  return calls.filter((node) => calls.length === 1 || (node as ts.FunctionDeclaration).body === undefined);
}

export function membersOf(symbol: ts.Symbol): readonly ts.Symbol[] {
  if (!(symbol.flags & ts.SymbolFlags.Type)) return [];
  const type = checker.getDeclaredTypeOfSymbol(symbol);
  // Required members come first. The compiler's own order changes with unrelated code.
  const rank = (one: ts.Symbol): string =>
    [
      one.flags & ts.SymbolFlags.Optional,
      fileOf(one) !== fileOf(symbol),
      !fileOf(one).endsWith('definition.ts'),
      fileOf(one),
      one.declarations?.[0]?.pos,
    ].join(' ');
  return (type.isUnion() ? [] : type.getProperties())
    .filter((one) => isOurs(one) && !/^(?:#|__)/.test(one.name))
    .sort((a, b) => rank(a).localeCompare(rank(b), 'en', { numeric: true }));
}

export function memberLine(member: ts.Symbol): string {
  const name = member.name + (member.flags & ts.SymbolFlags.Optional ? '?' : '');
  const calls = callsOf(member).map((node) => code(callOf(name, node)));
  const lines = [...(calls.length > 0 ? calls : [code(`${name}: ${typeOf(member)}`)]), commentOf(member)];
  return `- ${lines.filter(Boolean).join('<br>').replaceAll(/\s+/g, ' ')}`;
}

export function signatureOf(name: string, symbol: ts.Symbol): string {
  const node = symbol.declarations?.[0] as ts.Declaration;
  if (ts.isTypeAliasDeclaration(node)) {
    // `typeof` names a value that readers can't see.
    if (!/\btypeof [a-z]/.test(textOf(node))) return textOf(node);
    const type = checker.getDeclaredTypeOfSymbol(symbol);
    if (!type.isUnion()) return `type ${name}`;
    const choices = tidy(
      type.types
        .map((one) => checker.typeToString(one))
        .sort()
        .join(' | '),
    );
    return `type ${name} = ${choices}`.replaceAll(/(.{80,}?) \|/g, '$1\n  |');
  }
  if (ts.isInterfaceDeclaration(node)) return `interface ${name}${genericsOf(node)}`;
  if (ts.isVariableDeclaration(node)) return `const ${name}: ${typeOf(symbol)}`;
  const calls = ts.isClassDeclaration(node) ? node.members.filter(ts.isConstructorDeclaration) : callsOf(symbol);
  return calls
    .map((call) => callOf(`${ts.isClassDeclaration(node) ? 'new' : 'function'} ${name}`, call, 100))
    .join('\n');
}

/** The types of ours that the signature and the members name. */
export function mentionedBy(symbol: ts.Symbol): readonly ts.Symbol[] {
  const found = new Set<ts.Symbol>();
  const visit = (node: ts.Node): void => {
    const named = ts.isTypeReferenceNode(node) ? checker.getSymbolAtLocation(node.typeName) : undefined;
    if (named !== undefined && !(named.flags & ts.SymbolFlags.TypeParameter)) found.add(resolved(named));
    if (!ts.isBlock(node) && !ts.isExpression(node) && !ts.isClassDeclaration(node)) node.forEachChild(visit);
  };
  for (const one of [symbol, ...membersOf(symbol)]) one.declarations?.forEach(visit);
  return [...found].filter((one) => one !== symbol && isOurs(one));
}
