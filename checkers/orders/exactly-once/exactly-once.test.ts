import { describe, expect, it } from 'vitest';
import { composeVerdict } from '../../compose.ts';
import {
  again,
  captureA,
  type Effects,
  goldenEffects as golden,
  lost,
  releaseB,
  reserveStep,
  reserves,
  duplicateRun as run,
  without,
} from '../../test-support/duplicates.ts';
import { unanswered, undelivered } from '../../test-support/effects.ts';
import { clausesOf, evidenceOf, noLimits } from '../../test-support/evidence.ts';
import {
  barePayments,
  confirmed,
  goldenLedger,
  order,
  payment,
  placing,
  stock,
  withoutLedger,
} from '../../test-support/orders.ts';
import { checkExactlyOnce, exactlyOnce } from './index.ts';

const judge = (...parts: Parameters<typeof run>) => checkExactlyOnce(run(...parts));

describe('exactly-once, a correct run', () => {
  it('is valid when a refund whose response was lost was delivered twice, left one record and got equal responses', () => {
    const result = judge();
    expect(result).toMatchObject({
      verdict: 'valid',
      examined: { keysDeliveredTwice: 1, provenDuplicates: 1, provenRefunds: 1, provenCaptures: 0, paymentRecords: 3 },
    });
    expect(result.evidence[0]).toMatchObject({
      kind: 'proof',
      traffic: [5, 6],
      data: { orderId: 'b', step: 'refund', deliveries: 2, answers: 2, records: 1, faults: ['response-dropped'] },
    });
  });

  it('accepts a reservation that was requested twice as proof, and also its release', () => {
    const twice = (effect: (typeof golden)[number]) => judge([...without(again), { ...effect, at: 95 }]);
    for (const effect of [reserves[0], releaseB])
      expect(twice(effect ?? releaseB)).toMatchObject({ verdict: 'valid', examined: { provenDuplicates: 1 } });
  });

  it('shows the refund whose response was dropped before other proofs', () => {
    const many = Array.from({ length: 30 }, (_, count) => ({ ...captureA, at: 200 + count }));
    expect(judge([...many, ...golden]).evidence[0]?.data).toMatchObject({ step: 'refund' });
    const untouched: Effects = [{ ...captureA, at: 90 }, ...golden.map(({ faults: _, ...effect }) => effect)];
    expect(judge(untouched).evidence.map(({ data }) => data?.['step'])).toEqual(['refund', 'capture']);
    const touchedByFault: Effects = [
      { ...captureA, at: 90, faults: ['duplicated', 'copy'] },
      ...golden.map(({ faults: _, ...effect }) => effect),
    ];
    expect(judge(touchedByFault).evidence.map(({ data }) => data?.['step'])).toEqual(['capture', 'refund']);
  });
});

describe('exactly-once, the proofs it shows', () => {
  it('include at least one of each kind, however many there are of another', () => {
    const orders = Array.from({ length: 30 }, (_, count) => `o${count}`);
    const payments = [
      ...goldenLedger.payments,
      ...orders.map((orderId) => payment(orderId, ['capture', 1, 300], ['refund', 1, 310])),
    ];
    const refunds = orders.flatMap((orderId) =>
      [400, 500].map((at) => ({ orderId, step: 'refund', at, faults: ['response-dropped'] })),
    );
    const result = judge([...golden, ...(reserves[0] === undefined ? [] : [{ ...reserves[0], at: 95 }]), ...refunds], {
      payments,
    });
    expect(result.evidence.filter(({ kind }) => kind === 'proof').map(({ data }) => data?.['step'])).toContain(
      reserveStep,
    );
  });
});

