import { expect, test } from 'vitest';
import type { Listing, Volume } from '../../../core/contracts/volumes.ts';
import { type FileReader, openFiles } from './files.ts';

const empty: Listing = { files: [], skipped: [] };
const tooMany: Listing = { ...empty, exceeds: 20_000 };
const having = (path: string, isRewritten: boolean): Listing => ({
  ...empty,
  files: [{ path, size: 1, changedMs: 0, isRewritten }],
});

function readerOf(listings: Listing[], more: Partial<Volume> = {}): Promise<FileReader> {
  const volume = {
    nodes: ['api'],
    name: 'data',
    isShared: false,
    list: async () => listings.shift() ?? empty,
    ...more,
  };
  return openFiles([volume], { roleOf: String, isStore: () => false, isIgnored: () => false, hasLanes: true });
}

test.each([
  ['is too large', [tooMany], {}, 'it has more than 20,000 files and folders'],
  ['other lanes share', [], { isShared: true }, 'other lanes write there too'],
])('names a volume that %s, and leaves it out', async (_, listings, more, why) => {
  const { read, notCompared } = await readerOf(listings, more);
  expect(await read()).toEqual({ tables: [], unread: [] });
  expect(notCompared?.()).toEqual([{ name: 'api/data', why }]);
});

test('a volume that becomes too large is unread, so that its files do not look lost', async () => {
  const { read } = await readerOf([empty, tooMany]);
  expect((await read()).unread).toEqual([{ name: 'api/data', reason: 'it has more than 20,000 files and folders' }]);
});

test.each([
  ['app.log', ['api/data']],
  ['app.sqlite', []],
])('a service that writes to %s again has all its state in the volumes %j', async (path, volumes) => {
  const { read, volumesWithAllOf } = await readerOf([empty, having(path, true)]);
  await read();
  expect(volumesWithAllOf('api')).toEqual(volumes);
});
