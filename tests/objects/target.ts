import { compose, defineJourney, defineTarget, standIn } from 'seamproof';

export default defineTarget({
  name: 'objects',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '2s',
  standIns: { 'files.s3.cloud.example': standIn({ routes: { 'PUT /*': () => new Response() } }) },
});

export const publish = defineJourney({
  name: 'publish',
  async run(t) {
    await t.fetch(`/${t.id('release')}`, { method: 'POST' });
  },
});
