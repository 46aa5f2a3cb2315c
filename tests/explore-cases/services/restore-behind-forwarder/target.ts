import { shop } from '../lib/target.ts';

export { lastSeat } from '../lib/target.ts';
export default shop('2s');
