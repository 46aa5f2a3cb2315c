/**
 * `store.cjs` in containers that run already, at a port that the harness knows. So it can lead what they send each
 * other through proxies.
 */
import { defineTarget } from 'seamproof/target';
import example from '../../examples/lagging-store/target.ts';

export default defineTarget({ ...example, ports: { store: { port: 8080 } } });
