import { compose, defineJourney, defineTarget, standIn } from 'seamproof';

export default defineTarget({
  name: 'uploads',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '1s',
  standIns: { 'scan.example': standIn({ routes: { 'GET /verdict': () => new Response('clean') } }) },
});

export const upload = defineJourney({
  name: 'upload',
  async run(t) {
    await t.fetch('/uploads', { method: 'POST', body: 'some bytes' });
  },
});
