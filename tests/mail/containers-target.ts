import { compose, defineTarget, mailStandIn } from 'seamproof';

export { signup } from './target.ts';

export default defineTarget({
  name: 'mail-in-containers',
  ...compose(new URL('containers.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '1s',
  standIns: { 'smtp.example': mailStandIn() },
});