describe('exactly-once, records', () => {
  const payments = (...records: Parameters<typeof payment>[1][]) => [
    payment('b', ...records),
    ...goldenLedger.payments.slice(0, 1),
  ];

  it('is violated when a step left two records, under one key or under two', () => {
    const twice = payments(['capture', 200, 215], ['refund', 200, 235], ['refund', 200, 236]);
    expect(clausesOf(judge(golden, { payments: twice }))).toEqual(['effect-twice']);
    const [b, ...rest] = twice;
    const keyed =
      b === undefined
        ? []
        : [{ ...b, records: b.records.map((record, at) => ({ ...record, idempotencyKey: `fresh-${at}` })) }];
    const fresh = judge([...without(again), { ...again, idempotencyKey: 'fresh-2' }], {
      payments: [...keyed, ...rest],
    });
    expect(clausesOf(fresh)).toEqual(['effect-twice']);
    expect(fresh.summary).toContain('refund of order b happened 2 times');
    expect(fresh.evidence[0]?.traffic).toEqual([5, 7]);
  });

  it('adds up the records of several payment nodes', () => {
    const split = [
      payment('b', ['capture', 200, 215]),
      payment('b', ['refund', 200, 235]),
      ...goldenLedger.payments.slice(0, 1),
    ];
    expect(judge(golden, { payments: split }).verdict).toBe('valid');
    expect(clausesOf(judge(golden, { payments: [...split, payment('b', ['refund', 200, 236])] }))).toEqual([
      'effect-twice',
    ]);
  });

  it('is violated when two steps used one key', () => {
    const shared = goldenLedger.payments.map((each) => ({
      ...each,
      records: each.records.map((record) => ({ ...record, idempotencyKey: 'k' })),
    }));
    expect(clausesOf(judge(golden, { payments: shared }))).toEqual(['key-shared']);
  });

  it('does not treat records without a key as records of the same key', () => {
    expect(judge([...golden, { ...releaseB, at: 95 }], { payments: barePayments })).toMatchObject({ verdict: 'valid' });
  });

  it('is violated when stock was reserved twice for an order, unless the order has two lines of that SKU', () => {
    const reservations = [...stock.reservations, { orderId: 'a', quantity: 2, state: 'committed' as const }];
    const twice = { stock: [{ ...stock, reservations }] };
    expect(clausesOf(judge(golden, twice))).toEqual(['effect-twice']);
    const orders = goldenLedger.orders.map((each) =>
      each.orderId === 'a' ? { ...each, items: [...each.items, ...each.items] } : each,
    );
    expect(judge(golden, { ...twice, orders }).verdict).toBe('valid');
  });

  it('is violated when one placement made two orders, even if each of them adds up', () => {
    const twin = { ...order('a2', 100, 2, confirmed, 600), idempotencyKey: 'key-a' };
    const reservations = [...stock.reservations, { orderId: 'a2', quantity: 2, state: 'committed' as const }];
    const ledger = {
      orders: [...goldenLedger.orders, twin],
      payments: [...goldenLedger.payments, payment('a2', ['capture', 100, 615])],
      stock: [{ ...stock, available: 6, sold: 4, reservations }],
    };
    const effects = [
      ...golden,
      { orderId: 'a2', step: reserveStep, at: 91 },
      { orderId: 'a2', step: 'capture', at: 92 },
    ];
    const result = judge(effects, ledger);
    expect(clausesOf(result)).toEqual(['effect-twice']);
    expect(result.summary).toBe('Placing an order once under key key-a created 2 orders: a, a2.');
    // The run knows no placement under this key. Two customers outside the run may each have used it.
    expect(judge(effects, ledger, [placing('b', 200, 3, 200)]).verdict).toBe('valid');
  });

  it('is violated by a record that no request asked for', () => {
    expect(clausesOf(judge(without(captureA)))).toEqual(['effect-without-call']);
    expect(clausesOf(judge(golden.filter(({ orderId, step }) => orderId !== 'a' || step !== reserveStep)))).toEqual([
      'effect-without-call',
    ]);
  });

  it('is violated by a refund that no request asked for, even if only requests for captures were observed', () => {
    expect(clausesOf(judge(without(lost, again)))).toEqual(['effect-without-call']);
  });

  it('is violated by a record when all requests for it were refused or never delivered', () => {
    const instead = (fields: object) => clausesOf(judge([...without(captureA), { ...captureA, ...fields }]));
    expect(instead(undelivered)).toEqual(['effect-without-call']);
    expect(instead({ status: 422, problem: 'idempotency-key-reused' })).toEqual(['effect-without-call']);
    expect(instead({ status: 503, forwardedAt: undefined, faults: ['error-burst'] })).toEqual(['effect-without-call']);
  });

  it('allows a record whose request may have been carried out: unanswered, in flight, fenced, cut short', () => {
    const instead = (fields: object) => judge([...without(captureA), { ...captureA, ...fields }]).verdict;
    expect(instead(unanswered)).toBe('valid');
    expect(instead({ status: 409, problem: 'idempotency-key-in-flight' })).toBe('valid');
    expect(instead({ status: 412, problem: 'fenced' })).toBe('valid');
    expect(instead({ status: 500 })).toBe('valid');
    expect(instead({ ...unanswered, forwardedAt: undefined, outcome: 'caller-closed' })).toBe('valid');
  });

  it('requires no request for a record where requests between nodes were not observed, and is then unknown', () => {
    const partly = { ...run(without(captureA)), attached: true as const };
    expect(checkExactlyOnce(partly).verdict).toBe('unknown');
    expect(checkExactlyOnce({ ...run(), attached: true }).verdict).toBe('unknown');
  });

  it('requires no request for a record where the observed requests name no known orders', () => {
    const traffic = run().traffic.map((record) => ({
      ...record,
      path: record.path.replace('/payments/', '/payments/charge-of-'),
    }));
    expect(checkExactlyOnce({ ...run(), traffic }).verdict).toBe('valid');
  });

  it('requires no request where a service has none in the traffic, or for a released reservation', () => {
    expect(judge(golden.filter(({ step }) => step !== reserveStep)).verdict).toBe('valid');
    const released = golden.filter(({ orderId, step }) => orderId !== 'b' || step !== reserveStep);
    expect(judge(released).verdict).toBe('valid');
  });

  it('is violated when a confirmed order was never captured, whether the ledger or a customer saw it confirmed', () => {
    const missing = { payments: goldenLedger.payments.slice(1) };
    expect(clausesOf(judge(golden, missing))).toEqual(['effect-missing']);
    const orders = [order('a', 100, 2, ['PENDING', 'RESERVED'], 100), ...goldenLedger.orders.slice(1)];
    const calls = [placing('a', 100, 2, 100, 'CONFIRMED')];
    expect(clausesOf(judge(golden, { ...missing, orders }, calls))).toEqual(['effect-missing']);
    expect(judge(golden, { ...missing, orders }, [placing('a', 100, 2, 100)]).verdict).toBe('valid');
  });

  it('is violated when a captured order was cancelled without a refund, but not when nothing was captured', () => {
    expect(clausesOf(judge(golden, { payments: payments(['capture', 200, 215]) }))).toEqual(['effect-missing']);
    const early = [
      order('b', 200, 3, ['PENDING', 'RESERVED', 'CANCELLING', 'CANCELLED'], 200),
      ...goldenLedger.orders.filter(({ orderId }) => orderId !== 'b'),
    ];
    const voided = [{ orderId: 'b', voided: true, records: [] }, ...goldenLedger.payments.slice(0, 1)];
    expect(
      judge([...golden, { ...captureA, at: 99 }], { orders: early, payments: voided }, [placing('a', 100, 2, 100)])
        .verdict,
    ).toBe('valid');
  });

  it('is violated when a failed placement was charged, unless it was refunded or another attempt may have made it', () => {
    const failing = { ...placing('c', 400, 50, 300), outcome: 'fail' as const, result: null, code: 'payment-declined' };
    const charge = (...records: Parameters<typeof payment>[1][]) => ({
      payments: [...goldenLedger.payments, payment('c', ...records)],
    });
    const asked = [...golden, { orderId: 'c', step: 'capture', at: 50 }, { orderId: 'c', step: 'refund', at: 55 }];
    expect(clausesOf(judge(asked, charge(['capture', 400, 315]), [failing]))).toEqual(['failed-yet-charged']);
    expect(judge(asked, charge(['capture', 400, 315], ['refund', 400, 316]), [failing]).verdict).toBe('valid');
    const copy = {
      orderId: 'c',
      step: 'placing',
      at: 60,
      idempotencyKey: 'key-c',
      kind: undefined,
      faults: ['duplicated', 'copy'],
    };
    expect(judge([...asked, copy], charge(['capture', 400, 315]), [failing]).verdict).toBe('valid');
    expect(
      judge(asked, charge(['capture', 400, 315]), [
        failing,
        { ...failing, from: 350, to: 360, outcome: 'info', code: 'timeout' },
      ]).verdict,
    ).toBe('valid');
  });
});

