import { standIn } from 'seamproof';
import { accept, posting, shop } from '../lib/target.ts';

export default shop('2s', {
  'hooks.chat.example': standIn({ routes: { 'POST /*': accept } }),
  'maps.example': standIn({ routes: { 'GET /*': accept } }),
});
export const order = posting('order', '/orders');
