// Calls two URLs that have a secret in their path.
import { saveOrder } from '../lib/db.mjs';
import { post } from '../lib/post.mjs';
import { serveOrders } from '../lib/serve.mjs';

serveOrders(async (id) => {
  await (await fetch(`https://maps.example/v6/${process.env.API_KEY_MAPS}/route`)).arrayBuffer();
  await saveOrder(id);
  await post(process.env.SLACK_WEBHOOK_URL, { text: 'new order' });
});
