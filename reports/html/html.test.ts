import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { loadProofs, loadRules } from '../../harness/registry.ts';
import { fixtureInput } from '../test-support/fixture.ts';
import { repeatedRefund } from '../test-support/lost-response.ts';
import { historyOf, hostile, operation, smallInput, smallResult } from '../test-support/small.ts';
import type { ReportInput } from '../types.ts';
import { escapeHtml, html, scriptJson } from './markup.ts';
import { reportPage as pageOf } from './page.ts';

const [proofs, rules] = await Promise.all([loadProofs(), loadRules()]);

import { staleWrites } from './proofs/fencing/stale-write.ts';
import { repeatedRequests } from './proofs/orders/repeated-request.ts';

const client = { script: 'document.title', style: 'body{}' };
const reportPage = (input: ReportInput): Promise<string> => pageOf(input, client, proofs, rules);

describe('html', () => {
  it('escapes values in text and in attributes, unless they are its own markup', () => {
    expect(String(html`<p title="${'"><'}">${'<b>'}${html`<i>${'&'}</i>`}</p>`)).toBe(
      '<p title="&quot;&gt;&lt;">&lt;b&gt;<i>&amp;</i></p>',
    );
    const forged = JSON.parse('["<b>"]') as never;
    expect(String(html`${forged}`)).toBe('&lt;b&gt;');
  });

  it('escapes all dangerous characters', () => {
    expect(escapeHtml(hostile)).not.toMatch(/[<>"'\0]/);
  });

  it('writes JSON that cannot end its script element, and that parses to the same value', () => {
    const text = scriptJson({ hostile });
    expect(text).not.toMatch(/[<\u2028\u2029]/);
    expect(JSON.parse(text)).toEqual({ hostile });
  });
});

describe('the page', () => {
  it('draws a response that never reached its caller as lost', async () => {
    const traffic = repeatedRefund(1e9).traffic.map((request, id) => ({ ...request, id }));
    const evidence = [{ kind: 'violation', summary: 'It was paid twice.', traffic: [0, 1] }] as const;
    const page = await reportPage(
      smallInput({ a: smallResult({ verdict: 'invalid', evidence }) }, { evidence: { traffic } }),
    );
    expect(page).toMatch(/refund: response 200, lost; [^;]*refund: response 200"/);
  });

  it('says once that a system did not recover, and does not call that a wrong final state', async () => {
    const summary = 'The system did not recover after kill-1: read is no longer served. It was last served at 1 s.';
    const data = { clause: 'never-served-again', f: 'read', nemesis: 'kill' };
    const recovery = smallResult({
      verdict: 'invalid',
      evidence: [{ kind: 'violation', summary, operations: [0, 1], data }],
    });
    const page = await reportPage(
      smallInput({ recovery }, { evidence: { history: historyOf(operation(0, 1e9, 2e9, 'ok')) } }),
    );
    expect(page).toContain('>read is still not served<');
    expect(page).toContain('>It was last served at 1 s.<');
    expect(page).not.toContain('does not agree');
  });

  it('lists every fault that had no effect, but only a hundred of the others', async () => {
    const faults = Array.from({ length: 500 }, (_, at) => ({
      id: `kill-${at}`,
      nemesis: 'kill',
      targets: ['a'],
      startedAt: at * 1e9,
      healedAt: at * 1e9 + 1,
      proofs: [{ claim: `claim number ${at}.`, holds: at !== 400 }],
      facts: {},
    }));
    const page = await reportPage(smallInput({ a: smallResult() }, { evidence: { faults } }));
    expect([103, 104, 400].map((at) => page.includes(`claim number ${at}.`))).toEqual([true, false, true]);
    expect(page).toContain('The other 395 are in <code>faults.json</code>');
  });

  it('allows only its own script and its own style', async () => {
    const page = await reportPage(smallInput({ a: smallResult() }));
    const hash = (text: string): string => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
    expect(page).toContain(
      `content="default-src 'none'; style-src ${hash(client.style)}; script-src ${hash(client.script)}; base-uri 'none'`,
    );
    expect(page).not.toMatch(/unsafe-|<[^>]* style=/);
  });

  it('rejects a script that would end its own element', async () => {
    const script = '"</script>"';
    await expect(pageOf(smallInput({}), { ...client, script }, proofs, rules)).rejects.toThrow(/end its own element/);
  });

  it('says on its first screen what broke, when, under which fault, and how to see it again', async () => {
    const page = await reportPage(fixtureInput({ seed: 3, outcome: 'invalid', seconds: 45, ratePerSecond: 20 }));
    const first = textOf(page.slice(page.indexOf('<main'), page.indexOf('<section')));
    expect(first).toMatch(/Invalid [\d.]+ s into the run, during pause-leader on order-1/);
    expect(first).toContain('replica-2 answered 200 to order-1’s write');
    expect(first).toMatch(/replica-1.*refuses it.*replica-2 still holds the write at the end.*accepts it/);
    expect(first).toContain('npx harness replay runs/orders/20260314T092653');
  });

  it('shows unplanned events on its first screen, and counts operations that never started', async () => {
    const history = historyOf(operation(0, 1e9, 2e9, 'ok'));
    const run = { remarks: [`order-3 ended by itself ${hostile}`], stats: { ops: {}, opsPerSecond: 0, missed: 1234 } };
    const page = await reportPage(smallInput({ a: smallResult() }, { run, evidence: { history } }));
    expect(page).toContain('<span class="whole">Order-3</span> ended by itself &lt;/script&gt;');
    expect(page).toContain('<h3>1,234 not started</h3>');
  });

  it('leaves out the sections that a run has no evidence for', async () => {
    expect(sectionIds(await reportPage(smallInput({ a: smallResult() })))).toEqual(['checkers', 'again']);
    const complete = fixtureInput({ seed: 3, outcome: 'valid', seconds: 45, ratePerSecond: 20 });
    expect(sectionIds(await reportPage(complete))).toEqual(['effort', 'cost', 'proofs', 'checkers', 'again']);
    const failed = fixtureInput({ seed: 3, outcome: 'invalid', seconds: 45, ratePerSecond: 20 });
    expect(sectionIds(await reportPage(failed))).toEqual([
      'violations',
      'time',
      'effort',
      'cost',
      'proofs',
      'checkers',
      'again',
    ]);
  });

  it('counts operations alike in its graph and in its table', async () => {
    const windows = [
      { name: 'clean-before', from: 0, to: 10e9 },
      { name: 'faults', from: 10e9, to: 20e9 },
    ] as const;
    // All begin in the first window, and most end in the second. Two of those that failed were served: the reason lay
    // in the request.
    const calls = Array.from({ length: 10 }, (_, process) =>
      operation(process, 9e9, 12e9, process < 6 ? 'ok' : 'fail', {
        error: { code: process < 8 ? 'insufficient-stock' : 'timeout', message: '' },
      }),
    );
    const input = smallInput({ a: smallResult() }, { evidence: { history: historyOf(...calls), windows } });
    const page = await reportPage(input);
    expect(page).toContain('aria-label="10 operations over time. 80.0 % of them were served."');
    expect(textOf(page)).toMatch(/Clean, before faults 10\.0 s 10 80\.0 %/);
    const data = JSON.parse(/id="data">(.*?)<\/script>/s.exec(page)?.[1] ?? '{}');
    expect(data.load.served.indexOf(8)).toBe(data.load.unserved.indexOf(2));
    expect(data.load.from + data.load.binSeconds * data.load.served.indexOf(8)).toBe(9);
  });

  it('draws retries only if there were any', async () => {
    const input = fixtureInput({ seed: 1, outcome: 'valid', seconds: 60, ratePerSecond: 20 });
    const traffic = input.evidence.traffic.filter(({ attempt = 1 }) => attempt === 1);
    expect(await reportPage(input)).toContain('Requests between nodes');
    expect(await reportPage({ ...input, evidence: { ...input.evidence, traffic } })).not.toContain(
      'Requests between nodes',
    );
  });

  it('is always the same for the same run', async () => {
    const input = (): ReportInput => fixtureInput({ seed: 9, outcome: 'valid', seconds: 45, ratePerSecond: 20 });
    expect(await reportPage(input())).toBe(await reportPage(input()));
  });

  it('does not show an unknown run as valid', async () => {
    const page = await reportPage(fixtureInput({ seed: 3, outcome: 'unknown', seconds: 45, ratePerSecond: 20 }));
    expect(page).toContain('<p class="verdict is-unknown">');
    expect(page).toContain('The storm never pushed goodput below its baseline');
    expect(page).not.toContain('verdict is-valid');
  });

  it('stays small after many operations, because it has them compressed', async () => {
    const page = await reportPage(fixtureInput({ seed: 5, outcome: 'valid', seconds: 300, ratePerSecond: 100 }));
    expect(Buffer.byteLength(page)).toBeLessThan(1_000_000);
  });
});

describe('the stale write of a paused leader', () => {
  const { evidence } = fixtureInput({ seed: 3, outcome: 'invalid', seconds: 75, ratePerSecond: 5 });

  it('has for each replica its refusal and its final state', () => {
    const [story] = staleWrites(evidence);
    expect(story?.facts).toMatchObject({ oldToken: 7, newToken: 8 });
    expect(
      story?.replicas.map(({ replica, refusal, status, reaction, holding }) => [
        replica,
        refusal?.fields['token'],
        status,
        reaction,
        holding,
      ]),
    ).toEqual([
      ['replica-1', 7, 412, 'refused', 'successor'],
      ['replica-2', undefined, 200, 'accepted', 'stale'],
      ['replica-3', 7, 412, 'refused', 'successor'],
    ]);
    expect(story?.arrivedAt).toBeGreaterThan(story?.facts.releasedAt ?? Number.POSITIVE_INFINITY);
  });

  it('is left out if no stale write arrived, because that proves nothing', () => {
    expect(staleWrites({ ...evidence, logs: [], traffic: [] })).toEqual([]);
  });

  it('is left out if the facts of the fault are incomplete', () => {
    const faults = evidence.faults.map((fault) => ({ ...fault, facts: { oldLeader: 'order-1' } }));
    expect(staleWrites({ ...evidence, faults })).toEqual([]);
  });

  it('ignores refusals of another scope', () => {
    const logs = evidence.logs.map((log) => ({ ...log, fields: { ...log.fields, scope: 'lease/other' } }));
    expect(staleWrites({ ...evidence, logs })[0]?.replicas.every(({ refusal }) => refusal === undefined)).toBe(true);
  });

  it('ignores writes that were delivered before the successor took over, and all writes if that time is unknown', () => {
    const traffic = evidence.traffic.map((call) =>
      call.kind === 'replica-write' ? { ...call, forwardedAt: 1 } : call,
    );
    expect(staleWrites({ ...evidence, traffic })[0]?.replicas.map(({ reaction }) => reaction)).toEqual([
      'refused',
      'silent',
      'refused',
    ]);
    const faults = evidence.faults.map(({ facts: { successorAt: _unknown, ...facts }, ...fault }) => ({
      ...fault,
      facts,
    }));
    expect(staleWrites({ ...evidence, faults })[0]?.replicas.map(({ reaction }) => reaction)).toEqual([
      'refused',
      'silent',
      'refused',
    ]);
  });

  it('does not confuse an earlier write of the old leader with the refused one', () => {
    const cells = (evidence.ledger?.cells ?? []).map((cell) => ({ ...cell, version: [7, 900, 'order-1'] as const }));
    const ledger = evidence.ledger === undefined ? {} : { ledger: { ...evidence.ledger, cells } };
    const story = staleWrites({ ...evidence, ...ledger }).find(({ faultId }) => faultId === 'pause-leader-1');
    expect(story?.replicas.map(({ holding }) => holding)).toEqual(['earlier', 'stale', 'earlier']);
  });

  it('distinguishes a key that was never written from one that was not read', () => {
    const cells = (evidence.ledger?.cells ?? [])
      .filter(({ replica }) => replica !== 'replica-3')
      .map((cell) => ({ ...cell, version: null, value: null }));
    const ledger = evidence.ledger === undefined ? {} : { ledger: { ...evidence.ledger, cells } };
    expect(staleWrites({ ...evidence, ...ledger })[0]?.replicas.map(({ holding }) => holding)).toEqual([
      'nothing',
      'nothing',
      'unread',
    ]);
  });

  it('shows accepted stale writes before refused ones', () => {
    const [first, second] = evidence.faults.filter(({ nemesis }) => nemesis === 'pause-leader');
    const traffic = evidence.traffic.map((call) => (call.fencingToken === 7 ? { ...call, status: 412 } : call));
    expect(staleWrites(evidence)[0]?.faultId).toBe(first?.id);
    expect(staleWrites({ ...evidence, traffic })[0]?.faultId).toBe(second?.id);
  });

  it('prefers a key that the successor wrote to one that it did not write', () => {
    const fault = evidence.faults.find(({ nemesis }) => nemesis === 'pause-leader');
    const { key } = staleWrites({ ...evidence, faults: fault === undefined ? [] : [fault] })[0] ?? {};
    const otherKey = 'order/never-written-again';
    const faults = evidence.faults.map((one) => ({ ...one, facts: { ...one.facts, heldKeys: [otherKey, key] } }));
    const logsOfBoth = evidence.logs.flatMap((log) =>
      log.fields['key'] === key ? [{ ...log, fields: { ...log.fields, key: otherKey } }, log] : [log],
    );
    expect(
      staleWrites({ ...evidence, faults, logs: logsOfBoth }).find(({ faultId }) => faultId === fault?.id)?.key,
    ).toBe(key);
    // If only the other key was refused, that one is shown.
    const logsOfOther = logsOfBoth.filter(({ fields }) => fields['key'] !== key);
    expect(
      staleWrites({ ...evidence, faults, logs: logsOfOther }).find(({ faultId }) => faultId === fault?.id)?.key,
    ).toBe(otherKey);
  });

  it('is red only if the fencing checker found a violation', async () => {
    const input = fixtureInput({ seed: 3, outcome: 'invalid', seconds: 75, ratePerSecond: 5 });
    expect(await reportPage(input)).toContain('<div class="accused">');
    const { fencing: _violated, ...checkers } = input.verdict.checkers;
    expect(await reportPage({ ...input, verdict: { ...input.verdict, checkers } })).not.toContain(
      '<div class="accused">',
    );
  });
});

/** The text that a reader sees, with single spaces. */
function textOf(markup: string): string {
  return markup
    .replace(/<(script|style)>.*?<\/\1>/gs, '')
    .replace(/<\/?span[^>]*>/g, '')
    .replace(/<[^>]*>/g, ' ')
    .replace(/\s+/g, ' ');
}

function sectionIds(page: string): readonly (string | undefined)[] {
  return [...page.matchAll(/<section id="([\w-]+)"/g)].map(([, id]) => id);
}

describe('a request that was delivered twice', () => {
  const { evidence, verdict } = fixtureInput({ seed: 3, outcome: 'valid', seconds: 45, ratePerSecond: 5 });
  const result = verdict.checkers['exactly-once'];
  const proof = (data: Readonly<Record<string, unknown>>, kind: 'proof' | 'violation' = 'proof') =>
    result === undefined
      ? undefined
      : { ...result, evidence: result.evidence.map((one) => ({ ...one, kind, data: { ...one.data, ...data } })) };

  it('has both deliveries and the one record in the final state', async () => {
    const [story] = repeatedRequests(result, evidence);
    expect(story?.deliveries.map(({ request, responseLost }) => [request.to, request.status, responseLost])).toEqual([
      ['payment-1', 200, true],
      ['payment-2', 200, false],
    ]);
    expect(story?.entries.map(({ title, amount }) => [title, amount])).toEqual([['refund', '4,096 cents']]);
    expect([story?.sameResponse, story?.isViolation]).toEqual([true, false]);
    const page = await reportPage(fixtureInput({ seed: 3, outcome: 'valid', seconds: 45, ratePerSecond: 5 }));
    expect(page).toContain('The request was delivered <b>twice</b>, and the final state has <b>1 record</b> of it');
  });

  it('has all records if there are several, and is a violation only if the checker says so', () => {
    const [payment] = evidence.ledger?.payments ?? [];
    const again = payment?.records.filter(({ kind }) => kind === 'refund') ?? [];
    const payments = payment === undefined ? [] : [{ ...payment, records: [...payment.records, ...again] }];
    const doubled =
      evidence.ledger === undefined ? evidence : { ...evidence, ledger: { ...evidence.ledger, payments } };
    const [story] = repeatedRequests(proof({ clause: 'effect-twice' }, 'violation'), doubled);
    expect([story?.entries.length, story?.isViolation]).toEqual([2, true]);
    expect(repeatedRequests(proof({ clause: 'answers-differ' }, 'violation'), doubled)).toEqual([]);
  });

  it('says whether the responses were the same, if at least two were recorded', () => {
    const refunds = (change: object) => ({
      ...evidence,
      traffic: evidence.traffic.map((call) =>
        call.path.endsWith('/refund') && call.attempt === 2 ? { ...call, ...change } : call,
      ),
    });
    expect(repeatedRequests(result, refunds({ responseDigest: 'another' }))[0]?.sameResponse).toBe(false);
    expect(repeatedRequests(result, refunds({ status: 409 }))[0]?.sameResponse).toBeUndefined();
  });

  it('is left out if there was only one delivery, or no final state', () => {
    const { ledger: _unread, ...unread } = evidence;
    expect(repeatedRequests(result, unread)).toEqual([]);
    expect(
      repeatedRequests(
        result === undefined
          ? undefined
          : { ...result, evidence: result.evidence.map((one) => ({ ...one, traffic: [] })) },
        evidence,
      ),
    ).toEqual([]);
    expect(repeatedRequests(undefined, evidence)).toEqual([]);
  });
});
