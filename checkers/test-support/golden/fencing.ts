/** Variants of the golden leader change, in which every replica refuses a held write of the deposed leader. */
import type { SignalSample } from '../../../core/evidence/index.ts';
import type { Clause } from '../../fencing/clauses.ts';
import { type CallSketch, finalReadsFrom, logOf } from '../evidence.ts';
import { cell, changeCalls, evidenceFrom, golden, isStale, key, times, toEveryReplica } from '../leader-change.ts';
import type { Golden } from './golden.ts';

const elected = (node: string, token: number, scope = 'orders') =>
  logOf(node, 'leader.elected', { scope, token, holder: node }, 3);
const raised = (from: number, to: number) =>
  logOf('replica-1', 'fence.raised', { replica: 'replica-1', scope: 'orders', from, to });
const withLogs = (...logs: typeof golden.logs) => evidenceFrom({ logs: [...golden.logs, ...logs] });
const withCalls = (calls: readonly CallSketch[], cells = golden.cells) =>
  evidenceFrom({ calls: [...golden.calls, ...calls], cells });

const acceptedStale = (...replicas: readonly string[]) =>
  evidenceFrom({
    calls: changeCalls(
      golden.calls,
      (call) => isStale(call) && replicas.includes(call.to),
      ({ problem: _, ...call }) => ({ ...call, status: 200 }),
    ),
  });
/** Writes with the old token, forwarded at the very moment when the fence was acknowledged. */
const overtaken = toEveryReplica({
  kind: 'replica-write',
  from: 'order-1',
  token: 5,
  key,
  digest: 'overtaken',
  at: times.fenced,
  answeredAt: 1500,
  status: 200,
});

/**
 * The final reads with another cell at the first or the last replica. The other replicas hold the successor's write.
 */
const firstCell = (version: Parameters<typeof cell>[1], value: unknown) => [
  cell('replica-1', version, value),
  ...golden.cells.slice(1),
];
const lastCell = (version: Parameters<typeof cell>[1], value: unknown) => [
  ...golden.cells.slice(0, 2),
  cell('replica-3', version, value),
];

/** A write to another key, acknowledged by all replicas at the moment when the final reads begin. */
const atTheReads = toEveryReplica({
  kind: 'replica-write',
  from: 'order-2',
  token: 6,
  key: 'order/b',
  digest: 'late',
  at: finalReadsFrom - 1,
  answeredAt: finalReadsFrom,
  status: 200,
});
const seenByOne = [
  ...golden.cells,
  { replica: 'replica-1', key: 'order/b', version: [6, 1, 'order-2'] as const, value: 'late' },
  ...['replica-2', 'replica-3'].map((replica) => ({ replica, key: 'order/b', version: null, value: null })),
];

/**
 * A second key, which the successor never wrote. Every replica refused a stale write to it, but one replica holds that
 * write anyway.
 */
const otherKey = 'order/b';
const staleElsewhere = changeCalls(golden.calls.filter(isStale), isStale, (call) => ({ ...call, key: otherKey }));
const heldElsewhere = [
  ...golden.cells,
  { replica: 'replica-1', key: otherKey, version: [5, 9, 'order-1'] as const, value: 'stale' },
  ...['replica-2', 'replica-3'].map((replica) => ({ replica, key: otherKey, version: null, value: null })),
];

const claim = (node: string, token: number, askedAt: number, answeredAt: number): SignalSample => ({
  time: askedAt,
  answeredAt,
  node,
  name: 'leading_token',
  labels: { scope: 'orders' },
  value: token,
});

