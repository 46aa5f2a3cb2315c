/** The same service with a port on this machine, and without a journey. */
import { compose, defineTarget } from 'seamproof';
import target from './target.ts';

export default defineTarget({
  ...target,
  ...compose(['compose.yaml', 'published.yaml'].map((file) => new URL(file, import.meta.url))),
  // The first lane must still have trials left when the second has started.
  horizon: '8s',
});