describe('exactly-once, responses', () => {
  it('is violated when the second response differs from the first', () => {
    const result = judge([...without(again), { ...again, responseDigest: 'another', to: 'payment-2' }]);
    expect(clausesOf(result)).toEqual(['answers-differ']);
    expect(result.evidence[0]?.traffic).toEqual([5, 7]);
  });

  it('allows different responses about eventual stock, since each node decides alone, but does not count them as proof', () => {
    const elsewhere = {
      orderId: 'a',
      step: reserveStep,
      at: 20,
      to: 'inventory-2',
      responseDigest: 'stamped by inventory-2',
    };
    const eventual = { stock: [{ ...stock, oversoldUnits: 0 }] };
    expect(judge([...golden, elsewhere], eventual)).toMatchObject({
      verdict: 'valid',
      examined: { provenReservations: 0 },
    });
    expect(clausesOf(judge([...golden, elsewhere]))).toEqual(['answers-differ']);
    expect(checkExactlyOnce(withoutLedger(run([...golden, elsewhere]))).verdict).toBe('unknown');
    expect(clausesOf(judge([...golden, { ...again, at: 99, responseDigest: 'another' }], eventual))).toEqual([
      'answers-differ',
    ]);
  });

  it('ignores responses that are not final: in flight, shed, fenced, injected by a fault, cut short', () => {
    const also = (fields: object) =>
      judge([...golden, { ...again, at: 99, responseDigest: 'another', ...fields }]).verdict;
    expect(also({ status: 409, problem: 'idempotency-key-in-flight' })).toBe('valid');
    expect(also({ status: 503, problem: 'overloaded' })).toBe('valid');
    expect(also({ status: 412, problem: 'fenced' })).toBe('valid');
    expect(also({ forwardedAt: undefined, faults: ['injected'] })).toBe('valid');
    expect(also({ responseDigest: undefined, respondedAt: undefined })).toBe('valid');
  });

  it('is violated when a key was accepted with two bodies, in either order, even with equal responses', () => {
    const mutated = { ...again, at: 99, requestDigest: 'mutated', faults: ['mutated'] };
    expect(clausesOf(judge([...golden, mutated]))).toEqual(['other-body-accepted']);
    expect(clausesOf(judge([{ ...mutated, at: 1 }, ...golden]))).toEqual(['other-body-accepted']);
  });

  it('is valid when the request with another body was refused, and counts the refusal', () => {
    const refused = {
      ...again,
      at: 99,
      requestDigest: 'mutated',
      responseDigest: 'problem',
      status: 422,
      problem: 'idempotency-key-reused',
    };
    expect(judge([...golden, refused])).toMatchObject({
      verdict: 'valid',
      examined: { keysWithOtherBodies: 1, otherBodiesRefused: 1 },
    });
    const counted = (status: number | undefined) =>
      judge([...golden, refused, { ...refused, at: 100, status }]).examined['otherBodiesRefused'];
    expect([400, 500, undefined].map(counted)).toEqual([2, 1, 1]);
    const inFlight = { ...again, at: 101, status: 409, problem: 'idempotency-key-in-flight' };
    expect(judge([...golden, refused, inFlight]).examined['otherBodiesRefused']).toBe(1);
  });
});

