/**
 * The honest serialization failure (40001) and deadlock (40P01). The server is made to fail the statement, so it aborts
 * the transaction as after a real conflict, and the caller gets that error under the conflict's code.
 */
import type { Rewriting } from '../../messages/index.ts';
import { type Statement, waitsForLocks } from '../../sql/index.ts';
import { headerBytes } from './scanner.ts';

export interface Conflictable {
  /** What the request executes, in order. Each has a command tag in the response, up to the first error. */
  readonly statements: readonly Statement[];
  /** The proxy has sent a ROLLBACK behind it, whose response counts as a part of its own. */
  isRolledBack: boolean;
}

/** No portal and no statement has the name in `missing`. It shows in the server's log. */
const conflicts = {
  fail: {
    code: '40001',
    text: 'could not serialize access due to concurrent update',
    missing: 'serialization failure injected by seamproof',
    placeIn: placeOfConflict,
  },
  deadlock: {
    code: '40P01',
    text: 'deadlock detected',
    missing: 'deadlock injected by seamproof',
    placeIn: placeOfDeadlock,
  },
} as const;

function message(type: string, body: string): Buffer {
  const bytes = Buffer.from(`${type}....${body}`, 'latin1');
  bytes.writeUInt32BE(bytes.length - 1, 1);
  return bytes;
}

/** Which statement fails; -1 if none can. A simple query is replaced as a whole, so its failure must undo all of it. */
export function placeOfConflict(statements: readonly Statement[], isSimple: boolean): number {
  const commit = statements.findIndex(({ role }) => role === 'commit');
  if (isSimple && commit !== -1) return commit;
  const first = statements.findIndex(
    ({ role, purpose }) => purpose === 'work' && ['read', 'write', 'opaque', 'commit'].includes(role),
  );
  return isSimple && first > 0 ? -1 : first;
}

/** The same for a deadlock. Behind a COMMIT, the request would have had an effect although it failed. */
export function placeOfDeadlock(statements: readonly Statement[], isSimple: boolean): number {
  const first = statements.findIndex((one) => one.role === 'commit' || waitsForLocks(one));
  return statements[first]?.role === 'commit' || (isSimple && first > 0) ? -1 : first;
}

export function failWithConflict(
  awaited: Conflictable,
  request: Buffer,
  kind: keyof typeof conflicts,
): Rewriting | undefined {
  const { code, text, missing, placeIn } = conflicts[kind];
  const conflict = message('E', `SERROR\0VERROR\0C${code}\0M${text}\0\0`);
  const sent = messagesIn(request);
  const isSimple = typeOf(sent[0]) === 'Q';
  const place = placeIn(awaited.statements, isSimple);
  const replaced = isSimple ? sent[0] : sent.filter((one) => typeOf(one) === 'E')[place];
  if (replaced === undefined) return undefined;
  // Parse and Bind still arrive, because the caller counts on the statements that it has prepared.
  const failing = isSimple ? message('Q', `EXECUTE "${missing}"\0`) : message('E', `${missing}\0\0\0\0\0`);
  // A COMMIT that fails also ends its transaction.
  awaited.isRolledBack = awaited.statements[place]?.role === 'commit';
  const rollback = awaited.isRolledBack ? [message('Q', 'ROLLBACK\0')] : [];
  return {
    request: Buffer.concat([...sent.map((one) => (one === replaced ? failing : one)), ...rollback]),
    response: (bytes, answer) => {
      const all = messagesIn(bytes);
      const at = all.findIndex((one) => typeOf(one) === 'E');
      const error = all[at];
      if (error === undefined) return { bytes, answer };
      // The request may have failed earlier by itself. Notifications and changed settings pass.
      const isInjected = error.includes(missing);
      const behind = all.slice(at + 1, -1).filter((one) => 'AS'.includes(typeOf(one)));
      return {
        bytes: Buffer.concat([...all.slice(0, at), isInjected ? conflict : error, ...behind, ...all.slice(-1)]),
        answer: isInjected ? { ...answer, problem: code, effect: 'none' } : answer,
      };
    },
  };
}

const typeOf = (bytes: Buffer | undefined): string => String.fromCharCode(bytes?.[0] ?? 0);

function messagesIn(bytes: Buffer): readonly Buffer[] {
  const messages: Buffer[] = [];
  for (let at = 0, end = 0; at + headerBytes <= bytes.length; at = end) {
    end = at + 1 + bytes.readUInt32BE(at + 1);
    messages.push(bytes.subarray(at, end));
  }
  return messages;
}
