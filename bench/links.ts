/**
 * Measures the proxies of links beside Toxiproxy: first with an echo server and a load in C, which cost next to
 * nothing, then with a real server and a real client library for each protocol, and last the relays of compose
 * projects. It runs from its source, because it starts servers as the tests do. The proxies are the built ones.
 *
 * Try it: npm run bench:links
 * Or the rows with a certain text in their name: npm run bench:links -- Redis
 */
import { measureEcho } from './links/echo.ts';
import { measureRelay } from './links/relay.ts';
import { measureServers } from './links/servers/index.ts';
import { Stage } from './links/stage.ts';

const isWanted = (row: string): boolean => row.toLowerCase().includes(process.argv[2]?.toLowerCase() ?? '');

const stage = new Stage();
process.once('SIGINT', () => void stage.close().then(() => process.exit(130)));
try {
  for (const measure of [measureEcho, measureServers, measureRelay]) {
    const table = await measure(stage, isWanted);
    if (Object.keys(table).length > 0) console.table(table);
  }
} finally {
  await stage.close();
}
