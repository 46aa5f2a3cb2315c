// A correct service that starts later than `readyWithinMs`, and answers later than the usual 5 s.
import { setTimeout as sleep } from 'node:timers/promises';
import { saveOrder } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

for (let number = 1; number <= 20; number += 1) console.log(await sleep(1000, `migration ${number}`));
serveOrders((id) => sleep(5500).then(() => saveOrder(id)));
