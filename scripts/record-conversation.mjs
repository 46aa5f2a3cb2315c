// Records what real clients and a server say to each other, for the tests of a protocol's reader.
// Try it: node scripts/record-conversation.mjs 5432 15432 /tmp/pg    (writes /tmp/pg-1.txt, /tmp/pg-2.txt, …)
// The files hold logins too, so use a server that was made for the purpose.
import { appendFileSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';

const [serverPort, ownPort, prefix] = process.argv.slice(2);
if (prefix === undefined) {
  console.error('usage: record-conversation.mjs SERVER_PORT OWN_PORT PREFIX');
  process.exit(64);
}
let count = 0;
createServer((caller) => {
  count += 1;
  const file = `${prefix}-${count}.txt`;
  writeFileSync(file, '');
  const callee = connect(Number(serverPort), '127.0.0.1');
  for (const [mark, from, to] of [
    ['>', caller, callee],
    ['<', callee, caller],
  ]) {
    from.on('data', (bytes) => appendFileSync(file, `${mark} ${bytes.toString('base64')}\n`));
    from.on('error', () => to.destroy());
    from.pipe(to);
  }
}).listen(Number(ownPort), '127.0.0.1');
