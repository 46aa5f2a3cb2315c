/** What one statement of SQL does, as far as its words tell. The server's response tells the rest. */
import type { Purpose } from '../../core/evidence/index.ts';
import { firstUnknownCall } from './calls.ts';
import type { Dialect } from './mask.ts';
import type { Token } from './tokens.ts';

/**
 * `write`: the response counts the rows that it changed. `definition`: it changes something whenever it succeeds.
 * `opaque`: it may do anything, as CALL. `session`: it changes only the connection.
 */
export type Role =
  | 'read'
  | 'write'
  | 'definition'
  | 'opaque'
  | 'session'
  | 'begin'
  | 'commit'
  | 'rollback'
  | 'savepoint'
  | 'release'
  | 'rollback-to';

export interface Statement {
  /** Its first word. */
  readonly command: string;
  /** The verbs behind a WITH. */
  readonly otherKinds?: readonly string[];
  readonly name: string;
  readonly role: Role;
  readonly purpose: Purpose;
  /** Its response may not show whether it changed something, as with a function that it calls. */
  readonly isUncertain?: boolean;
  /** It has FOR UPDATE, FOR SHARE or the like. */
  readonly locksRows?: boolean;
  /** It has SKIP LOCKED, as workers do that poll a table. */
  readonly isPoll?: boolean;
  /** MySQL may commit the open transaction before it. */
  readonly mayCommit?: boolean;
  readonly savepoint?: string | undefined;
}

export const unknownStatement: Statement = { command: 'EXECUTE', name: 'EXECUTE', role: 'opaque', purpose: 'work' };

