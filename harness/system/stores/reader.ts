/** Opens the reader of a store, with deadlines. */
import { within } from '../../../core/util/deadline.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import type { StoreKind, StorePlace } from './kind.ts';
import { type Saved, type StoreReader, unreadable } from './state.ts';

/** The first read copies large tables. */
const [firstReadMs, readMs] = [120_000, 30_000];
/** A service may hold the lock of a row for ever. */
const ageMs = 3000;
const [copyMs, discardMs, waiterMs] = [30_000, 3000, 1000];

/** Never rejects: a store that fails is unread. One that fails at first stays so, or all its rows would look new. */
export async function openReader(kind: StoreKind, place: StorePlace): Promise<StoreReader> {
  const failed = (error: unknown): StoreReader => unreadable(place.store, messageOf(error));
  try {
    const reader = await kind.openReader(place);
    // A migration that is still running may drop a table between the catalog and its rows.
    await within(
      firstReadMs,
      reader.read().catch(() => reader.read()),
    );
    return {
      ...reader,
      read: () => within(readMs, reader.read()).catch((error) => failed(error).read()),
      age: (rows) => within(ageMs, reader.age(rows)).catch(() => 0),
      held: async () => (reader.held ? within(readMs, reader.held()).catch(() => []) : []),
      expiring: async () => (reader.expiring ? within(readMs, reader.expiring()) : []),
      save: () => savedBy(reader, place.store),
      hasWaiter: async () => reader.hasWaiter && within(waiterMs, reader.hasWaiter()).catch(() => undefined),
    };
  } catch (error) {
    return failed(error);
  }
}

async function savedBy({ save }: StoreReader, store: string): Promise<Saved> {
  const saving = save?.() ?? Promise.reject(new Error('the harness has no way to do that'));
  const discard = (): Promise<void> => saving.then((saved) => saved.discard()).catch(() => undefined);
  const { restore } = await within(copyMs, saving).catch((error) => {
    // The copy may still be finished after the deadline.
    void discard();
    throw new Error(`${store} can't be saved: ${messageOf(error)}`, { cause: error });
  });
  return {
    restore: (isKept) =>
      within(copyMs, restore(isKept)).catch((error) => {
        throw new Error(`${store} can't be restored: ${messageOf(error)}`, { cause: error });
      }),
    discard: () => within(discardMs, discard()).catch(() => undefined),
  };
}
