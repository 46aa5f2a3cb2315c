import { standIn } from 'seamproof';
import { accept, shop } from '../lib/target.ts';

export default shop('2s', { 'stock.example': standIn({ routes: { 'GET /available': accept } }) });
