import { compose, defineTarget, standIn } from 'seamproof';

const accept = () => Response.json({});
export default defineTarget({
  name: 'planted-races',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '2s',
  standIns: {
    'provider.example': standIn({
      routes: { 'POST /charges': accept, 'POST /refunds': accept, 'POST /mails': accept },
    }),
  },
});
