/** Opens the reader of a store, with deadlines. */
import { within } from '../../core/util/deadline.ts';
import { messageOf } from '../../core/util/message-of.ts';
import type { StoreKind, StorePlace } from './kind.ts';
import { type StoreReader, unreadable } from './state.ts';

/** The first read copies large tables. */
const [firstReadMs, readMs] = [120_000, 30_000];
/** A service may hold the lock of a row for ever. */
const ageMs = 3000;

/** Never rejects: a store that fails is unread. One that fails at first stays so, or all its rows would look new. */
export async function openReader(kind: StoreKind, place: StorePlace): Promise<StoreReader> {
  const failed = (error: unknown): StoreReader => unreadable(place.store, messageOf(error));
  try {
    const reader = await kind.openReader(place);
    await within(firstReadMs, reader.read());
    return {
      ...reader,
      read: () => within(readMs, reader.read()).catch((error) => failed(error).read()),
      age: (rows) => within(ageMs, reader.age(rows)).catch(() => 0),
    };
  } catch (error) {
    return failed(error);
  }
}
