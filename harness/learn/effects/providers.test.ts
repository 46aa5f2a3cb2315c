import { expect, test } from 'vitest';
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { providerReader } from './providers.ts';

test('after a restore, a key that comes again is a new call', async () => {
  let charge = (): void => undefined;
  const record = { protocol: 'http1', to: 'pay', method: 'POST', path: '/charges', effect: 'applied' };
  const { read, save } = providerReader(
    {
      onTraffic(listener) {
        charge = () => listener({ ...record, idempotencyKey: 'order-7' } as TrafficRecord, undefined, undefined);
        return () => undefined;
      },
    },
    String,
    () => true,
  );
  const count = async (): Promise<number> => (await read()).tables.reduce((sum, { rows }) => sum + rows.size, 0);
  const saved = await save?.();
  for (const _ of [1, 2]) {
    charge();
    charge();
    expect(await count()).toBe(1);
    await saved?.restore(() => false);
    expect(await count()).toBe(0);
  }
});
