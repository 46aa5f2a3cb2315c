import { expect, test } from 'vitest';
import type { ObjectEvent } from '../../../core/contracts/objects.ts';
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { objectReader } from './objects.ts';
import { allRows } from './pages.ts';

const object = 'files/a';
const put: ObjectEvent = { does: 'put', object, content: { size: 3 } };
const part = (number: number, size: number): ObjectEvent => ({
  does: 'put-part',
  object,
  upload: 'u',
  part: number,
  content: { size },
});

/** `times`: when the server answered each. */
async function rowsAfter(events: readonly ObjectEvent[], times: readonly number[] = []): Promise<readonly unknown[]> {
  const { read } = objectReader(
    {
      onTraffic(listener) {
        for (const [at, event] of events.entries())
          listener({ to: 's3', respondedAt: times[at] ?? at } as TrafficRecord, undefined, [event]);
        return () => undefined;
      },
    },
    String,
  );
  return (await read()).tables.flatMap((table) => [...allRows(table).values()]);
}

const there = [{ key: 'a', size: 3 }];
const inDoubt = [{ key: 'a', size: 3, response: 'unseen' }];
const unanswered = { ...put, isInDoubt: true };

test.each<[string, readonly ObjectEvent[], readonly unknown[]]>([
  ['a repeated PUT leaves one object', [put, put], there],
  ['parts alone are no object', [part(1, 3)], []],
  [
    'a multipart upload has the latest form of the parts that it lists',
    [part(1, 9), part(1, 1), part(2, 2), part(3, 9), { does: 'complete', object, upload: 'u', parts: [1, 2] }],
    there,
  ],
  ['a PUT without a response is in doubt', [unanswered], inDoubt],
  ['so is such a DELETE', [put, { does: 'delete', object, isInDoubt: true }], inDoubt],
  ['a repetition without a response casts no doubt', [put, unanswered], there],
  ['a read that finds it ends the doubt', [unanswered, { does: 'read', object, isThere: true }], there],
  ["so does one that doesn't", [unanswered, { does: 'read', object, isThere: false }], []],
])('%s', async (_, events, rows) => {
  expect(await rowsAfter(events)).toEqual(rows);
});

test('a PUT whose response was held does not undo a later DELETE', async () => {
  expect(await rowsAfter([{ does: 'delete', object }, put], [2, 1])).toEqual([]);
});
