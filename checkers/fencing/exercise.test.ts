import { describe, expect, it } from 'vitest';
import type { FenceRefusal } from '../../core/evidence/fencing.ts';
import { type CallSketch, clausesOf } from '../test-support/evidence.ts';
import {
  acceptedNow,
  changeCalls,
  evidenceFrom,
  faultWith,
  golden,
  isStale,
  staleAt,
} from '../test-support/leader-change.ts';
import { checkFencing } from './index.ts';

describe('fencing, not exercised', () => {
  const reason = (parts: Parameters<typeof evidenceFrom>[0], withLedger = true): string => {
    const result = checkFencing(evidenceFrom(parts, withLedger));
    expect(result.verdict).toBe('unknown');
    return result.summary;
  };

  it('is unknown when no leader was deposed', () => {
    expect(reason({ faults: [] })).toContain('No leader was deposed');
  });

  it('is unknown when no node took over', () => {
    expect(reason({ faults: faultWith({ newLeader: undefined, newToken: undefined }) })).toContain('no node took over');
  });

  it('is unknown when the fault recorded no token', () => {
    expect(reason({ faults: faultWith({ oldToken: undefined }) })).toContain('no token');
  });

  it("is unknown when the successor's token was not greater", () => {
    expect(reason({ faults: faultWith({ newToken: 4 }) })).toContain('not greater');
  });

  it('is unknown when no stale write arrived', () => {
    expect(reason({ calls: golden.calls.filter((call) => !isStale(call)) })).toContain('no write under the deposed');
  });

  it('is unknown when the only refused writes carry an older token than that of the deposed leader', () => {
    expect(reason({ calls: changeCalls(golden.calls, isStale, (call) => ({ ...call, token: 4 })) })).toContain(
      "no write under the deposed leader's token 5",
    );
  });

  it('is unknown when the same leader still led under its old token', () => {
    expect(reason({ faults: faultWith({ newLeader: 'order-1', newToken: 5 }) })).toContain('not greater');
  });

  it('is unknown when a replica responded with 412 for another reason than a stale token', () => {
    const calls = changeCalls(golden.calls, staleAt('replica-1'), (call) => ({
      ...call,
      problem: 'precondition-failed',
    }));
    expect(reason({ calls })).toContain('answered 412 (precondition-failed)');
  });

  describe('on a target that defines its own response for refused writes', () => {
    const refusing = (answer: Partial<CallSketch>) =>
      changeCalls(golden.calls, isStale, (call) => ({ ...acceptedNow(call), ...answer }));
    const judged = (answer: Partial<CallSketch>, fenceRefusal: FenceRefusal) =>
      checkFencing({ ...evidenceFrom({ calls: refusing(answer), logs: [] }), target: { fenceRefusal } });

    it('is valid when every replica refused as the target defines it, without a log line', () => {
      const result = judged({ status: 409 }, { status: 409, logged: false });
      expect(result.verdict).toBe('valid');
      expect(
        result.evidence.filter(({ kind, data }) => kind === 'proof' && data?.['replica'] !== undefined),
      ).toHaveLength(3);
      expect(
        judged({ status: 403, problem: 'stale-epoch' }, { status: 403, problem: 'stale-epoch', logged: false }).verdict,
      ).toBe('valid');
    });

    it('is unknown when the target says that refusals are logged, but there is no log line', () => {
      expect(judged({ status: 409 }, { status: 409, logged: true }).summary).toContain('no fence.rejected line');
    });

    it('is unknown when the status or the problem type is not the one that the target defines', () => {
      expect(judged({ status: 412, problem: 'fenced' }, { status: 409, logged: false }).verdict).toBe('unknown');
      expect(
        judged({ status: 403, problem: 'forbidden' }, { status: 403, problem: 'stale-epoch', logged: false }).verdict,
      ).toBe('unknown');
    });

    it('is invalid when a stale write was accepted with any 2xx status', () => {
      expect(clausesOf(judged({ status: 204 }, { status: 409, logged: false }))).toContain('stale-write-accepted');
    });
  });

  it('is unknown when the start of the final reads is not recorded', () => {
    const result = checkFencing({ ...evidenceFrom(), windows: [] });
    expect(result.verdict).toBe('unknown');
    expect(result.summary).toContain('no final reads');
  });

  it('is unknown when one replica got no stale write, and names it', () => {
    expect(reason({ calls: golden.calls.filter((call) => !staleAt('replica-3')(call)) })).toContain(
      'no stale write reached replica-3',
    );
  });

  it('is unknown when the stale write was refused for another reason, and counts it', () => {
    const calls = changeCalls(golden.calls, staleAt('replica-1'), (call) => ({
      ...call,
      status: 409,
      problem: 'ballot-conflict',
    }));
    expect(reason({ calls })).toContain('answered 409 (ballot-conflict)');
    expect(checkFencing(evidenceFrom({ calls })).examined).toMatchObject({
      staleArrivalsRefusedByFence: 2,
      staleArrivalsRefusedOtherwise: 1,
    });
  });

  it('is unknown when the response to the stale write was never seen', () => {
    const calls = changeCalls(
      golden.calls,
      staleAt('replica-1'),
      ({ status: _s, problem: _p, answeredAt: _a, ...call }) => call,
    );
    expect(reason({ calls })).toContain('its response was never seen');
  });

  it('is unknown when a log line of a refusal was lost', () => {
    const logs = golden.logs.filter(({ event, node }) => event !== 'fence.rejected' || node !== 'replica-2');
    expect(reason({ logs })).toContain('replica-2 refused the stale write, but no fence.rejected line');
  });

  it('is unknown when the stale write came before a write of the successor was acknowledged', () => {
    const calls = changeCalls(
      golden.calls,
      (call) => call.digest === 'second',
      (call) => ({ ...call, at: 2100, answeredAt: 2200 }),
    );
    expect(reason({ calls })).toContain('before a write of the successor was acknowledged');
  });

  it('is unknown when the successor wrote only to a minority', () => {
    const calls = golden.calls.filter((call) => call.digest !== 'second' || call.to === 'replica-1');
    expect(reason({ calls })).toContain('no write of the successor');
  });

  it('is unknown when there are no final reads or they left out a replica', () => {
    expect(reason({}, false)).toContain('no final reads');
    expect(reason({ cells: golden.cells.slice(1) })).toContain('not read from every replica');
  });

  it('is unknown when the leader changed in another scope', () => {
    expect(reason({ faults: faultWith({ scope: 'consumer' }) })).toContain('no write of the successor');
  });
});
