import { compose, defineTarget } from 'seamproof';

export default defineTarget({
  name: 'suites',
  ...compose(new URL('compose.yaml', import.meta.url), { privateFiles: true }),
  clientRole: 'shop',
  horizon: '1s',
});
