/** A save of a real store that ends with its test. */
import { onTestFinished } from 'vitest';
import type { Saved, StoreReader } from '../../harness/system/stores/state.ts';

/** For `restore`: it keeps no table. */
export const none = (): boolean => false;

export async function save(reader: StoreReader): Promise<Saved> {
  const saved = (await reader.save?.()) as Saved;
  onTestFinished(saved.discard);
  return saved;
}
