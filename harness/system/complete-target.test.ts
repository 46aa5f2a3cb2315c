import { expect, it } from 'vitest';
import { registry } from '../registry.ts';
import { completeTarget } from './complete-target.ts';

// Only root may listen on port 80, so this reads where the probe went from its refusal.
it('asks a node on port 80 whether it accepts connections, although a URL hides that port', async () => {
  const definition = { name: 'shop', nodes: { api: 1 }, start: () => ({ argv: ['shop'] }), ready: 'tcp' };
  const { ready } = completeTarget(definition, registry.conventions);
  const asked = ready({ name: 'api-1', role: 'api' }, 'http://127.0.0.1:80', new AbortController().signal);
  expect(await asked.catch((error: unknown) => (error as { port?: number }).port === 80)).toBe(true);
});