export const fencingGolden: Golden<Clause> = {
  clauses: {
    'token-unique': {
      broken: withLogs(elected('order-3', 6)),
      legal: {
        'one election whose line was collected twice': withLogs(...golden.logs),
        'the same token in another scope': withLogs(elected('payment-1', 6, 'consumer')),
      },
    },
    'token-increasing': {
      broken: withLogs(elected('order-2', 4)),
      legal: { 'a lower token in the log of another node': withLogs(elected('order-3', 4)) },
    },
    'stale-write-accepted': {
      broken: acceptedStale('replica-2'),
      legal: { 'a write handed over when the fence was acknowledged': withCalls(overtaken.slice(0, 1)) },
    },
    'stale-write-acknowledged': {
      broken: acceptedStale('replica-1', 'replica-2'),
      follows: ['stale-write-accepted'],
      legal: { 'a quorum that was fenced in the meantime': withCalls(overtaken) },
    },
    'token-forgotten': {
      broken: evidenceFrom({
        calls: [
          ...golden.calls,
          {
            kind: 'replica-fence',
            from: 'order-3',
            to: 'replica-1',
            token: 7,
            at: 3000,
            answeredAt: 3010,
            status: 200,
          },
        ],
        logs: [...golden.logs, raised(0, 7)],
      }),
      legal: {
        'a raised fence that a crash undid before it was acknowledged': evidenceFrom({
          logs: [raised(0, 5), ...golden.logs],
        }),
      },
    },
    'final-read-hides-acknowledged-write': {
      broken: evidenceFrom({ cells: golden.cells.map(({ replica }) => cell(replica, [5, 1, 'order-1'], 'first')) }),
      legal: {
        'one replica that lags behind': evidenceFrom({ cells: lastCell([5, 1, 'order-1'], 'first') }),
        'a write acknowledged when the reads began': withCalls(atTheReads, seenByOne),
      },
    },
    'final-read-shows-stale-write': {
      broken: withCalls(staleElsewhere, heldElsewhere),
      legal: {
        'a write that was refused when the reads began': withCalls(
          staleElsewhere.map((call) => ({ ...call, answeredAt: finalReadsFrom })),
          heldElsewhere,
        ),
        'an earlier write of the same leader that was never answered': withCalls(
          [
            {
              kind: 'replica-write',
              from: 'order-1',
              to: 'replica-1',
              token: 5,
              key: otherKey,
              digest: 'early',
              at: 200,
            },
            ...staleElsewhere,
          ],
          heldElsewhere,
        ),
      },
    },
    'stale-write-held': {
      broken: evidenceFrom({
        calls: golden.calls.filter(({ digest }) => digest !== 'first'),
        cells: lastCell([5, 9, 'order-1'], 'stale'),
      }),
      legal: {
        'a version that a write before the fence may have left': evidenceFrom({
          cells: lastCell([5, 9, 'order-1'], 'stale'),
        }),
      },
    },
    'final-reads-differ': {
      broken: evidenceFrom({ cells: firstCell([6, 2, 'order-2'], 'newer') }),
      legal: {
        'a write to one replica that was never acknowledged': withCalls(
          [{ kind: 'replica-write', from: 'order-2', to: 'replica-1', token: 6, key, digest: 'open', at: 3000 }],
          firstCell([6, 2, 'order-2'], 'newer'),
        ),
        'a write of a node that no proxy saw writing to that replica': withCalls(
          ['replica-2', 'replica-3'].map((to) => ({
            kind: 'replica-write',
            from: 'order-3',
            to,
            token: 6,
            key,
            digest: 'third',
            at: 3000,
            answeredAt: 3010,
            status: 200,
          })),
          firstCell([6, 2, 'order-3'], 'third'),
        ),
      },
    },
    'one-value-per-version': {
      broken: evidenceFrom({ cells: lastCell([6, 1, 'order-2'], 'other') }),
      legal: { 'two attempts of one proposer': evidenceFrom({ cells: lastCell([6, 1, 'order-1~b'], 'other') }) },
    },
    'lease-overlap': {
      broken: { ...evidenceFrom(), signals: [claim('order-2', 6, 1000, 1100), claim('order-1', 5, 1101, 1200)] },
      legal: {
        'a node asked at the moment when the successor responded': {
          ...evidenceFrom(),
          signals: [claim('order-2', 6, 1000, 1100), claim('order-1', 5, 1100, 1200)],
        },
      },
    },
  },
  vacuous: {
    'No leader was deposed': evidenceFrom({ faults: [] }),
    "no write under the deposed leader's token": evidenceFrom({ calls: golden.calls.filter((call) => !isStale(call)) }),
    'no final reads': evidenceFrom({}, false),
  },
};
