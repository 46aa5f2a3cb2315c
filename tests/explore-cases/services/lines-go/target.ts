import { standIn } from 'seamproof';
import { accept, posting, shop } from '../lib/target.ts';

export default shop('1s', { 'pay.example': standIn({ routes: { 'POST /charges': accept } }) });
export const order = posting('order', '/orders');
