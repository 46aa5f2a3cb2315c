import { linkOf, phases, stormOver } from '../link-storm.ts';
import type { Golden } from './golden.ts';

const rates = (tries: number, later = 0) => linkOf('pricing', 'rates', tries, later);
const outage = { served: phases(4, 0, 0) };
const starved = [{ from: 0, to: 60e9, others: 0.9, steal: 0, waited: 0.9, stalled: 0 }];

export const stormsGolden: Golden = {
  clauses: {
    amplified: {
      broken: { ...stormOver([linkOf('api', 'pricing', 4), rates(16)]), cpu: starved },
      legal: {
        'one layer of four tries': stormOver([linkOf('api', 'pricing', 1), rates(4)]),
        'a higher limit': stormOver([rates(16)], { max: 20 }),
        'a backlog that drains': stormOver([{ ...rates(1), requests: phases(4, 4, 100) }]),
        'a poller that keeps its usual pace': stormOver([{ ...rates(25), requests: phases(100, 100, 100) }]),
        'a command that polls': stormOver([linkOf('client', 'pricing', 20), rates(20)]),
        'a pool of twenty that reconnects with back-off': stormOver([
          { ...rates(1), broken: phases(0, 0, 0).with(10, 20), failedConnects: phases(0, 40, 0) },
        ]),
      },
    },
    metastable: {
      broken: { ...stormOver([rates(3, 3)], outage), cpu: starved },
      legal: { 'retries that end with their cause': stormOver([rates(3)]) },
    },
    'no-recovery': {
      broken: stormOver([rates(1, 1)], outage),
      legal: {
        'a circuit breaker that closes in time': stormOver([rates(1)], {
          served: phases(4, 0, 4).map((count, at) => (at > 9 && at < 45 ? 0 : count)),
        }),
      },
    },
  },
  vacuous: {
    'the usual load is not known': stormOver([rates(16)], { arrived: phases(0, 4, 4) }),
    'the machine starved the run': { ...stormOver([rates(1, 1)], outage), cpu: starved },
    'Too few customers came after': stormOver([rates(1, 1)], { ...outage, watchedUntil: 30 }),
    'unserved before the first storm too': stormOver([rates(1)], { served: phases(2, 0, 2) }),
    'the calls to rates were not as before': stormOver([{ ...rates(1), requests: phases(4, 4, 0) }]),
  },
};
