import { describe, expect, it } from 'vitest';
import { Secrets } from '../../../core/secrets/index.ts';
import { readingOf } from './fields.ts';
import { UsualRead } from './usual-read.ts';

const reading = (text: string, id: string) =>
  readingOf({ status: 200, body: Buffer.from(text) }, new Map([['user', id]]));

function differences(page: (id: string, number: number, status: string) => string) {
  const read = new UsualRead('GET /order');
  for (const [number, id] of ['qann', 'qbob', 'qcid'].entries()) {
    const sample = reading(page(id, number, 'paid'), id);
    for (const state of [0, 1]) read.add(state, sample);
  }
  return ['paid', 'new'].map((status) => read.compare(reading(page('qdan', 7, status), 'qdan'), 1).unlike[0]);
}

describe('a response', () => {
  it('is compared by its fields, without ids, times and the order of arrays', () => {
    const page = (id: string, number: number, status: string): string =>
      JSON.stringify({
        [id]: { [`room${number}`]: { status, at: number === 7 ? '2030-01-02T03:04:05Z' : '2030-01-01T00:00:00Z' } },
        tags: number === 7 ? ['b', 'a'] : ['a', 'b'],
      });
    expect(differences(page)).toEqual([[], [{ field: '$user.*.status', seen: 'new', usual: 'paid' }]]);
  });

  it('shows no secret, since a difference has the name of its field apart from the values', () => {
    const page = (_id: string, _number: number, status: string): string =>
      JSON.stringify({ smtp: { password: `hunter2${status}` }, link: `/get?token=Zx81Lq0PwT55${status}aaaaaaaa` });
    const [same, other] = differences(page);
    expect([same?.length, other?.length]).toEqual([0, 2]);
    expect(JSON.stringify(other)).not.toMatch(/hunter2|Zx81/);
  });

  it('leaves a known secret in a form in which it is found', () => {
    const secrets = new Secrets();
    secrets.learn({ API_KEY: 'k3+9/x=Zp0aa==' });
    const shown = secrets.shown(differences((_id, _number, status) => `{"note":"${status} k3+9/x=Zp0aa=="}`));
    expect(shown[1]).toMatchObject([{ seen: 'new_***API_KEY***' }]);
  });

  it('is compared by its visible text if it is HTML', () => {
    const page = (id: string, number: number, status: string): string =>
      `<html><script>let a = ${number === 7}</script><h1 id="${number === 7}">Order ${number} of ${id}</h1><p>${status}</p>`;
    expect(differences(page)).toEqual([
      [],
      [
        { field: 'text.new', seen: 'new', usual: null },
        { field: 'text.paid', seen: null, usual: 'paid' },
      ],
    ]);
  });
});
