import { mail, posting, shop } from '../lib/target.ts';

export default shop('1s', mail);
export const order = posting('order', '/orders');
