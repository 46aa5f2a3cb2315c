import { compose, defineTarget, standIn } from 'seamproof';

export default defineTarget({
  name: 'graphql-shop',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '500ms',
  standIns: { 'pay.example': standIn({ routes: { 'POST /graphql': () => Response.json({ data: { done: true } }) } }) },
});
