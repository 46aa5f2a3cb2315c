import { compose, defineJourney, defineTarget, standIn } from 'seamproof';

export default defineTarget({
  name: 'kinds',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '1s',
  standIns: {
    'pay.example': standIn({
      routes: {
        'POST /subscriptions': (request, { webhook }) => {
          const { search } = new URL(request.url);
          webhook('api', `/webhook${search}&status=incomplete`, { delayMs: 100 });
          webhook('api', `/webhook${search}&status=active`, { delayMs: 400 });
          return Response.json({});
        },
      },
    }),
  },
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
export const transfer = posting('transfer', '/transfers');
export const reading = posting('reading', '/readings');
export const subscribe = posting('subscribe', '/subscriptions');
