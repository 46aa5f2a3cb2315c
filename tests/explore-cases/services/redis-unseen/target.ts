import { posting, shop } from '../lib/target.ts';

export default shop('2s');
export const score = posting('score', '/score');
export const lua = posting('lua', '/lua');
