import { describe, expect, it } from 'vitest';
import { Attribution } from './attribution.ts';

const [ann, bob] = ['qprefix000001', 'qprefix000002'];

/** The calls arrive at the times 0, 1, 2, …, and get the ids `s0call0`, `s0call1`, … */
function withCalls(...bodies: string[]) {
  const attribution = new Attribution('qprefix0');
  const call = { standIn: 'pay.example', method: 'POST', path: '/', status: 200, responseBody: '', isEffect: true };
  attribution.learn(
    bodies.map((body, at) => ({ ...call, headers: { 'content-length': '17' }, body, at, id: `s0call${at}` })),
    [],
  );
  const of = (key: string, alone?: { from: number; to: number }) =>
    attribution.effectsOf(key, alone).map(({ at }) => at);
  return { attribution, of };
}

describe('the effects of a journey', () => {
  it('are those with one of its ids, wherever that is', () => {
    const { of } = withCalls(`mail=${ann}001%40shop.example`, `user_${bob}002x`, `${ann.toUpperCase()}001 ${bob}001`);
    expect([of(ann), of(bob)]).toEqual([
      [0, 2],
      [1, 2],
    ]);
  });

  it('include the refund that names only its charge', () => {
    const { attribution, of } = withCalls(`${ann}001`, 'order 17', 'ch_s0call0', 'ch_s0call1');
    attribution.follow(bob, '17');
    expect([of(ann), of(bob), attribution.unclaimedEffects()]).toEqual([[0, 2], [1, 3], []]);
  });

  it("have a followed id as a whole word, and nobody else's id", () => {
    const { attribution, of } = withCalls('{"order":17}', '{"order":170}', `${bob}001 pays 17`);
    attribution.follow(ann, '17');
    expect([of(ann), attribution.unclaimedEffects().length]).toEqual([[0], 1]);
  });

  it('are not guessed where a short id may be an amount', () => {
    const { attribution, of } = withCalls('{"order":5,"quantity":1}');
    attribution.follow(ann, '1');
    attribution.follow(bob, '5');
    expect(() => of(ann)).toThrow('follow a longer id');
  });

  it("are all while it is alone, but another journey's late one", () => {
    expect(withCalls('', '', `${bob}001`, '', `${ann}001`).of(ann, { from: 1, to: 3 })).toEqual([1, 4]);
  });
});
