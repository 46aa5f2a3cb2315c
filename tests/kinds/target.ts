import { compose, defineJourney, defineTarget } from 'seamproof';

export default defineTarget({
  name: 'kinds',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '1s',
});

const posting = (name: string, ...paths: readonly string[]) =>
  defineJourney({
    name,
    async run(t) {
      for (const path of paths) await t.fetch(`${path}?id=${t.id('own')}`, { method: 'POST' });
    },
  });

export const invoice = posting('invoice', '/invoices');
export const edit = posting('edit', '/documents', '/title', '/body');
export const run = posting('run', '/runs');
