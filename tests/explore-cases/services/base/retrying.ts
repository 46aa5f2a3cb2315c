import { posting, shop } from '../lib/target.ts';

export default shop('2s');
export const order = posting('order', '/orders', { retry: true });
