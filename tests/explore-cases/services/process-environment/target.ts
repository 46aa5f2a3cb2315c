import { compose, defineTarget } from 'seamproof';
import { posting } from '../lib/target.ts';

export default defineTarget({
  name: 'shop',
  ...compose('compose.yaml', { privateFiles: true }),
  clientRole: 'api',
  horizon: '1s',
});
export const order = posting('order', '/orders');