/** Other words for the same, in the words that PostgreSQL uses in its response. */
const synonyms: Readonly<Record<string, string>> = { END: 'COMMIT', ABORT: 'ROLLBACK' };
const writes: readonly string[] = ['INSERT', 'UPDATE', 'DELETE', 'MERGE', 'REPLACE'];
const reads: readonly string[] = ['SELECT', 'VALUES', 'TABLE'];
const definitions: readonly string[] = ['CREATE', 'ALTER', 'DROP', 'RENAME', 'GRANT', 'REVOKE', 'COMMENT'];
const sessions = /^(?:SET|RESET|SHOW|USE|DESC|DESCRIBE|DISCARD|DEALLOCATE|PREPARE|(?:UN)?LISTEN|CLOSE)$/;
/** What may stand between a verb and its table. */
const modifiers =
  /^(?:INTO|FROM|ONLY|IGNORE|LOW_PRIORITY|HIGH_PRIORITY|DELAYED|QUICK|LATERAL|TABLES?|IF|NOT|EXISTS|\()$/;
const beforeObjectType = /^(?:OR|REPLACE|UNIQUE|TEMP|TEMPORARY|UNLOGGED|MATERIALIZED)$/;

export function statementOf(tokens: readonly Token[], dialect: Dialect): Statement {
  const first = tokens.findIndex(({ word }) => word !== '(');
  const word = /^[A-Z_]+/.exec(tokens[first]?.word ?? '')?.[0].slice(0, 32) ?? 'EMPTY';
  const second = tokens[first + 1]?.word;
  const command = word === 'START' ? 'BEGIN' : (synonyms[word] ?? word);
  const has = (wanted: string): boolean => tokens.some((token) => token.word === wanted);
  const plain = (role: Role, purpose: Purpose, at?: number): Statement => ({
    command,
    name: at === undefined ? command : named(command, tokens[tableAt(tokens, at)]?.name),
    role,
    purpose,
  });
  if (command === 'WITH' || writes.includes(command) || reads.includes(command))
    return queryOf(tokens, first, command, dialect);
  if (definitions.includes(command)) {
    const at = tokens.findIndex((token, place) => place > first && !beforeObjectType.test(token.word));
    const type = ['CREATE', 'ALTER', 'DROP'].includes(command) ? tokens[at]?.name?.toUpperCase() : undefined;
    const name = named(named(command, type), type === 'TABLE' ? tokens[tableAt(tokens, at)]?.name : undefined);
    return { ...plain('definition', 'setup'), name, isUncertain: has('IF'), mayCommit: true };
  }
  // Two-phase commits and XA end transactions that began on other connections.
  if (second === 'PREPARED' || (command === 'PREPARE' && second === 'TRANSACTION')) return plain('opaque', 'work');
  if (command === 'SET' && second === 'STATEMENT') return plain('opaque', 'work');
  if (sessions.test(command)) {
    const isUncertain = command === 'SET' && firstUnknownCall(tokens, dialect) !== undefined;
    if (command === 'SET' && second === 'PASSWORD') return { ...plain('definition', 'setup'), mayCommit: true };
    return { ...plain('session', 'setup'), isUncertain, mayCommit: has('AUTOCOMMIT') };
  }
  switch (command) {
    case 'BEGIN':
      return has('ATOMIC') || (word === 'START' && second !== 'TRANSACTION')
        ? plain('opaque', 'work')
        : { ...plain('begin', 'setup'), mayCommit: true };
    case 'COMMIT':
      return plain('commit', 'work');
    case 'ROLLBACK':
      return has('TO')
        ? { ...plain('rollback-to', 'work'), name: 'ROLLBACK TO', savepoint: tokens.at(-1)?.name }
        : plain('rollback', 'work');
    case 'SAVEPOINT':
    case 'RELEASE':
      return { ...plain(command === 'RELEASE' ? 'release' : 'savepoint', 'setup'), savepoint: tokens.at(-1)?.name };
    case 'LOCK':
    case 'UNLOCK':
      return { ...plain('session', 'work'), mayCommit: true };
    case 'TRUNCATE':
    case 'NOTIFY':
      return { ...plain('definition', 'work', first), mayCommit: true };
    case 'CALL':
      return plain('opaque', 'work', first);
    case 'LOAD':
      return has('INTO')
        ? plain(
            'write',
            'work',
            tokens.findIndex((token) => token.word === 'INTO'),
          )
        : plain('opaque', 'work');
    case 'COPY':
      if (second === '(') return { ...queryOf(tokens, first + 2, command, dialect), otherKinds: [] };
      return plain(has('FROM') ? 'write' : 'read', 'work', first);
    case 'FETCH':
    case 'MOVE':
      return plain('read', 'work');
    case 'DECLARE':
    case 'EXPLAIN': {
      const mayWrite = tokens.some((token) => writes.includes(token.word));
      return { ...plain('read', 'work'), isUncertain: mayWrite || firstUnknownCall(tokens, dialect) !== undefined };
    }
    default:
      return plain('opaque', 'work');
  }
}

const named = (verb: string, object: string | undefined): string => (object === undefined ? verb : `${verb} ${object}`);

/** The place of the table behind the word at `verb`, without its schema. */
function tableAt(tokens: readonly Token[], verb: number): number {
  let at = verb + 1;
  while (modifiers.test(tokens[at]?.word ?? '')) at += 1;
  while (tokens[at + 1]?.word === '.') at += 2;
  return at;
}

const partsMax = 8;
const lockingWords = [
  ['FOR', 'UPDATE'],
  ['FOR', 'SHARE'],
  ['KEY', 'UPDATE'],
  ['KEY', 'SHARE'],
  ['SHARE', 'MODE'],
] as const;

/** Only such a statement can be the victim of a deadlock. A read with SKIP LOCKED waits for no row. */
export const waitsForLocks = ({ role, otherKinds = [], locksRows, isPoll }: Statement): boolean =>
  role === 'write' || otherKinds.some((kind) => writes.includes(kind)) || (locksRows === true && isPoll !== true);

/** A statement that reads or writes rows, perhaps with a WITH before it, whose parts may write too. */
function queryOf(tokens: readonly Token[], first: number, command: string, dialect: Dialect): Statement {
  const wordAt = (at: number): string => tokens[at]?.word ?? '';
  const level = tokens[first]?.depth ?? 0;
  const isVerb = (word: string): boolean => writes.includes(word) || reads.includes(word);
  const found = tokens.findIndex(({ word, depth }, at) => at >= first && depth === level && isVerb(word));
  const main = found === -1 ? first : found;
  const tables = new Set<number>();
  const parts = new Set<string | undefined>();
  const writing: number[] = [];
  for (let at = first + 1; at < main; at += 1) {
    if (tokens[at]?.depth === level && ['WITH', 'RECURSIVE', ','].includes(wordAt(at - 1))) {
      tables.add(at);
      parts.add(tokens[at]?.name);
    } else if (writes.includes(wordAt(at)) && ['(', ')'].includes(wordAt(at - 1)) && wordAt(at + 1) !== '(')
      writing.push(at);
  }
  const hasWritingPart = writing.length > 0;
  const isWrite = writes.includes(wordAt(main));
  const changes = [...writing.slice(0, partsMax), ...(isWrite ? [main] : [])].map((at) => {
    const table = tableAt(tokens, at);
    tables.add(table);
    return { verb: wordAt(at), table: tokens[table]?.name };
  });
  const call = firstUnknownCall(tokens, dialect, tables);
  const source = sourceOf(tokens, parts);
  const follows = (one: string, next: string): boolean =>
    tokens.some(({ word }, at) => word === one && wordAt(at + 1) === next);
  const has = (wanted: string): boolean => tokens.some(({ word }) => word === wanted);
  const isUncertain = hasWritingPart || call !== undefined || (!isWrite && has('INTO'));
  const verb = isVerb(wordAt(main)) ? wordAt(main) : command;
  // Pools check their connections with a SELECT of no table.
  const isCheck = verb === 'SELECT' && !isUncertain && (!has('FROM') || follows('FROM', 'DUAL'));
  // An application sets its tenant so, with a connection that it has just taken from its pool.
  const setsSession = isCheck && follows('SET_CONFIG', '(');
  const isUpsert = follows('DO', 'UPDATE') || follows('DUPLICATE', 'KEY');
  const names = new Set(changes.map((change) => named(change.verb, change.table)));
  return {
    command,
    otherKinds: [...changes.map((change) => change.verb), verb, ...(isUpsert ? ['UPSERT'] : [])],
    name:
      names.size > 0 ? [...names].join(', ') : named(verb, source ?? call ?? (setsSession ? 'set_config' : undefined)),
    role: isWrite ? 'write' : 'read',
    purpose: isCheck && !setsSession ? 'idle' : 'work',
    isUncertain,
    locksRows: lockingWords.some(([one, next]) => follows(one, next)),
    isPoll: follows('SKIP', 'LOCKED'),
  };
}

/** The outermost table that a SELECT reads. The FROM in `extract(day FROM paid_at)` names none. */
function sourceOf(tokens: readonly Token[], parts: ReadonlySet<string | undefined>): string | undefined {
  const isSelecting: boolean[] = [];
  let best: Token | undefined;
  for (const [at, { word, depth }] of tokens.entries()) {
    if (word === '(') isSelecting[depth + 1] = false;
    else if (word === 'SELECT') isSelecting[depth] = true;
    else if (word === 'FROM' && isSelecting[depth] === true) {
      isSelecting[depth] = false;
      const table = tokens[tableAt(tokens, at)];
      if (table?.name === undefined || reads.includes(table.word) || table.word === 'WITH' || parts.has(table.name))
        continue;
      if (best === undefined || table.depth < best.depth) best = table;
    }
  }
  return best?.name;
}