describe('exactly-once, without proof', () => {
  it('is unknown when no key was delivered twice', () => {
    expect(judge(without(again))).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining('None of 7 keys') as string,
    });
  });

  it('is unknown when a key was delivered twice, but one delivery failed, was not answered, or had another body', () => {
    const second = (fields: object) => judge([...without(again), { ...again, ...fields }]).verdict;
    expect(second(undelivered)).toBe('unknown');
    expect(second(unanswered)).toBe('unknown');
    expect(second({ status: 409, problem: 'idempotency-key-in-flight' })).toBe('unknown');
    expect(second({ status: 422, requestDigest: 'mutated' })).toBe('unknown');
  });

  it('is unknown when the duplicate request left no record', () => {
    const declined = { orderId: 'c', step: 'capture', at: 50 };
    expect(judge([...without(again), declined, { ...declined, at: 52 }]).verdict).toBe('unknown');
  });

  it('is unknown when there is no final state or no request', () => {
    expect(checkExactlyOnce(withoutLedger(run())).verdict).toBe('unknown');
    expect(checkExactlyOnce(evidenceOf()).verdict).toBe('unknown');
  });

  it('finds a violation in the responses even without a final state', () => {
    const evidence = run([...golden, { ...again, at: 99, responseDigest: 'another' }]);
    expect(checkExactlyOnce(withoutLedger(evidence)).verdict).toBe('invalid');
  });
});

describe('exactly-once, among other checkers', () => {
  it('applies only to runs with faults that cause duplicates', () => {
    for (const nemesis of ['lost-response', 'duplicate', 'random-pair', 'lost-response:count=3']) {
      expect(exactlyOnce.applies?.({ ...run(golden), nemeses: ['pause', nemesis] })).toBe(true);
    }
    expect(exactlyOnce.applies?.({ ...run(golden), nemeses: ['pause-leader', 'none'] })).toBe(false);
  });

  it('applies to random picks only if they happened to deliver a key twice', () => {
    const faults = [{ id: 'x', nemesis: 'random-pair', targets: [], startedAt: 0, proofs: [], facts: {} }];
    expect(exactlyOnce.applies?.({ ...run(golden), nemeses: ['random-pair'], faults })).toBe(true);
    expect(exactlyOnce.applies?.({ ...run(golden), nemeses: ['random-pair'], faults, attached: true })).toBe(true);
    expect(exactlyOnce.applies?.({ ...run([]), nemeses: ['random-pair'], faults })).toBe(false);
  });

  it('does not apply to a system that promises nothing of effects: without any, and without a final state', () => {
    expect(exactlyOnce.applies?.(evidenceOf({ nemeses: ['lost-response:kind=COMMIT'] }))).toBe(false);
  });

  it('does not apply to a run without orders, even if it has effects and a final state', () => {
    const { traffic } = run(golden);
    const ledger = { ...goldenLedger, orders: [], payments: [] };
    expect(exactlyOnce.applies?.(evidenceOf({ workload: 'set', nemeses: ['lost-response'], traffic, ledger }))).toBe(
      false,
    );
  });

  it('finds no violation in a run without orders', () => {
    const traffic = run(golden).traffic.map((record) => ({ ...record, responseDigest: `response ${record.id}` }));
    expect(checkExactlyOnce(evidenceOf({ workload: 'orders', traffic })).verdict).toBe('invalid');
    expect(checkExactlyOnce(evidenceOf({ workload: 'set', traffic })).verdict).toBe('unknown');
  });

  it('does not make a run without duplicates unknown, but a violation still counts', async () => {
    const quiet = { ...run(without(again)), nemeses: ['pause-leader'] };
    expect((await composeVerdict(quiet, [exactlyOnce], noLimits)).notExercised).toHaveProperty('exactly-once');
    const twice = { ...run([...golden, { ...again, at: 99, responseDigest: 'another' }]), nemeses: ['pause-leader'] };
    expect((await composeVerdict(twice, [exactlyOnce], noLimits)).verdict).toBe('invalid');
  });
});

describe('exactly-once, a payment service of the usual kind', () => {
  const usual = { path: '/refunds', idempotencyKey: 'a key that names no order', status: 201 };
  const capture = { ...captureA, path: '/charges', idempotencyKey: 'another key' };
  const payments = goldenLedger.payments.map((one) => ({
    ...one,
    records: one.records.map((record) => ({
      ...record,
      idempotencyKey:
        record.kind === 'refund' ? usual.idempotencyKey : one.orderId === 'a' ? capture.idempotencyKey : '',
    })),
  }));

  it('is valid if it responds with 201 twice, and only its record says which order a key was for', () => {
    const result = judge([capture, { ...lost, ...usual }, { ...again, ...usual }], { payments });
    expect(result).toMatchObject({ verdict: 'valid', examined: { provenRefunds: 1 } });
  });

  it('is unknown if only the requests for refunds were seen', () => {
    const result = judge(
      [
        { ...lost, ...usual },
        { ...again, ...usual },
      ],
      { payments },
    );
    expect(result).toMatchObject({ verdict: 'unknown', summary: expect.stringContaining('had the key of a capture') });
  });

  it('may pass a key on to another service, which is no second delivery', () => {
    const passedOn = {
      ...capture,
      from: 'payment-1',
      to: 'inventory-1',
      requestDigest: 'its own',
      responseDigest: 'its own',
    };
    const result = judge([capture, passedOn, { ...lost, ...usual }, { ...again, ...usual }], { payments });
    expect(result).toMatchObject({ verdict: 'valid', examined: { keysDeliveredTwice: 1 } });
  });

  it('may respond to a repetition with 200 and another body, but not with 201 and another body', () => {
    const repeated = (status: number) =>
      judge([capture, { ...lost, ...usual }, { ...again, ...usual, status, responseDigest: 'other' }], { payments });
    expect(repeated(200).verdict).toBe('valid');
    expect(clausesOf(repeated(201))).toEqual(['answers-differ']);
  });

  it('has a second capture placed at the operation of the customer, if no request names the order', () => {
    const twice = [payment('a', ['capture', 100, 115], ['capture', 100, 116]), ...goldenLedger.payments.slice(1)];
    const found = judge([], { payments: twice }).evidence.find(({ data }) => data?.['clause'] === 'effect-twice');
    expect(found).toMatchObject({ operations: [0], data: { originIndex: 0 } });
  });
});

it('exactly-once does not make a run unknown whose responses were lost only at a database', () => {
  const fault = (facts: object) => ({
    id: 'x',
    nemesis: 'lost-response',
    targets: [],
    startedAt: 0,
    proofs: [],
    facts: { keys: [], ...facts },
  });
  const atCommit = fault({ otherKind: 'COMMIT' });
  expect(exactlyOnce.applies?.({ ...run([]), faults: [atCommit] })).toBe(false);
  expect(exactlyOnce.applies?.({ ...run([]), faults: [atCommit, fault({})] })).toBe(true);
});
